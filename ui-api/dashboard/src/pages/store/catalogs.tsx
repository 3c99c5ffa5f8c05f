import { useQueryClient } from '@tanstack/react-query';
import { Library } from 'lucide-react';
import { useEffect } from 'react';
import { addCatalog, KNOWN_CATALOGS, removeCatalog, useCatalogs } from '../../api/catalogs';
import type { CatalogSource } from '../../api/resources';
import { SheetButton } from '../../components/sheet-button';
import { useAction } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Sentence } from '../../ui/sentence';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { CatalogForm } from './catalog-form';

const texts = t.add.catalogs;

/** The stores of other products, which an admin adds with one click. */
export function Catalogs() {
  const { items } = useCatalogs();
  const queries = useQueryClient();
  const versions = items.map(({ metadata }) => metadata.resourceVersion).join();
  // biome-ignore lint/correctness/useExhaustiveDependencies: packages have no events, but their sources do
  useEffect(
    () => void queries.invalidateQueries({ queryKey: ['packages'] }, { cancelRefetch: versions !== '' }),
    [versions],
  );
  return (
    <div id="catalogs">
      <SheetButton look="plain" sheet={(onClose) => <CatalogSheet items={items} onClose={onClose} />}>
        <Library className="i" aria-hidden="true" />
        {texts.open}
      </SheetButton>
    </div>
  );
}

function CatalogSheet({ items, onClose }: { items: readonly CatalogSource[]; onClose: () => void }) {
  return (
    <Sheet isOpen onClose={onClose} title={texts.title} subtitle={texts.text}>
      <ul className="shelf catalogs">
        {KNOWN_CATALOGS.map((catalog) => {
          const source = items.find(({ spec }) => spec.catalog === catalog);
          return <Catalog key={catalog} name={texts.names[catalog]} source={source} add={() => addCatalog(catalog)} />;
        })}
        {items
          .filter(({ spec }) => !spec.catalog)
          .map((source) => (
            <Catalog key={source.metadata.uid} name={source.metadata.name} source={source} />
          ))}
      </ul>
      <details className="further-catalog">
        <summary>{t.add.sources}</summary>
        <CatalogForm />
      </details>
    </Sheet>
  );
}

function Catalog({ name, source, add }: { name: string; source?: CatalogSource; add?: () => Promise<unknown> }) {
  const action = useAction(async () => (source ? removeCatalog(source) : add?.()));
  const { summary, verdicts, message } = source?.status ?? {};
  const counts = verdicts && texts.apps(verdicts.works, verdicts.limited, verdicts.willNotWork);
  return (
    <li>
      <span className="stone low">
        <Library className="i pic" aria-hidden="true" />
      </span>
      <div>
        <h3>{name}</h3>
        {source && (
          <p>
            <Sentence>{summary === 'Ready' ? counts : (message ?? texts.reading)}</Sentence>
          </p>
        )}
        {action.error && <Failure title={texts.failed} error={action.error} />}
      </div>
      <Button look={source && 'plain'} unavailable={action.unavailable} onClick={() => action.run()}>
        {source ? texts.remove : texts.add}
        <span className="sr"> {name}</span>
      </Button>
    </li>
  );
}
