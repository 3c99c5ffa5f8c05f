import type { CommonStatus } from '../../api/resources';
import { capitalise } from '../../lib/field-name';
import { plainMessage } from '../../lib/plain-message';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';
import { Sentence } from '../../ui/sentence';

/** The state of a setting that the machine does not have yet. `busy` is shown unless something is in the way. */
export function StateLine({ status, busy }: { status?: CommonStatus; busy: string }) {
  const { summary, reason, message } = status ?? {};
  if (!reason || !summary || ['Ready', 'Progressing', 'Removing'].includes(summary))
    return <Mark name="busy">{busy}</Mark>;
  return (
    <>
      <Mark name={summary === 'Waiting' ? 'wait' : 'need'}>
        {capitalise(t.reasons[reason]?.state ?? t.settings.stuck)}
      </Mark>
      {message && (
        <p className="small soft">
          <Sentence>{plainMessage(message)}</Sentence>
        </p>
      )}
    </>
  );
}
