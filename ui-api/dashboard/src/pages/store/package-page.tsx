/** The page of one app in the Store: what to know before installing it. */
import { useParams } from '@tanstack/react-router';
import { useState } from 'react';
import { openedBundle } from '../../api/bundle';
import { obstacleOf, type Package, usePackages, verdictOf } from '../../api/packages';
import { useTitle } from '../../components/use-title';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Mark } from '../../ui/mark';
import { Empty, Failure, Loading } from '../../ui/states';
import { OtherOffers, PackageDetails, PackagePermissions } from './package-facts';
import { PackageIcon, Screenshot } from './package-pictures';
import { PlanSheet } from './plan-sheet';
import { useCopies } from './use-copies';
import { VerdictSection } from './verdict';
import './store.css';

const texts = t.add.about;

export default function PackagePage() {
  const { name } = useParams({ strict: false }) as { name: string };
  const { data, error, refetch } = usePackages(!openedBundle());
  const item = data?.find(({ metadata }) => metadata.name === name);
  useTitle(item?.spec.title ?? t.add.title);
  if (openedBundle()) return <Empty title={t.support.readOnly}>{t.support.noStore}</Empty>;
  if (item) return <About key={name} item={item} />;
  if (error) return <Failure title={t.shell.loadFailed(t.add.title)} error={error} onRetry={() => void refetch()} />;
  if (!data) return <Loading lines={6} />;
  const toStore = (
    <a className="btn" href={paths.store}>
      {texts.toStore}
    </a>
  );
  return (
    <Empty title={texts.unknown} action={toStore}>
      {texts.unknownHint}
    </Empty>
  );
}

function About({ item }: { item: Package }) {
  const [isInstalling, setInstalling] = useState(false);
  const { description, screenshots = [], firstSignIn, notes = [], releaseNotes } = item.spec;
  const steps = [
    firstSignIn?.password && texts.password,
    firstSignIn?.user && t.add.signIn.asUser(firstSignIn.user),
    firstSignIn?.note,
  ];
  return (
    <div className="package">
      <p className="crumbs small">
        <a href={paths.store}>{t.add.title}</a>
      </p>
      <Head item={item} onInstall={() => setInstalling(true)} />
      <VerdictSection item={item} />
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll the row */}
      <section className="screenshots" aria-label={texts.pictures} tabIndex={0}>
        {screenshots.map((url, index) => (
          <Screenshot key={url} item={item} index={index} />
        ))}
      </section>
      <div className="two">
        <div>
          <Paragraphs title={texts.what} lines={[description]} />
          <Paragraphs title={t.add.signIn.note} lines={steps} />
          <Paragraphs title={t.add.plan.notes} lines={notes} />
          {!obstacleOf(item) && <PackagePermissions item={item} />}
        </div>
        <aside>
          <PackageDetails item={item} />
          <Paragraphs title={texts.news} lines={[releaseNotes]} />
          <OtherOffers item={item} />
        </aside>
      </div>
      {isInstalling && <PlanSheet wanted={{ package: item.metadata.name }} onClose={() => setInstalling(false)} />}
    </div>
  );
}

function Head({ item, onInstall }: { item: Package; onInstall: () => void }) {
  const { title, summary } = item.spec;
  const copy = useCopies()(item.metadata.name);
  const mayWork = verdictOf(item) !== 'WillNotWork';
  return (
    <header className="head">
      <PackageIcon item={item} />
      <div>
        <h1>{title}</h1>
        <p className="soft">{summary}</p>
        {copy && <Mark name="ready">{t.add.copy.exists(copy.name)}</Mark>}
      </div>
      <div className="acts">
        {!mayWork && !obstacleOf(item) && (
          <Button look="link" onClick={onInstall}>
            {t.add.verdict.tryAnyway}
          </Button>
        )}
        {mayWork && (
          <Button look={copy ? 'plain' : 'main'} onClick={onInstall}>
            {copy ? t.add.copy.install : t.add.installNamed(title)}
          </Button>
        )}
        {copy?.app && (
          <a className="btn main" href={paths.app(copy.app.metadata)}>
            {t.add.copy.manage}
          </a>
        )}
        {copy?.shared && (
          <a className="btn main" href={copy.shared.url} target="_blank" rel="noreferrer">
            {t.add.copy.open}
          </a>
        )}
      </div>
    </header>
  );
}

function Paragraphs({ title, lines }: { title: string; lines: (string | null | undefined)[] }) {
  const shown = [...new Set(lines)].filter(Boolean);
  if (shown.length === 0) return null;
  return (
    <section>
      <h2>{title}</h2>
      {shown.map((line) => (
        <p key={line} className="description">
          {line?.replace(/(?<=\S)\n(?=[\p{L}\d])/gu, ' ').trim()}
        </p>
      ))}
    </section>
  );
}
