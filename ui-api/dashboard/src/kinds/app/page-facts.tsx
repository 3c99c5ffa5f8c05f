/** The further web pages of an app, beside its main one. */
import type { App } from '../../api/resources';
import { SheetButton } from '../../components/sheet-button';
import { t } from '../../texts/texts';
import { Fact } from '../../ui/facts';
import { openUrl } from './address';
import { type AppPage, PageSheet } from './page-sheet';

const texts = t.appPages;

export function PageFacts({ app }: { app: App }) {
  const pages = app.spec.pages ?? [];
  if (pages.length === 0 && !app.status?.services) return null;
  const add = (
    <SheetButton look="link" sheet={(onClose) => <PageSheet app={app} onClose={onClose} />}>
      {texts.add}
    </SheetButton>
  );
  return (
    <>
      {pages.map((page) => (
        <PageFact key={page.name} app={app} page={page} />
      ))}
      <Fact label={texts.title} action={add}>
        {texts.count(pages.length)}
      </Fact>
    </>
  );
}

function PageFact({ app, page }: { app: App; page: AppPage }) {
  const status = app.status?.pages?.find(({ name }) => name === page.name);
  const url = status && openUrl({ spec: app.spec, status });
  const label = texts.named(page.name);
  const change = (
    <SheetButton look="link" sheet={(onClose) => <PageSheet app={app} stored={page} onClose={onClose} />}>
      {t.shell.change}
      <span className="sr"> {label}</span>
    </SheetButton>
  );
  return (
    <Fact label={label} note={texts.leadsTo(page.service, String(page.port))} action={change}>
      {url ? (
        <a href={url} target="_blank" rel="noreferrer">
          {url}
        </a>
      ) : (
        (status?.url ?? texts.noAddress)
      )}
      {page.hostNames?.map((name) => (
        <div key={name}>{name}</div>
      ))}
    </Fact>
  );
}
