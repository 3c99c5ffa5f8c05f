import { useQuery } from '@tanstack/react-query';
import { lazy, Suspense, useState } from 'react';
import { httpPortSuffix, useMachineAddress } from '../../api/addresses';
import { type Change, loadHistory } from '../../api/history';
import { useHomeNetwork } from '../../api/home-network';
import { catalogName } from '../../api/packages';
import type { App, Container, Revision, Route, Volume } from '../../api/resources';
import { useMemoryOf } from '../../api/usage';
import { useListedUsers, useUserNames } from '../../api/users';
import { useConnectionReason } from '../../components/use-action';
import { useNow } from '../../lib/clock';
import { memory, parseBytes } from '../../lib/format';
import { imagesOf, parseImage } from '../../lib/images';
import { canVisit, paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { CopyButton } from '../../ui/copy-button';
import { Fact, Facts } from '../../ui/facts';
import { Failure } from '../../ui/states';
import { Time } from '../../ui/time';
import { AboutFact } from './about-fact';
import { AccessFact } from './access';
import { openUrl } from './address';
import { isAtHomeOnly } from './at-home';
import { BackupFact } from './backup-fact';
import { describeChange } from './changes';
import { ExposureFact } from './exposure-fact';
import { LanFact } from './lan';
import { OidcFact } from './oidc-fact';
import { outsidePaths } from './outside-data';
import { OutsideDataFact } from './outside-data-fact';
import { PageFacts } from './page-facts';
import { SignInFact } from './passwords';
import { PlacementFact } from './placement/fact';
import { PutBackDialog } from './put-back-dialog';
import { SetupFact } from './setup';
import { describeOffer, describeOutcome, hasOffer, updateProgress } from './updates/status';
import { imagesOfRevision } from './updates/use-copies';
import { useExistingApp, useParts } from './use-app';

const texts = t.details;
const BlankCode = () => <span className="qr" />;
// The encoder is not among the initial scripts, and the tab must also open while the server is unreachable.
const QrCode = lazy(async () => ({
  default: (await import('../../ui/qr-code').catch(() => undefined))?.QrCode ?? BlankCode,
}));

export default function OverviewTab() {
  const { app } = useExistingApp();
  // Many phones do not resolve `.local` names.
  const url = openUrl(app, useMachineAddress());
  return (
    <div className="two">
      <section aria-label={texts.tabs.overview}>
        <AppFacts app={app} />
        {url && (
          <div className="phone">
            <Suspense fallback={<BlankCode />}>
              <QrCode text={url} label={texts.phone.code(url)} />
            </Suspense>
            <p className="small soft">
              <b>{texts.phone.title}</b>
              <br />
              {texts.phone.text}
            </p>
          </div>
        )}
      </section>
      <aside>
        <LatestChanges app={app} />
      </aside>
    </div>
  );
}

function AppFacts({ app }: { app: App }) {
  const { metadata, spec, status } = app;
  const volumes = useParts<Volume>(app, 'volumes').items;
  const limits = useParts<Container>(app, 'containers').items.flatMap(
    (container) => container.status?.limits?.memoryLimit ?? [],
  );
  const mainRoute = useParts<Route>(app, 'routes').items.find((route) => route.metadata.name === metadata.name);
  const isAtHome = isAtHomeOnly(app, mainRoute, useHomeNetwork());
  const used = useMemoryOf(metadata);
  const limit = spec.resources?.memoryLimit ?? limits.sort((a, b) => parseBytes(b) - parseBytes(a))[0];
  const { facts } = texts;
  const change = (what: string) => (
    <a href={paths.app(metadata, 'configuration')}>
      {t.shell.change}
      <span className="sr"> {what}</span>
    </a>
  );
  return (
    <Facts>
      <SetupFact app={app} />
      {status?.url && (
        <Fact
          label={facts.address}
          note={spec.secureContext ? <a href={paths.addresses}>{facts.needsCertificate}</a> : isAtHome && facts.atHome}
          action={<CopyButton text={status.url} label={facts.address} />}
        >
          <b>{status.url}</b>
          {spec.hostNames?.map((name) => (
            <div key={name}>{addedAddress(name, status.domainUrl)}</div>
          ))}
        </Fact>
      )}
      {status?.port && !spec.secureContext && <PortFact port={status.port} />}
      <PageFacts app={app} />
      <PlacementFact app={app} />
      <SignInFact app={app} />
      {(status?.url || status?.pages) && <AccessFact app={app} action={change(t.access.title)} />}
      {status?.url && <ExposureFact app={app} />}
      {status?.url && <OidcFact app={app} />}
      <Fact label={facts.internet} action={change(facts.internet)}>
        {spec.permissions?.internet === false ? facts.mayNotUse : facts.mayUse}
      </Fact>
      <LanFact app={app} change={change(texts.lan.label)} />
      {status?.granted && (
        <Fact label={facts.granted} action={change(facts.granted)}>
          {[...new Set(status.granted)].map((sentence) => (
            <div key={sentence}>{sentence}</div>
          ))}
        </Fact>
      )}
      <Fact
        label={facts.memory}
        action={change(facts.memory)}
        note={used && !limit ? facts.memoryUsed(memory(used)) : undefined}
      >
        {!limit
          ? facts.unlimited
          : used
            ? facts.memoryOf(memory(used), memory(parseBytes(limit)))
            : facts.memoryLimit(memory(parseBytes(limit)))}
      </Fact>
      {(volumes.length > 0 || outsidePaths(app).length === 0) && (
        <Fact label={facts.data}>{volumes.length > 0 ? facts.folders(volumes.length) : facts.noData}</Fact>
      )}
      <OutsideDataFact app={app} />
      {spec.databases && (
        <Fact label={facts.database} note={facts.databaseNote}>
          {spec.databases.map(({ engine, version }) => `${engine} ${version}`).join(', ')}
        </Fact>
      )}
      {canVisit(paths.backups) && <BackupFact app={app} />}
      <VersionFact app={app} />
      <AboutFact app={app} />
      {warningsOf(app).map((warning) => (
        <Fact key={warning} label={facts.warning}>
          {warning}
        </Fact>
      ))}
    </Facts>
  );
}

/** At the owner's proxy, an added name has that proxy's scheme and port. */
function addedAddress(name: string, domainUrl?: string | null): string {
  return domainUrl && new URL(domainUrl).hostname === name ? domainUrl : name + httpPortSuffix();
}

/** Only the author of a compose file can act on a note about one of its lines. */
function warningsOf(app: App): string[] {
  const all = app.status?.warnings ?? [];
  return catalogName(app) ? all.filter((warning) => !/^(compose\.yaml:|services\.)/.test(warning)) : all;
}

function PortFact({ port }: { port: number }) {
  const url = `http://${useMachineAddress()}:${port}`;
  const { byNumber, byNumberNote } = texts.facts;
  return (
    <Fact label={byNumber} note={byNumberNote} action={<CopyButton text={url} label={byNumber} />}>
      {url}
    </Fact>
  );
}

/** After a rollback the app runs other images than its spec names. */
function VersionFact({ app }: { app: App }) {
  const revisions = useParts<Revision>(app, 'revisions').items;
  // The version of an app from the Store is that of its main program, not of its database.
  const main = catalogName(app) ? app.spec.mainService : undefined;
  const running = imagesOfRevision(revisions, app.status?.revision, main);
  const images = running.length > 0 ? running : [...new Set(imagesOf(app.spec.compose))];
  const now = useNow();
  if (images.length === 0) return null;
  const update = updateProgress(app) ? undefined : app.status?.update;
  const news = hasOffer(app) ? describeOffer(app) : update && describeOutcome(update, now);
  return (
    <Fact label={texts.facts.version} note={news && <a href={paths.app(app.metadata, 'updates')}>{news.title}</a>}>
      {images.map(parseImage).map(({ name, tag }) => (
        <div key={name + tag}>
          {tag} {!(main && running.length > 0) && <span className="faint">{name}</span>}
        </div>
      ))}
    </Fact>
  );
}

function LatestChanges({ app }: { app: App }) {
  const { data = [], error } = useQuery({
    queryKey: [
      'history',
      'apps',
      app.metadata.namespace,
      app.metadata.name,
      app.metadata.generation,
      app.metadata.annotations,
    ],
    queryFn: () => loadHistory<App['spec']>('apps', app.metadata),
  });
  const unavailable = useConnectionReason();
  const users = useListedUsers();
  const names = useUserNames();
  const [chosen, setChosen] = useState<Change<App['spec']>>();
  const [latest, before] = data;
  const canUndo =
    latest?.verb === 'update' &&
    before &&
    before.generation !== latest.generation &&
    before.spec?.node === latest.spec?.node;
  return (
    <>
      <h2>{texts.latestChanges}</h2>
      {error && <Failure title={t.shell.loadFailed(texts.changes.what)} error={error} />}
      <ul className="log" aria-busy={users.isLoading}>
        {data.slice(0, 3).map((change) => (
          <li key={change.resourceVersion}>
            <span>{describeChange(change, names)}</span>
            {change === latest && canUndo && (
              <Button look="link" unavailable={unavailable} onClick={() => setChosen(before)}>
                {texts.changes.undo}
              </Button>
            )}
            <Time at={change.at} />
          </li>
        ))}
      </ul>
      {chosen && <PutBackDialog app={app} change={chosen} onClose={() => setChosen(undefined)} />}
      {data.length > 0 && (
        <p>
          <a href={paths.app(app.metadata, 'changes')}>{texts.allChanges}</a>
        </p>
      )}
    </>
  );
}
