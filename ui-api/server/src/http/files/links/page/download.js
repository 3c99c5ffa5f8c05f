/** Shows one file, or a folder as a wall of tiles. The browser's history has the open folder and the open picture. */
import { actions, button, element, introduce, request, show, showRefusal, sizeOf, urlOf } from './parts.js';
import { t } from './texts.js';

/** @typedef {import('./parts.js').Entry} Entry */
/** @typedef {import('./parts.js').Visit} Visit */

/** Thumbnails that load at once, which keeps a page within the limits of its link. */
const PARALLEL = 4;
const RETRY_MILLISECONDS = 2000;
const SWIPE_PIXELS = 60;

/** @type {(path: string) => string} */
const nameOf = (path) => path.split('/').pop();
/** @type {(entry: Entry) => boolean} */
const isShown = ({ preview }) => ['Picture', 'Video', 'Sound'].includes(preview);
/** @type {(visit: Visit, entry: Entry) => string} */
const downloadUrl = (visit, { path }) => urlOf(visit, 'content', { path, download: true });
/** @type {(label: string, href: string) => HTMLElement} */
const mainLink = (label, href) => element('a', { className: 'button main', href }, label);

/** @type {(visit: Visit) => void} */
export function showDownload(visit) {
  const { file, title, sender } = visit;
  if (file) {
    const download = mainLink(`${t.download} (${sizeOf(file.bytes)})`, downloadUrl(visit, file));
    show(title, introduce(visit, t.sent(sender)), actions(download), isShown(file) && media(visit, file));
    return;
  }
  let shown = history.state?.path ?? '';
  const openFolder = (/** @type {string} */ path) => {
    history.pushState({ path }, '');
    follow();
  };
  function follow() {
    document.querySelector('dialog')?.remove();
    const path = history.state?.path ?? '';
    if (path !== shown) showFolder(visit, path, openFolder);
    shown = path;
  }
  addEventListener('popstate', follow);
  showFolder(visit, shown, openFolder);
}

/** @type {(visit: Visit, entry: Entry) => HTMLElement} */
function media(visit, { path, version, preview, hasThumbnail }) {
  const [className, src] = ['media', urlOf(visit, 'content', { path })];
  if (preview === 'Video') return video(src, hasThumbnail && urlOf(visit, 'thumbnail', { path, version }));
  if (preview !== 'Picture') return element('audio', { className, src, controls: true });
  // Few browsers show these formats, so the server's much smaller JPEG preview is tried first.
  const isConverted = /\.(heic|heif|avif|tiff?)$/i.test(path);
  const sources = isConverted ? [urlOf(visit, 'preview', { path, version }), src] : [src];
  const image = element('img', { className, src: sources.shift(), alt: nameOf(path) });
  image.onerror = () => {
    if (sources.length > 0) image.src = sources.shift();
    else image.replaceWith(element('p', {}, t.noPreview));
  };
  return image;
}

/**
 * A video player. An explanation replaces it if the browser can't play the file.
 * @type {(src: string, poster: string | false) => HTMLElement}
 */
function video(src, poster) {
  const player = element('video', { className: 'media', src, controls: true, playsInline: true, preload: 'metadata' });
  if (poster) player.poster = poster;
  const explain = () => {
    const thumbnail = poster && element('img', { className: 'media', src: poster, alt: '' });
    player.replaceWith(element('div', { className: 'unplayable' }, thumbnail, element('p', { role: 'status' }, t.cannotPlay)));
  };
  player.onerror = explain;
  // A browser without the video codec, such as HEVC, reports no error and plays only the sound.
  player.onloadedmetadata = () => {
    if (player.videoWidth === 0) explain();
  };
  return player;
}

/** @type {(visit: Visit, path: string, openFolder: (path: string) => void) => void} */
function showFolder(visit, path, openFolder) {
  /** @type {Entry[]} */
  const entries = [];
  /** @type {{ after?: string }} */
  const position = {};
  const wall = element('ul', { className: 'wall' });
  const more = button(t.more, () => void load());
  const all = mainLink(t.downloadAll, urlOf(visit, 'archive', { path }));
  const up = path !== '' && button(t.up, () => openFolder(path.split('/').slice(0, -1).join('/')));
  show(nameOf(path) || visit.title, introduce(visit, t.sent(visit.sender)), actions(all, up), wall, actions(more));

  async function load() {
    more.hidden = true;
    try {
      const { items, total, next } = await request(urlOf(visit, 'entries', { path, ...position }));
      position.after = next;
      entries.push(...items);
      const tiles = items.map((/** @type {Entry} */ entry) => tile(visit, entry, entries, openFolder));
      wall.append(...tiles.map((/** @type {HTMLElement} */ each) => element('li', {}, each)));
      all.hidden = total === 0;
      if (total === 0) wall.replaceWith(element('p', {}, t.empty));
      more.hidden = !next;
      const waiting = tiles.map((each, index) => [each, items[index]]).filter(([, entry]) => entry.hasThumbnail);
      for (let count = 0; count < PARALLEL; count++) void loadThumbnails(visit, waiting);
    } catch ({ reason }) {
      if (wall.isConnected) showRefusal(reason);
    }
  }
  void load();
}

/** @type {(visit: Visit, entry: Entry, entries: Entry[], openFolder: (path: string) => void) => HTMLElement} */
function tile(visit, entry, entries, openFolder) {
  const detail = element('small', {}, entry.isFolder ? t.folder : sizeOf(entry.bytes));
  const [className, words] = ['tile', [element('span', {}, nameOf(entry.path)), detail]];
  if (!entry.isFolder && !isShown(entry)) return element('a', { className, href: downloadUrl(visit, entry) }, ...words);
  const onclick = () => (entry.isFolder ? openFolder(entry.path) : view(visit, entries.filter(isShown), entry));
  return element('button', { type: 'button', className, onclick }, ...words);
}

/** Takes tiles from the list until it is empty. @type {(visit: Visit, waiting: [HTMLElement, Entry][]) => Promise<void>} */
async function loadThumbnails(visit, waiting) {
  while (waiting[0]?.[0].isConnected) {
    const [target, { path, version, preview }] = waiting.shift();
    const src = urlOf(visit, 'thumbnail', { path, version });
    let response = await fetch(src).catch(() => undefined);
    while (response?.status === 429 && target.isConnected) {
      await new Promise((resolve) => setTimeout(resolve, RETRY_MILLISECONDS));
      response = await fetch(src).catch(() => undefined);
    }
    if (response?.status === 410) return showRefusal((await response.json()).reason);
    const picture = response?.ok && (await response.blob().catch(() => undefined));
    if (!picture) continue;
    const image = element('img', { src: URL.createObjectURL(picture), alt: '' });
    image.onload = () => URL.revokeObjectURL(image.src);
    target.append(image);
    if (preview === 'Video') target.append(element('span', { className: 'play', ariaHidden: 'true' }, '▶'));
  }
}

/** @type {(visit: Visit, entries: Entry[], first: Entry) => void} */
function view(visit, entries, first) {
  const dialog = element('dialog', { onclose: () => history.back() });
  let [index, touchedAt] = [entries.indexOf(first), Number.NaN];
  const [name, download] = [element('span'), mainLink(t.download, '')];
  const [previous, next] = [button('←', () => move(-1)), button('→', () => move(1))];
  [previous.ariaLabel, next.ariaLabel] = [t.previous, t.next];
  const close = button(t.close, () => dialog.close());
  dialog.append(name, element('div'), actions(previous, next, download, close));
  function move(/** @type {number} */ by) {
    const entry = entries[index + by];
    if (!entry) return;
    index += by;
    name.textContent = dialog.ariaLabel = nameOf(entry.path);
    download.href = downloadUrl(visit, entry);
    dialog.children[1].replaceWith(media(visit, entry));
  }
  dialog.onkeydown = ({ key }) => move({ ArrowLeft: -1, ArrowRight: 1 }[key] ?? Number.NaN);
  dialog.addEventListener('touchstart', ({ touches, target }) => {
    // Two fingers zoom, one moves a zoomed picture, and a player has its own slider.
    const isSwipe = touches.length === 1 && visualViewport.scale <= 1 && !(target instanceof HTMLMediaElement);
    touchedAt = isSwipe ? touches[0].clientX : Number.NaN;
  });
  dialog.addEventListener('touchend', ({ changedTouches }) => {
    const distance = touchedAt - changedTouches[0].clientX;
    if (Math.abs(distance) > SWIPE_PIXELS) move(Math.sign(distance));
  });
  move(0);
  // So that a phone's Back closes the picture, and not the page.
  history.pushState(history.state, '');
  document.body.append(dialog);
  dialog.showModal();
}
