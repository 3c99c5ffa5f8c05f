import { type MachineUsage, useMachineUsage } from '../../api/usage';
import { bytes, memory, percent } from '../../lib/format';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { ProgressBar } from '../../ui/progress';
import './glance.css';

const texts = t.usage.glance;

/** For Home. It is absent until the server has measured, and if the person may not see the machine. */
export function Glance() {
  const { data } = useMachineUsage('hour');
  if (!data?.memory) return null;
  return (
    <section className="glance" aria-label={texts.title}>
      <Levels usage={data} />
      <a href={paths.usage}>{texts.more}</a>
    </section>
  );
}

/** How full disks and memory are now, and how busy the processors. */
export function Levels({ usage }: { usage: MachineUsage }) {
  const busy = usage.history.series.processors?.slice(-2).findLast((value) => value !== null);
  return <MachineLevels {...usage} busy={busy} />;
}

type Figures = Pick<MachineUsage, 'disks' | 'memory' | 'processors'> & { busy?: number | null };

export function MachineLevels({ disks, memory: total, processors, busy }: Figures) {
  return (
    <ul className="levels">
      {disks.map(({ mountPoint, capacity: { freeBytes, totalBytes }, daysLeft }, index) => (
        <Level
          key={mountPoint}
          title={index > 0 ? texts.otherDisk(mountPoint) : texts.disk}
          share={1 - freeBytes / totalBytes}
        >
          {[texts.full(percent(1 - freeBytes / totalBytes), bytes(freeBytes))]
            .concat(daysLeft === null ? [] : texts.daysLeft(daysLeft))
            .join(', ')}
        </Level>
      ))}
      {total && (
        <Level title={t.usage.charts.memory} share={1 - total.freeBytes / total.totalBytes}>
          {texts.memory(memory(total.totalBytes - total.freeBytes), memory(total.totalBytes))}
        </Level>
      )}
      {typeof busy === 'number' && !!processors && (
        <Level title={t.usage.charts.processor} share={busy / processors}>
          {texts.busy(percent(busy / processors))}
        </Level>
      )}
    </ul>
  );
}

function Level({ title, share, children }: { title: string; share: number; children: string }) {
  return (
    <li>
      <b>{title}</b> <span className="small soft">{children}</span>
      {/* The words say the same, and a screen reader would announce the bar as work in progress. */}
      <div aria-hidden="true">
        <ProgressBar done={Math.min(share, 1)} label={title} />
      </div>
    </li>
  );
}
