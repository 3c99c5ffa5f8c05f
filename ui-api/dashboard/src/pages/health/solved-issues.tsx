import { useObjects } from '../../api/live';
import type { HealthIssue } from '../../api/resources';
import { t } from '../../texts/texts';
import { Time } from '../../ui/time';

/** What went wrong and ended while nobody was looking, the latest first. */
export function SolvedIssues() {
  const solved = useObjects<HealthIssue>('healthissues')
    .items.flatMap(({ metadata, status }) =>
      status?.resolvedAt ? { ...metadata, ...status, at: status.resolvedAt } : [],
    )
    .sort((a, b) => b.at.localeCompare(a.at));
  if (solved.length === 0) return null;
  return (
    <section>
      <h2>{t.pages.health.solved}</h2>
      <ul className="log">
        {solved.map(({ name, title, at }) => (
          <li key={name}>
            <span>{title}</span>
            <Time at={at} />
          </li>
        ))}
      </ul>
    </section>
  );
}
