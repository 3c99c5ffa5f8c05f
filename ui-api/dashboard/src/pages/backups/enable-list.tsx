/** VPN devices or share links that were restored disabled. None is preselected, since any may have been revoked. */
import { useState } from 'react';
import type { Restored } from '../../api/restore-checklist';
import { useConnectionReason } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Tick } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { CurrentPassword } from '../account/current-password';
import { CredentialForm } from '../sign-in/credential-form';

const texts = t.restores.checklist;

interface Item extends Restored {
  label: string;
  facts: (string | false | null | undefined)[];
  canEnable: boolean;
}

interface EnableListProps {
  title: string;
  items: Item[];
  needsPassword?: boolean;
  enable: (item: Restored, password: string) => Promise<unknown>;
  remove: (item: Restored) => Promise<unknown>;
  onChanged: () => Promise<unknown>;
}

const idOf = ({ namespace, name }: Restored) => `${namespace}/${name}`;

export function EnableList({ title, items, needsPassword, enable, remove, onChanged }: EnableListProps) {
  const [ids, setIds] = useState<string[]>([]);
  const [action, setAction] = useState<'enable' | 'remove'>();
  const selected = items.filter((item) => ids.includes(idOf(item)));
  const unavailable = useConnectionReason() || (selected.length === 0 && texts.selectFirst);
  if (items.length === 0) return null;
  // After a failure, the list keeps only the items that are still disabled.
  const send = async (value: (name: string) => string) => {
    try {
      for (const item of selected) await (action === 'enable' ? enable(item, value('currentPassword')) : remove(item));
      setAction(undefined);
      setIds([]);
    } finally {
      await onChanged();
    }
  };
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      <p className="soft">{texts.disabledHint}</p>
      <ul className="enable-list">
        {items.map((item) => (
          <li key={idOf(item)}>
            <Tick
              label={item.label}
              hint={item.facts.filter(Boolean).join(' · ')}
              checked={ids.includes(idOf(item))}
              onChange={(isOn) => setIds(isOn ? [...ids, idOf(item)] : ids.filter((id) => id !== idOf(item)))}
            />
          </li>
        ))}
      </ul>
      <div className="acts">
        <Button
          unavailable={unavailable || (selected.some(({ canEnable }) => !canEnable) && texts.notAllowed)}
          onClick={() => setAction('enable')}
        >
          {texts.enable}
        </Button>
        <Button look="plain" unavailable={unavailable} onClick={() => setAction('remove')}>
          {texts.remove}
        </Button>
      </div>
      {action && (
        <Sheet isOpen onClose={() => setAction(undefined)} title={title}>
          <CredentialForm button={texts[action]} isRisky={action === 'remove'} send={send}>
            {(problem) => (
              <>
                <p>{action === 'enable' ? texts.enableEffect : texts.removeEffect}</p>
                <ul className="effects">
                  {selected.map((item) => (
                    <li key={idOf(item)}>{item.label}</li>
                  ))}
                </ul>
                {action === 'enable' && needsPassword && <CurrentPassword problem={problem('currentPassword')} />}
              </>
            )}
          </CredentialForm>
        </Sheet>
      )}
    </section>
  );
}
