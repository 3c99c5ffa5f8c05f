/** Everything that can be done with an app, behind its `⋯` button. */

import { Menu } from '@mantine/core';
import { Download, Ellipsis, Pause, Pencil, Play, RefreshCw, RotateCw, Settings2, Square, Trash2 } from 'lucide-react';
import { useRef, useState } from 'react';
import type { App } from '../../api/resources';
import { useAction } from '../../components/use-action';
import { useNow } from '../../lib/clock';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { canRestart, checkNow, pauseRepairs, startApp, stopApp } from './actions';
import { PauseDialog } from './pause-dialog';
import { RemoveDialog } from './remove-dialog';
import { RenameDialog } from './rename-dialog';
import { RestartDialog } from './restart-dialog';
import { appName, pausedUntil } from './status';
import { UpdateSheet } from './updates/update-sheet';

interface AppMenuProps {
  app: App;
  hasDetails?: boolean;
}

/** The menu is made when it is first opened: Home has one for every app. */
export function AppMenu(props: AppMenuProps) {
  const [isUsed, setUsed] = useState(false);
  if (isUsed) return <UsedMenu {...props} />;
  return (
    <Button
      look="more"
      aria-haspopup="menu"
      aria-label={t.home.moreFor(appName(props.app))}
      onClick={() => setUsed(true)}
    >
      <Ellipsis className="i" aria-hidden="true" />
    </Button>
  );
}

function UsedMenu({ app, hasDetails = true }: AppMenuProps) {
  const [dialog, setDialog] = useState<'remove' | 'pause' | 'rename' | 'restart' | 'update'>();
  const isStopped = app.spec.state === 'Stopped';
  const isPaused = pausedUntil(app, useNow()) !== undefined;
  const power = useAction(() => (isStopped ? startApp(app) : stopApp(app)));
  const check = useAction(() => checkNow(app));
  const resume = useAction(() => pauseRepairs(app, null));
  const failed = [power, check, resume].find(({ error }) => error);
  const button = useRef<HTMLButtonElement>(null);
  // The button that had the focus was replaced by this one.
  const returnFocus = () => button.current?.focus({ preventScroll: true });
  const { menu } = t.app;
  const off = Boolean(power.unavailable);
  return (
    <>
      <Menu defaultOpened position="bottom-end" width={250} returnFocus={false} onClose={returnFocus}>
        <Menu.Target>
          <Button ref={button} look="more" aria-label={t.home.moreFor(appName(app))}>
            <Ellipsis className="i" aria-hidden="true" />
          </Button>
        </Menu.Target>
        <Menu.Dropdown>
          {off && <Menu.Label>{power.unavailable}</Menu.Label>}
          {hasDetails && (
            <Menu.Item component="a" href={paths.app(app.metadata)} leftSection={<Settings2 className="i" />}>
              {menu.details}
            </Menu.Item>
          )}
          <Menu.Item disabled={off} onClick={() => setDialog('update')} leftSection={<Download className="i" />}>
            {t.update.update}
          </Menu.Item>
          {canRestart(app) && (
            <Menu.Item disabled={off} onClick={() => setDialog('restart')} leftSection={<RotateCw className="i" />}>
              {menu.restart}
            </Menu.Item>
          )}
          <Menu.Item
            disabled={off}
            onClick={() => power.run()}
            leftSection={isStopped ? <Play className="i" /> : <Square className="i" />}
          >
            {isStopped ? menu.start : menu.stop}
          </Menu.Item>
          <Menu.Item disabled={off} onClick={() => check.run()} leftSection={<RefreshCw className="i" />}>
            {menu.check}
          </Menu.Item>
          {isPaused ? (
            <Menu.Item disabled={off} onClick={() => resume.run()} leftSection={<Play className="i" />}>
              {menu.resume}
            </Menu.Item>
          ) : (
            <Menu.Item disabled={off} onClick={() => setDialog('pause')} leftSection={<Pause className="i" />}>
              {menu.pause}
            </Menu.Item>
          )}
          <Menu.Item disabled={off} onClick={() => setDialog('rename')} leftSection={<Pencil className="i" />}>
            {menu.rename}
          </Menu.Item>
          <Menu.Divider />
          <Menu.Item
            disabled={off}
            onClick={() => setDialog('remove')}
            className="risky"
            leftSection={<Trash2 className="i" />}
          >
            {menu.remove}
          </Menu.Item>
        </Menu.Dropdown>
      </Menu>
      {failed && (
        <Sheet isOpen onClose={failed.reset} title={appName(app)}>
          <Failure title={menu.failed} error={failed.error} />
        </Sheet>
      )}
      {dialog === 'update' && <UpdateSheet app={app} onClose={() => setDialog(undefined)} />}
      {dialog === 'restart' && <RestartDialog app={app} onClose={() => setDialog(undefined)} />}
      {dialog === 'rename' && <RenameDialog app={app} onClose={() => setDialog(undefined)} />}
      {dialog === 'remove' && <RemoveDialog app={app} onClose={() => setDialog(undefined)} />}
      {dialog === 'pause' && <PauseDialog app={app} onClose={() => setDialog(undefined)} />}
    </>
  );
}
