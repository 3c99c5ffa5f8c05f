import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { bringBack, loadRemovedApps, type RemovedApp } from '../../api/removed-apps';
import { useAction } from '../../components/use-action';
import { DeleteDataButton } from '../../kinds/app/delete-data';
import { Picture } from '../../kinds/app/picture';
import { appName } from '../../kinds/app/status';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure } from '../../ui/states';

const texts = t.add.removed;
/** More rows would push the shelves off the screen of a phone. */
const FIRST_ROWS = 2;

const shortName = ({ name }: RemovedApp) => name.split('/')[1] ?? name;

/** Apps whose data is still here. They come before the shelves, where installing the same app may start it empty. */
export function RemovedApps({ isWanted }: { isWanted: (name: string) => boolean }) {
  const { data = [] } = useQuery({ queryKey: ['removed apps'], queryFn: loadRemovedApps, staleTime: 0 });
  const [showsAll, setShowsAll] = useState(false);
  const found = data.filter((app) => isWanted(shortName(app)));
  const shown = showsAll ? found : found.slice(0, FIRST_ROWS);
  if (found.length === 0) return null;
  return (
    <section>
      <h2>{texts.title}</h2>
      <ul className="shelf">
        {shown.map((app) => (
          <RemovedRow key={`${app.name}${app.folders}`} app={app} />
        ))}
      </ul>
      {shown.length < found.length && (
        <Button look="link" onClick={() => setShowsAll(true)}>
          {texts.showAll(found.length)}
        </Button>
      )}
    </section>
  );
}

function RemovedRow({ app }: { app: RemovedApp }) {
  const queries = useQueryClient();
  const action = useAction(
    () => bringBack(app),
    () => void queries.invalidateQueries({ queryKey: ['removed apps'] }),
  );
  const name = shortName(app);
  return (
    <li>
      <span className="stone low off">
        <Picture name={name} />
      </span>
      <div>
        <h3>{appName({ metadata: { name } })}</h3>
        <p>{texts.text(app.folders.length)}</p>
        <DeleteDataButton app={app} />
        {action.error && <Failure title={texts.bringBack} error={action.error} />}
      </div>
      <Button unavailable={action.unavailable} onClick={() => action.run()}>
        {texts.bringBack}
      </Button>
    </li>
  );
}
