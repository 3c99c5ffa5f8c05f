import { use, useState } from 'react';
import { isOn, ShownMachine } from '../../api/machines';
import { type Period, useAppUsage, useMachineUsage } from '../../api/usage';
import { MachineTabs } from '../../components/machine-tabs';
import { formatMetric, PeriodChoice, type ShownMetric, UsageCharts } from '../../components/usage-charts';
import { useTitle } from '../../components/use-title';
import { appName } from '../../kinds/app/status';
import { useHome } from '../../kinds/app/use-home';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Failure, Loading } from '../../ui/states';
import { DiskSpace } from '../health/disk-space';
import { Levels } from './glance';
import '../../ui/table.css';

const texts = t.usage;
const METRICS = Object.keys(texts.metrics) as ShownMetric[];

export default function UsagePage() {
  return (
    <MachineTabs>
      <Usage />
    </MachineTabs>
  );
}

function Usage() {
  const machine = use(ShownMachine);
  const [period, setPeriod] = useState<Period>('hour');
  const { data, error, refetch } = useMachineUsage(period, machine);
  useTitle(texts.title);
  return (
    <div className="usage">
      <h1>{texts.sentence}</h1>
      {error && <Failure title={t.shell.loadFailed(texts.what)} error={error} onRetry={() => void refetch()} />}
      {data ? <Levels usage={data} /> : !error && <Loading lines={6} />}
      <PeriodChoice value={period} onChange={setPeriod} />
      {data && (
        <UsageCharts
          history={data.history}
          limits={{ processors: data.processors, memoryBytes: data.memory?.totalBytes }}
        />
      )}
      <AppAverages period={period} />
      <DiskSpace machine={machine} isOnRequest />
    </div>
  );
}

/** The app with the most memory is first, since that is what a home server runs out of. */
function AppAverages({ period }: { period: Period }) {
  const apps = useHome().apps.filter(isOn(use(ShownMachine)));
  const usages = useAppUsage(period).data?.items ?? [];
  const rows = usages
    .flatMap(({ namespace, name, averages }) => {
      const app = apps.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
      return app ? { app, averages } : [];
    })
    .sort((a, b) => (b.averages.memoryBytes ?? 0) - (a.averages.memoryBytes ?? 0));
  if (rows.length === 0) return null;
  return (
    <section>
      <h2>{texts.apps}</h2>
      <table className="table">
        <thead>
          <tr>
            {[texts.app, ...Object.values(texts.metrics)].map((column) => (
              <th key={column}>{column}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ app, averages }) => (
            <tr key={app.metadata.uid}>
              <th scope="row">
                <a href={paths.app(app.metadata, 'usage')}>{appName(app)}</a>
              </th>
              {METRICS.map((metric) => (
                <td key={metric} data-label={texts.metrics[metric]}>
                  {averages[metric] !== undefined && formatMetric(metric, averages[metric])}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      <p className="small soft">{texts.ofOneProcessor}</p>
    </section>
  );
}
