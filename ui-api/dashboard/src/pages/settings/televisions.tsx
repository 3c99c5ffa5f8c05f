import { useObjects } from '../../api/live';
import { MAIN, machineOf } from '../../api/machines';
import { DISPLAY_NAME, type Folder, HOUSEHOLD, type MediaServer } from '../../api/resources';
import { offerToTelevisions } from '../../api/settings';
import { useAction } from '../../components/use-action';
import { folderName } from '../../lib/folder-name';
import { t } from '../../texts/texts';
import { Tick } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { Failure, Loading } from '../../ui/states';
import { StateLine } from './state-line';
import './settings.css';

const texts = t.settings.televisions;
/** They can be offered without the books and downloads beside them. */
const MEDIA_PARTS = ['media/movies', 'media/series', 'media/music'];

const parentOf = (folder: string) => folder.split('/')[0] ?? folder;

/** The switches of all folders of the household, or `only` those of one, such as `photos` or `media/movies`. */
export function Televisions({ only }: { only?: string }) {
  const servers = useObjects<MediaServer>('mediaservers');
  const all = useObjects<Folder>('folders');
  const change = useAction(([folder, isOn]: [string, boolean]) => offerToTelevisions(folder, isOn));
  const [server] = servers.items;
  const chosen = server?.spec.folders ?? [];
  const folders = all.items
    .filter((folder) => machineOf(folder) === MAIN)
    .map(({ metadata }) => metadata)
    .filter(({ namespace }) => namespace === HOUSEHOLD);
  const names = folders.flatMap(({ name }) => (name === 'media' ? [name, ...MEDIA_PARTS] : name));
  // A chosen folder always has a switch, also if it no longer exists. A whole folder includes its parts.
  const rows = [...new Set([...names, ...chosen, ...(only ? [only] : [])])]
    .filter((row) => chosen.includes(row) || !chosen.includes(parentOf(row)))
    .filter((row) => !only || `${row}/`.startsWith(`${only}/`) || (row === parentOf(only) && chosen.includes(row)))
    .sort((a, b) => parentOf(a).localeCompare(parentOf(b)));
  const labelOf = (row: string) => {
    const [parent = '', part] = row.split('/');
    const title = folders.find(({ name }) => name === parent)?.annotations?.[DISPLAY_NAME] ?? folderName(parent);
    return part ? texts.part(texts.parts[part] ?? part, title) : title;
  };
  const isLoading = !servers.isComplete || !all.isComplete;
  const isReady = server?.status?.summary === 'Ready';
  return (
    <section className="settings-section">
      <h2>{texts.title}</h2>
      <p className="soft">{texts.lead}</p>
      {isLoading && <Loading />}
      {!isLoading && rows.length === 0 && <p>{t.configuration.folders.none}</p>}
      {!isLoading &&
        rows.map((row) => (
          <div key={row} className={rows.includes(parentOf(row)) && row.includes('/') ? 'part' : undefined}>
            <Tick
              label={texts.offer(labelOf(row))}
              checked={chosen.includes(row)}
              onChange={(isOn) => change.run([row, isOn])}
            />
          </div>
        ))}
      <div role="status">
        {rows.some((row) => chosen.includes(row)) &&
          (isReady ? <Mark name="ready">{texts.ready}</Mark> : <StateLine status={server?.status} busy={texts.busy} />)}
      </div>
      {change.error && <Failure title={t.settings.notSaved} error={change.error} />}
    </section>
  );
}
