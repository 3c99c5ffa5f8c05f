/** xterm.js, connected to a shell for as long as it is shown. */
import { FitAddon } from '@xterm/addon-fit';
import { Terminal } from '@xterm/xterm';
import { useEffect, useRef } from 'react';
import { openShell, type ShellTarget } from '../../../api/exec';
import { t } from '../../../texts/texts';
import { withinPolicy } from './policy';
import '@xterm/xterm/css/xterm.css';

/** A browser cannot stop reading a socket, so what is printed faster than it can be shown is skipped. */
const MAX_UNSHOWN_BYTES = 2 * 1024 * 1024;
const SCROLLBACK_LINES = 5000;

interface ScreenProps {
  target: ShellTarget;
  onEnd: (error?: Error) => void;
}

export default function Screen({ target, onEnd }: ScreenProps) {
  const frame = useRef<HTMLDivElement>(null);
  const ended = useRef(onEnd);
  ended.current = onEnd;
  useEffect(() => {
    if (!frame.current) return;
    const terminal = createTerminal(frame.current);
    let unshown = 0;
    const shell = openShell(target, {
      onOutput(bytes) {
        if (unshown > MAX_UNSHOWN_BYTES) return;
        unshown += bytes.length;
        terminal.write(bytes, () => {
          unshown -= bytes.length;
        });
      },
      onEnd: (error) => ended.current(error),
    });
    const fit = new FitAddon();
    terminal.loadAddon(fit);
    fit.fit();
    shell.resize(terminal.cols, terminal.rows);
    terminal.onResize(({ cols, rows }) => shell.resize(cols, rows));
    terminal.onData(shell.write);
    terminal.focus();
    const sizes = new ResizeObserver(() => fit.fit());
    sizes.observe(frame.current);
    return () => {
      sizes.disconnect();
      shell.close();
      terminal.dispose();
    };
  }, [target]);
  return (
    <div className="terminal-frame">
      <div ref={frame} />
    </div>
  );
}

function createTerminal(parent: HTMLElement): Terminal {
  const { color, backgroundColor, fontFamily, fontSize } = getComputedStyle(parent);
  Terminal.strings.promptLabel = t.details.tabs.terminal;
  const terminal = new Terminal({
    fontFamily,
    fontSize: Number.parseFloat(fontSize),
    minimumContrastRatio: 4.5,
    scrollback: SCROLLBACK_LINES,
    theme: {
      foreground: color,
      cursor: color,
      background: backgroundColor,
      selectionBackground: color,
      selectionForeground: backgroundColor,
    },
  });
  // Tab belongs to the shell, so this is the way out for the keyboard.
  terminal.attachCustomKeyEventHandler(({ key, shiftKey }) => !(key === 'Tab' && shiftKey));
  withinPolicy(() => terminal.open(parent));
  return terminal;
}
