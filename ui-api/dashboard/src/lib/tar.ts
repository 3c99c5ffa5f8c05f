/** Reads the plain files of a tar archive, as Hearth writes it. The contents are views of the archive, not copies. */
const BLOCK = 512;
/** The content of such an entry is the name of the next one. */
const LONG_NAME = 'L';

const decoder = new TextDecoder();
const textOf = (bytes: Uint8Array) => decoder.decode(bytes).split('\0', 1)[0] ?? '';

/** Stops at the end, or at the first entry that is invalid or incomplete. */
export function readTar(archive: Uint8Array): Map<string, Uint8Array> {
  const files = new Map<string, Uint8Array>();
  let longName: string | undefined;
  for (let start = BLOCK; start <= archive.length;) {
    const header = archive.subarray(start - BLOCK, start);
    const size = Number.parseInt(textOf(header.subarray(124, 136)), 8);
    if (!(size >= 0 && start + size <= archive.length)) break;
    const content = archive.subarray(start, start + size);
    const isName = textOf(header.subarray(156, 157)) === LONG_NAME;
    if (!isName) files.set(longName ?? textOf(header.subarray(0, 100)), content);
    longName = isName ? textOf(content) : undefined;
    start += BLOCK + Math.ceil(size / BLOCK) * BLOCK;
  }
  return files;
}
