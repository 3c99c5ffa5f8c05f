/** One changed field: short values side by side, long texts line by line. */
import type { Difference } from '../api/history';
import { cores, fieldValue } from '../lib/format';
import { t } from '../texts/texts';
import { LineDiff } from '../ui/line-diff';
import './change-list.css';

/** By the last word of a field's path. */
const WORDS: Record<string, (value: string) => string> = { who: audience, reach, cpuLimit: cores };

export function FieldDifference({ difference }: { difference: Difference }) {
  const words = WORDS[difference.field.split('.').pop() ?? ''] ?? readable;
  const [desired, observed] = [words(difference.desired ?? ''), words(difference.observed ?? '')];
  if (!desired.includes('\n') && !observed.includes('\n')) {
    return (
      <p className="code">
        <del>{fieldValue(observed) || t.details.status.nothing}</del>{' '}
        <span role="img" aria-label={t.details.effects.becomes}>
          →
        </span>{' '}
        <ins>{fieldValue(desired) || t.details.status.nothing}</ins>
      </p>
    );
  }
  return (
    <div className="difference">
      <LineDiff before={observed} after={desired} />
    </div>
  );
}

/** Without a value, an app is open to everyone. */
function audience(value: string): string {
  const names: Record<string, string> = t.access.who;
  return names[value || 'Everyone'] ?? value;
}

function reach(value: string): string {
  return t.form.app['spec.permissions.ports.reach']?.options?.[value] ?? value;
}

/** The server writes lists as JSON. One line for each item shows which of them changed. */
function readable(value: string): string {
  if (!value.startsWith('[')) return value;
  const line = (item: unknown) =>
    JSON.stringify(item, null, 1)
      .replace(/\n */g, ' ')
      .replace(/(?<="reach": ")\w+/, reach)
      .replace(/^{ | }$|"/g, '');
  try {
    return (JSON.parse(value) as unknown[]).map((item) => `${line(item)}\n`).join('');
  } catch {
    return value;
  }
}
