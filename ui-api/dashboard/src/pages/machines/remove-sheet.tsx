import { useObjects } from '../../api/live';
import { machineOf, removeMachine } from '../../api/machines';
import type { App, Disk, Folder } from '../../api/resources';
import { useDisks } from '../../api/storage';
import { useAction } from '../../components/use-action';
import { folderTitle } from '../../kinds/app/folder-choices';
import { appName } from '../../kinds/app/status';
import { useHome } from '../../kinds/app/use-home';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Command } from '../../ui/command';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';

const texts = t.machines.remove;

/** What keeps a machine from being removed, each with the page where that can be changed. */
function useContents(name: string): { title: string; page: string }[] {
  const isThere = (object: App | Folder | Disk) =>
    [machineOf(object), object.spec.node].includes(name) && !object.metadata.deletionTimestamp;
  const apps = useHome().apps.filter(isThere);
  const folders = useObjects<Folder>('folders').items.filter(isThere);
  const disks = useDisks(name).items.filter(isThere);
  return [
    ...apps.map((app) => ({ title: appName(app), page: paths.app(app.metadata) })),
    ...folders.map((it) => ({ title: t.backups.items.folder(folderTitle(it)), page: paths.share(it.metadata) })),
    ...disks.map(({ metadata }) => ({ title: texts.disk(metadata.name), page: paths.ofMachine(paths.disks, name) })),
  ];
}

export function RemoveSheet({ name, hasJoined, onClose }: { name: string; hasJoined: boolean; onClose: () => void }) {
  const contents = useContents(name);
  const isInUse = contents.length > 0;
  const action = useAction(() => removeMachine(name), onClose);
  const foot = (
    <>
      <Button look="plain" onClick={onClose}>
        {texts.keep}
      </Button>
      <Button look="risk" unavailable={action.unavailable || (isInUse && texts.inUse)} onClick={() => action.run()}>
        {texts.confirm(name)}
      </Button>
    </>
  );
  return (
    <Sheet isOpen {...{ onClose, foot }} title={texts.question(name)}>
      <p>{isInUse ? texts.inUse : hasJoined ? texts.effect : texts.endsCommand}</p>
      {isInUse && (
        <ul className="consequences">
          {contents.map(({ title, page }) => (
            <li key={title + page}>
              <a href={page}>{title}</a>
            </li>
          ))}
        </ul>
      )}
      {!isInUse && hasJoined && <Command>sudo hearth agent leave</Command>}
      {action.error && <Failure title={t.settings.power.failed} error={action.error} />}
    </Sheet>
  );
}
