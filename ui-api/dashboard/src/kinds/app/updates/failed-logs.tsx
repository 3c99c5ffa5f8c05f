import { useQuery } from '@tanstack/react-query';
import { loadFailedUpdateLog } from '../../../api/logs';
import type { App } from '../../../api/resources';
import { withoutColours } from '../../../lib/log-lines';
import { t } from '../../../texts/texts';
import { CopyButton } from '../../../ui/copy-button';
import { Failure, Loading } from '../../../ui/states';

const texts = t.remedies.updateLogs;

/** The logs that were saved when the app's last update was rolled back. */
export function FailedLogs({ app }: { app: App }) {
  const services = app.status?.update?.savedLogs ?? [];
  if (services.length === 0) return null;
  return (
    <section className="failed-logs" aria-label={texts.title}>
      <h2>{texts.title}</h2>
      <p className="small soft">{texts.hint}</p>
      {services.map((service) => (
        <ServiceLog key={service} app={app} service={service} />
      ))}
    </section>
  );
}

const scrollToEnd = (box: HTMLElement | null) => box?.scrollTo(0, box.scrollHeight);

function ServiceLog({ app: { metadata, status }, service }: { app: App; service: string }) {
  const { data, error, refetch } = useQuery({
    queryKey: ['failed-update-log', metadata.uid, status?.update?.startedAt, service],
    queryFn: () => loadFailedUpdateLog(metadata, service),
  });
  if (error) return <Failure title={t.shell.loadFailed(texts.title)} error={error} onRetry={() => void refetch()} />;
  if (!data) return <Loading lines={3} />;
  const text = data.map((line) => withoutColours(line.text)).join('\n');
  return (
    <>
      <div className="acts">
        <h3>{service}</h3>
        <CopyButton text={text} label={texts.title} />
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls */}
      <pre className="words" tabIndex={0} ref={scrollToEnd}>
        {text}
      </pre>
    </>
  );
}
