import { Button } from '../../ui/button';
import type { Action } from './actions';

export function ActionButton({ action: { name, label, unavailable, run, link } }: { action: Action }) {
  return link ? (
    <a className="btn" {...link}>
      {label}
    </a>
  ) : (
    <Button look={name === 'restore' ? undefined : 'plain'} unavailable={unavailable} onClick={run}>
      {label}
    </Button>
  );
}
