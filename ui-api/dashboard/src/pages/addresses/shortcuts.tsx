/** Tiles and addresses for what Hearth does not run, for admins. */
import { type Shortcut, useShortcuts } from '../../api/shortcuts';
import { SheetButton } from '../../components/sheet-button';
import { t } from '../../texts/texts';
import { Fact, Facts } from '../../ui/facts';
import { Fold } from './fold';
import { ShortcutSheet } from './shortcut-sheet';

const texts = t.shortcuts;

export function Shortcuts() {
  const { items, denial } = useShortcuts();
  if (denial) return null;
  return (
    <section aria-label={texts.title}>
      <Fold title={texts.title} matters={items.length > 0}>
        <p className="soft lead">{texts.lead}</p>
        {items.length > 0 && (
          <Facts>
            {items.map((shortcut) => (
              <ShortcutFact key={shortcut.metadata.uid} shortcut={shortcut} />
            ))}
          </Facts>
        )}
        <div className="domain-actions">
          <SheetButton sheet={(onClose) => <ShortcutSheet others={items} onClose={onClose} />}>{texts.add}</SheetButton>
        </div>
      </Fold>
    </section>
  );
}

function ShortcutFact({ shortcut }: { shortcut: Shortcut }) {
  const { metadata, spec, status } = shortcut;
  const name = spec.displayName ?? metadata.name;
  const change = (
    <SheetButton look="link" sheet={(onClose) => <ShortcutSheet stored={shortcut} onClose={onClose} />}>
      {t.shell.change}
      <span className="sr"> {name}</span>
    </SheetButton>
  );
  return (
    <Fact label={name} note={status?.message ?? (spec.slug && texts.leadsTo(spec.url))} action={change}>
      {status?.url ?? spec.url}
    </Fact>
  );
}
