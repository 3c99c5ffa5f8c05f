import { useState } from 'react';
import { type Period, useAppUsage } from '../../api/usage';
import { PeriodChoice, UsageCharts } from '../../components/usage-charts';
import { t } from '../../texts/texts';
import { Failure, Loading } from '../../ui/states';
import { useExistingApp } from './use-app';

export default function UsageTab() {
  const { app } = useExistingApp();
  const [period, setPeriod] = useState<Period>('hour');
  const { data, error, refetch } = useAppUsage(period, app.metadata);
  const history = data?.items[0]?.history;
  return (
    <div className="usage">
      <PeriodChoice value={period} onChange={setPeriod} />
      {error && <Failure title={t.shell.loadFailed(t.usage.what)} error={error} onRetry={() => void refetch()} />}
      {history ? <UsageCharts history={history} /> : !error && <Loading lines={6} />}
      <p className="small soft">{t.usage.ofOneProcessor}</p>
    </div>
  );
}
