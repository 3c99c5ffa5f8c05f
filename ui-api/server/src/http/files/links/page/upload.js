/** Sends the visitor's files one after the other. The page lists only what this visitor has chosen. */
import { actions, button, element, introduce, show, sizeOf } from './parts.js';
import { send } from './send.js';
import { t } from './texts.js';

/** @typedef {import('./parts.js').Visit} Visit */

/** @type {(visit: Visit) => void} */
export function showUpload(visit) {
  const [list, summary] = [element('ul', { className: 'uploads' }), element('p', { role: 'status' })];
  let [queue, chosen, arrived, waiting] = [Promise.resolve(), 0, 0, 0];

  function enqueue(/** @type {File} */ file, /** @type {HTMLElement} */ row) {
    const [name, bar] = [element('span', {}, file.name), element('progress', { max: file.size || 1, value: 0 })];
    bar.ariaLabel = file.name;
    const note = element('small');
    row.replaceChildren(name, bar, note);
    waiting++;
    summary.textContent = `${t.sentCount(arrived, chosen)} ${t.keepOpen}`;
    queue = queue.then(async () => {
      const reason = await send(visit, file, (bytes, isInterrupted) => {
        bar.value = bytes;
        note.textContent = isInterrupted ? t.reconnecting : '';
      });
      note.remove();
      waiting--;
      if (reason) {
        const problem = t.uploadProblems[reason] ?? t.refusals[reason]?.join('. ') ?? t.uploadProblems.Other;
        const retry = button(t.tryAgain, () => enqueue(file, row));
        bar.replaceWith(element('span', { className: 'problem' }, problem), actions(retry));
      } else {
        arrived++;
        bar.replaceWith(element('small', {}, `✓ ${t.arrived}`));
      }
      summary.textContent = `${t.sentCount(arrived, chosen)} ${waiting > 0 ? t.keepOpen : ''}`.trim();
    });
  }

  function add(/** @type {FileList | File[]} */ files) {
    chosen += files.length;
    for (const file of [...files]) enqueue(file, list.appendChild(element('li')));
  }

  const input = element('input', { type: 'file', multiple: true, hidden: true });
  input.onchange = () => {
    add(input.files);
    input.value = '';
  };
  addEventListener('dragover', (event) => event.preventDefault());
  addEventListener('drop', (event) => {
    event.preventDefault();
    const items = [...event.dataTransfer.items].filter(({ kind }) => kind === 'file');
    for (const item of items) {
      const entry = item.webkitGetAsEntry();
      if (entry?.isDirectory) {
        const problem = element('span', { className: 'problem', role: 'alert' }, t.noFolders);
        list.append(element('li', {}, element('span', {}, entry.name), problem));
      } else add([item.getAsFile()]);
    }
  });
  addEventListener('beforeunload', (event) => waiting > 0 && event.preventDefault());
  const choose = button(t.choose, () => input.click(), 'main');
  show(
    visit.title,
    introduce(visit, t.asks(visit.sender, sizeOf(visit.maxBytes))),
    actions(choose),
    input,
    summary,
    list,
  );
}
