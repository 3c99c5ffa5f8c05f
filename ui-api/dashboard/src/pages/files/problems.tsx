import { RequestError } from '../../api/errors';
import { t } from '../../texts/texts';
import { Failure } from '../../ui/states';

const PROBLEMS: Record<string, string | undefined> = t.files.problems;

export function problemOf(error: unknown): string {
  if (!(error instanceof RequestError)) return t.files.unreadable;
  return error.status === 0 ? t.shell.offline : (PROBLEMS[error.reason] ?? error.message);
}

export function FileFailure({ title, error, onRetry }: { title: string; error: unknown; onRetry?: () => void }) {
  return <Failure title={title} error={problemOf(error)} onRetry={onRetry} />;
}
