/** xterm.js, connected to a shell for as long as it is shown. */
import { FitAddon } from '@xterm/addon-fit';
import { Terminal } from '@xterm/xterm';
import { useEffect, useRef } from 'react';
import { openShell } from '../../../api/exec';
import { t } from '../../../texts/texts';
import '@xterm/xterm/css/xterm.css';

/** A browser cannot stop reading a socket, so what is printed faster than it can be shown is skipped. */
const MAX_UNSHOWN_BYTES = 2 * 1024 * 1024;
const SCROLLBACK_LINES = 5000;

interface ScreenProps {
  namespace: string;
  container: string;
  onEnd: (error?: Error) => void;
}

export default function Screen({ namespace, container, onEnd }: ScreenProps) {
  const frame = useRef<HTMLDivElement>(null);
  const ended = useRef(onEnd);
  ended.current = onEnd;
  useEffect(() => {
    if (!frame.current) return;
    const terminal = createTerminal(frame.current);
    let unshown = 0;
    const shell = openShell(namespace, container, {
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
  }, [namespace, container]);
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
    documentOverride: documentWithinPolicy,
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
  // For the style of its scroll bar, it ignores `documentOverride`.
  Object.assign(document, { createElement });
  try {
    terminal.open(parent);
  } finally {
    Reflect.deleteProperty(document, 'createElement');
  }
  return terminal;
}

/** xterm.js knows no content security policy. Its style sheets get the nonce, and its other elements their styles by script. */
function createElement(tag: string): HTMLElement {
  const element = Document.prototype.createElement.call(document, tag);
  if (tag !== 'style') return Object.assign(element, { setAttribute });
  element.nonce = document.querySelector<HTMLElement>('meta[property="csp-nonce"]')?.nonce ?? '';
  return element;
}

function setAttribute(this: HTMLElement, name: string, value: string): void {
  if (name === 'style') this.style.cssText = value;
  else HTMLElement.prototype.setAttribute.call(this, name, value);
}

const documentWithinPolicy = new Proxy(document, {
  get(target, name) {
    const value = name === 'createElement' ? createElement : Reflect.get(target, name);
    return typeof value === 'function' ? value.bind(target) : value;
  },
});
