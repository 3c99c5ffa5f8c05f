import type { App } from '../../../api/resources';
import { useAction } from '../../../components/use-action';
import { t } from '../../../texts/texts';
import { Tick, type Words } from '../../../ui/field';
import { patchApp } from '../actions';
import { isAutomatic } from './status';

/** Switches automatic updates on or off at once. */
export function PolicyTick({ app, ...words }: Words & { app: App }) {
  const change = useAction((isOn: boolean) =>
    patchApp(app, { spec: { updates: { policy: isOn ? 'Auto' : 'Manual' } } }),
  );
  const problem = change.error ? t.update.policy.failed(change.unavailable || change.error.message) : undefined;
  return <Tick {...words} problem={problem} checked={isAutomatic(app)} onChange={change.run} />;
}
