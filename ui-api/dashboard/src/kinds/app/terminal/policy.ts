/** xterm.js knows no content security policy, and ignores its own option for another document in some places. */

/** The style sheets that `open` creates get the page's nonce. From then on, the colours of text are set by script. */
export function withinPolicy(open: () => void): void {
  HTMLSpanElement.prototype.setAttribute = setAttribute;
  Object.assign(document, { createElement });
  try {
    open();
  } finally {
    Reflect.deleteProperty(document, 'createElement');
  }
}

function createElement(tag: string): HTMLElement {
  const element = Document.prototype.createElement.call(document, tag);
  if (tag === 'style') element.nonce = document.querySelector<HTMLElement>('meta[property="csp-nonce"]')?.nonce ?? '';
  return element;
}

function setAttribute(this: HTMLElement, name: string, value: string): void {
  if (name === 'style') this.style.cssText = value;
  else HTMLElement.prototype.setAttribute.call(this, name, value);
}
