/** The state of the relay, for admins. */
import { changeRemoteAccess, relayState } from '../../api/remote';
import type { RemoteAccess } from '../../api/resources';
import { SheetButton } from '../../components/sheet-button';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';
import { RelaySheet } from './relay-sheet';
import { RemoveButton } from './remove-button';

const texts = t.remote.relay;
const MARKS = { NotApproved: 'wait', NotJoined: 'wait', Connected: 'ready', Away: 'flaw' } as const;

export function RelaySection({ access }: { access?: RemoteAccess }) {
  const address = access?.spec.relay?.address ?? '';
  const state = relayState(access);
  return (
    <section className="remote-section" aria-label={texts.title}>
      <h2>{texts.title}</h2>
      {state && (
        <p>
          <Mark name={MARKS[state]}>{texts.states[state]}</Mark>
        </p>
      )}
      <p className="soft">{state ? texts.at(address) : texts.lead}</p>
      {state === 'Away' && <p>{texts.check}</p>}
      <div className="acts">
        <SheetButton sheet={(onClose) => <RelaySheet onClose={onClose} />}>
          {state ? texts.change : texts.on}
        </SheetButton>
        {state && (
          <RemoveButton
            label={texts.off}
            title={texts.offTitle}
            effect={[texts.offLead, texts.keepAddress(address)]}
            remove={() => changeRemoteAccess({ relay: null }, access)}
          />
        )}
      </div>
    </section>
  );
}
