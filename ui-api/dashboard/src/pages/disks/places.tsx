/** On which disk each folder and each app's data is, and moving them. */

import type { ReactNode } from 'react';
import { use } from 'react';
import { itemOf } from '../../api/backup-targets';
import { useObjects } from '../../api/live';
import { isOn, machineOf, ShownMachine } from '../../api/machines';
import { type App, type Disk, type Folder, isRestoreTest } from '../../api/resources';
import { findItem, type Safety } from '../../api/safety';
import { listMounted, moveApp, moveAppFiles, moveFolder, ownDiskName } from '../../api/storage';
import { ItemRating } from '../../components/item-rating';
import { SheetButton } from '../../components/sheet-button';
import { appName } from '../../kinds/app/status';
import { capitalise } from '../../lib/field-name';
import { findPlainWords } from '../../lib/plain-status';
import { t } from '../../texts/texts';
import { ProgressBar } from '../../ui/progress';
import { Sentence } from '../../ui/sentence';
import { useEntries } from '../shares/use-entries';
import { type MovableData, MoveSheet } from './move-sheet';

const texts = t.storage.places;
/** The empty name means the disk of Hearth's data. */
const diskName = (name: string, machine: string) => name || ownDiskName(machine);

export function Places({ disks, safety }: { disks: Disk[]; safety?: Safety }) {
  const machine = use(ShownMachine);
  const { entries } = useEntries();
  const folders = useObjects<Folder>('folders').items.filter(isOn(machine));
  // The spec of an app that is moving away names a disk of the other machine.
  const staysHere = (app: App) => machineOf(app) === machine && (app.spec.node ?? machine) === machine;
  const apps = useObjects<App>('apps').items.filter((app) => !isRestoreTest(app) && staysHere(app));
  const choices = ['', ...listMounted(disks, 'folders')];
  const forApps = ['', ...listMounted(disks, 'apps')];
  const titleOf = ({ metadata }: Folder) =>
    entries.find(({ source, folder }) => source?.metadata.uid === metadata.uid && folder === metadata.name)?.title;
  const files = apps.flatMap((app) =>
    (app.status?.data ?? [])
      .filter((data) => data.class === 'Files' && !data.folder)
      .map(({ path }) => ({ app, path })),
  );
  return (
    <section>
      <h2>{texts.title}</h2>
      <ul className="storage-list places">
        {folders.map((folder) => (
          <MovableRow
            key={folder.metadata.uid}
            title={titleOf(folder) ?? folder.metadata.name}
            object={folder}
            item={itemOf('folder', folder.metadata)}
            safety={safety}
            path={folder.spec.path}
            choices={choices}
            move={(disk) => moveFolder(folder, disk)}
          />
        ))}
        {apps
          .filter((app) => app.status?.data?.length)
          .map((app) => (
            <MovableRow
              key={app.metadata.uid}
              title={texts.appData(appName(app))}
              object={app}
              item={itemOf('app', app.metadata)}
              safety={safety}
              choices={forApps}
              move={(disk) => moveApp(app, disk)}
            />
          ))}
        {files.map(({ app, path }) => (
          <PlaceRow
            key={`${app.metadata.uid} ${path}`}
            title={texts.appFiles(appName(app), path)}
            lead={texts.appLead}
            item={itemOf('app', app.metadata)}
            choices={choices}
            move={(disk) => moveAppFiles(app, path, disk, texts.description(appName(app)))}
          >
            <p className="soft">{texts.withApp}</p>
          </PlaceRow>
        ))}
      </ul>
    </section>
  );
}

interface MovableRowProps extends Pick<PlaceRowProps, 'title' | 'item' | 'choices' | 'move'> {
  safety?: Safety;
  object: Folder | App;
  /** That of a folder whose files Hearth never moves. */
  path?: string | null;
}

function MovableRow({ object: { spec, status }, path, safety, choices, ...data }: MovableRowProps) {
  const machine = use(ShownMachine);
  const [desired, place] = [spec.storage ?? '', status?.storage ?? ''];
  const { done, of } = status?.progress ?? {};
  const moving = texts.moving(diskName(desired, machine));
  const others = path ? [] : choices.filter((disk) => disk !== desired);
  return (
    <PlaceRow {...data} lead={texts.moveLead} choices={others}>
      <p className="soft">{path ?? diskName(place, machine)}</p>
      <p className="small">
        <ItemRating item={findItem(safety, data.item)} />
      </p>
      {desired !== place && <p>{moving}</p>}
      {status?.message && !['Progressing', 'Ready'].includes(status.summary ?? '') && (
        <p>
          <Sentence>{capitalise(findPlainWords(status)?.state ?? status.message)}</Sentence>
        </p>
      )}
      {desired !== place && !!of && <ProgressBar done={(done ?? 0) / of} label={moving} />}
    </PlaceRow>
  );
}

interface PlaceRowProps extends MovableData {
  children: ReactNode;
}

function PlaceRow({ children, ...data }: PlaceRowProps) {
  const { title, choices } = data;
  const sheet = (onClose: () => void) => <MoveSheet {...data} onClose={onClose} />;
  return (
    <li>
      <div>
        <h3>{title}</h3>
        {children}
      </div>
      {choices.length > 0 && (
        <SheetButton look="plain" sheet={sheet} aria-label={texts.moveTitle(title)}>
          {texts.move}
        </SheetButton>
      )}
    </li>
  );
}
