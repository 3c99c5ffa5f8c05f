const LABELS = 'main :is(h2, h3, label, legend, dt, summary)';
const POLL_MILLISECONDS = 100;
const MAX_POLLS = 30;

/**
 * Scrolls to the heading or field with this label once the page has loaded it, and again if sections that load later
 * move it. Some labels only appear in a dialog.
 */
export function revealLabel(label: string): void {
  // A search result can add examples in parentheses to the label.
  const texts = [label, label.replace(/ \(.*\)$/, '')];
  const path = location.pathname;
  const input = new AbortController();
  for (const type of ['pointerdown', 'wheel'])
    addEventListener(type, () => input.abort(), { passive: true, signal: input.signal });
  let [polls, height] = [MAX_POLLS, 0];
  const timer = setInterval(() => {
    if (polls-- === 0 || location.pathname !== path) input.abort();
    if (input.signal.aborted) return clearInterval(timer);
    const element = [...document.querySelectorAll(LABELS)].find(({ textContent }) =>
      texts.includes(textContent?.trim() ?? ''),
    );
    if (!element || height === document.body.scrollHeight) return;
    element.closest('details')?.setAttribute('open', '');
    element.scrollIntoView({ block: 'center' });
    if (height === 0 && element instanceof HTMLLabelElement) element.control?.focus({ preventScroll: true });
    height = document.body.scrollHeight;
  }, POLL_MILLISECONDS);
}
