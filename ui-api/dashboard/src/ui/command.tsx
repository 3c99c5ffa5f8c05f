import { t } from '../texts/texts';
import { CopyButton } from './copy-button';
import './command.css';

/** A line for a terminal. */
export function Command({ children }: { children: string }) {
  return (
    <div className="terminal-line">
      <code>{children}</code>
      <CopyButton text={children} label={t.machines.command} />
    </div>
  );
}
