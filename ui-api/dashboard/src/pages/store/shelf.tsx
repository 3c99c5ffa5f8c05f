import { useState } from 'react';
import { type Package, verdictOf } from '../../api/packages';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { PackageIcon } from './package-pictures';
import { useCopies } from './use-copies';
import { VerdictLine } from './verdict';

/** Hundreds of rows would make every letter of a search slow. */
const FIRST_ROWS = 16;

interface ShelfProps {
  packages: Package[];
  onInstall: (name: string) => void;
}

export function Shelf({ packages, onInstall }: ShelfProps) {
  const copyOf = useCopies();
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll ? packages : packages.slice(0, FIRST_ROWS);
  return (
    <>
      <ul className="shelf">
        {shown.map((item) => {
          const { metadata, spec } = item;
          const { app, shared } = copyOf(metadata.name) ?? {};
          return (
            <li key={metadata.name}>
              <PackageIcon item={item} />
              <div>
                <h3>
                  <a className="about" href={paths.package(metadata.name)}>
                    {spec.title}
                  </a>
                </h3>
                <p>{spec.summary}</p>
                {shared ? <p className="faint">{t.add.copy.atHome}</p> : <VerdictLine item={item} />}
              </div>
              {app && (
                <a className="btn plain" href={paths.app(app.metadata)}>
                  {t.add.installed}
                  <span className="sr"> {spec.title}</span>
                </a>
              )}
              {shared && (
                <a className="btn plain" href={shared.url} target="_blank" rel="noreferrer">
                  {t.add.copy.open}
                  <span className="sr"> {spec.title}</span>
                </a>
              )}
              {!app && !shared && verdictOf(item) !== 'WillNotWork' && (
                <Button onClick={() => onInstall(metadata.name)}>
                  {t.add.install}
                  <span className="sr"> {spec.title}</span>
                </Button>
              )}
            </li>
          );
        })}
      </ul>
      {shown.length < packages.length && (
        <Button look="link" onClick={() => setShowsAll(true)}>
          {t.add.showAll(packages.length)}
        </Button>
      )}
    </>
  );
}
