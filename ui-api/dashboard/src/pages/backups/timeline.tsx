/** The backups on a target by date, each with its apps and folders. `?item=` shows those of one item. */
import { useQuery } from '@tanstack/react-query';
import { useLocation } from '@tanstack/react-router';
import { type ReactNode, useState } from 'react';
import { loadSavedBackups, type SavedBackup, type SavedItem } from '../../api/backup-targets';
import type { BackupTarget } from '../../api/resources';
import { SheetButton } from '../../components/sheet-button';
import { bytes, fullDate, monthAndYear } from '../../lib/format';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';
import { Empty, Failure, Loading } from '../../ui/states';
import { FilesSheet } from './files-sheet';
import { splitByMonth } from './months';
import { RestoreSheet } from './restore-sheet';
import { describeChanges, flawsOf, makerOf } from './source';
import { targetName } from './status';
import { TargetPage } from './target-page';
import { useItems } from './use-items';

const texts = t.backups.timeline;

export default function TimelinePage() {
  return <TargetPage title={texts.title}>{(target) => <Timeline target={target} />}</TargetPage>;
}

function Timeline({ target }: { target: BackupTarget }) {
  const only = new URLSearchParams(useLocation().searchStr).get('item');
  const { nameOf } = useItems();
  const { data, error, refetch } = useQuery({
    queryKey: ['saved-backups', target.metadata.uid],
    queryFn: () => loadSavedBackups(target),
    // Each request opens the repository, and may wake a disk.
    retry: false,
    refetchOnWindowFocus: false,
    gcTime: 0,
  });
  const backups = data
    ?.map((backup) => ({ ...backup, items: backup.items.filter(({ item }) => !only || item === only) }))
    .filter(({ items }) => items.length > 0);
  const hasDefault = ({ items }: SavedBackup) => items.some(({ isDefault }) => isDefault);
  const preferred = backups?.find((backup) => backup.isOwn && hasDefault(backup)) ?? backups?.find(hasDefault);
  const { recent, months } = splitByMonth(backups ?? []);
  const renderDay = (backup: SavedBackup) => (
    <Day key={`${backup.installation} ${backup.name}`} {...{ target, backup }} startsOpen={backup === preferred} />
  );
  return (
    <>
      <h1>{only ? texts.sentenceFor(nameOf(only)) : texts.sentence}</h1>
      <p className="soft lead">
        {texts.lead(targetName(target))} {only && <a href={paths.restore(target.metadata.name)}>{texts.everything}</a>}
      </p>
      {error && <Failure title={t.shell.loadFailed(texts.what)} error={error} onRetry={() => void refetch()} />}
      {!error && !backups && <Loading lines={6} />}
      {backups?.length === 0 && <Empty title={texts.empty} />}
      {recent.map(renderDay)}
      {months.map(([month, all]) => (
        <Month key={month} month={month} startsOpen={all.some((backup) => backup === preferred)}>
          {() => all.map(renderDay)}
        </Month>
      ))}
    </>
  );
}

function Month({ month, startsOpen, children }: { month: string; startsOpen: boolean; children: () => ReactNode }) {
  const [isOpen, setOpen] = useState(startsOpen);
  return (
    <details className="saved-backup" open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        <b>{monthAndYear(month)}</b>
      </summary>
      {isOpen && <div className="saved-month">{children()}</div>}
    </details>
  );
}

interface DayProps {
  target: BackupTarget;
  backup: SavedBackup;
}

function Day({ target, backup, startsOpen }: DayProps & { startsOpen: boolean }) {
  const [isOpen, setOpen] = useState(startsOpen);
  const size = bytes(backup.items.reduce((sum, item) => sum + item.bytes, 0));
  const items = backup.items.toSorted((a, b) => a.item.localeCompare(b.item));
  return (
    <details className="saved-backup" open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        <b>{fullDate(new Date(backup.time))}</b>{' '}
        <span className="small soft">{[size, makerOf(backup), describeChanges(items)].filter(Boolean).join('; ')}</span>
        <Flaws items={items} />
      </summary>
      {isOpen && (
        <ul>
          {items.map((saved) => (
            <ItemRow key={saved.item} {...{ target, backup, saved }} />
          ))}
        </ul>
      )}
    </details>
  );
}

function Flaws({ items }: { items: SavedItem[] }) {
  return flawsOf(items).map((flaw) => (
    <span key={flaw} className="small">
      {' '}
      <Mark name={flaw === 'isHeld' ? 'need' : 'flaw'}>{t.restores.flaws[flaw]}</Mark>
    </span>
  ));
}

function ItemRow({ saved, ...source }: DayProps & { saved: SavedItem }) {
  const name = useItems().nameOf(saved.item);
  const isHome = saved.item === 'home';
  const size = isHome ? bytes(saved.bytes) : `${texts.files(saved.files)}, ${bytes(saved.bytes)}`;
  return (
    <li>
      <div>
        {name}
        <p className="small soft">
          {[size, !isHome && describeChanges([saved]), saved.isDefault && t.restores.recommended]
            .filter(Boolean)
            .join('; ')}
        </p>
        <Flaws items={[saved]} />
      </div>
      <div className="acts">
        {!isHome && (
          <SheetButton look="plain" sheet={(onClose) => <FilesSheet {...source} {...{ saved, onClose }} />}>
            {texts.browse}
            <span className="sr">: {name}</span>
          </SheetButton>
        )}
        <SheetButton sheet={(onClose) => <RestoreSheet {...source} item={saved.item} onClose={onClose} />}>
          {isHome ? texts.restoreAll : texts.restore}
          {!isHome && <span className="sr"> {name}</span>}
        </SheetButton>
      </div>
    </li>
  );
}
