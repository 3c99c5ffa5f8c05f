/** Shows one file, and leads to its neighbours. */
import { useMediaQuery, useWindowEvent } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { type FileEntry, type FilePlace, loadTextStart, nameOf, TEXT_PREVIEW_BYTES } from '../../api/files';
import { decodeText } from '../../lib/decode-text';
import { bytes, fullDate } from '../../lib/format';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Sheet } from '../../ui/sheet';
import { Empty, Loading } from '../../ui/states';
import { contentUrl } from './links';
import { FileFailure } from './problems';
import type { OpenFolder } from './use-folders';

const texts = t.files;

interface PreviewProps {
  folder: OpenFolder;
  place: FilePlace;
  entries: FileEntry[];
  path: string;
  onShow: (path?: string) => void;
  loadMore?: () => void;
}

export function Preview({ folder, place, entries, path, onShow, loadMore }: PreviewProps) {
  const files = entries.filter(({ isFolder }) => !isFolder);
  const index = files.findIndex((file) => file.path === path);
  const [previous, entry, next] = [files[index - 1], files[index], files[index + 1]];
  const show = (other?: FileEntry) => {
    if (other) onShow(other.path);
    if (index + 3 >= files.length) loadMore?.();
  };
  useWindowEvent('keydown', ({ key, target }) => {
    if (target instanceof HTMLMediaElement) return;
    if (key === 'ArrowLeft' || key === 'ArrowRight') show(key === 'ArrowLeft' ? previous : next);
  });
  if (!entry) return null;
  const url = contentUrl(folder, place, path);
  // Many settings files have no ending, so the server decides what is text.
  const canEdit = folder.isOfApp && (entry.preview ?? 'Text') === 'Text';
  const foot = (
    <>
      <div className="acts">
        <Button look="plain" unavailable={!previous && texts.noOtherFile} onClick={() => show(previous)}>
          {texts.previous}
        </Button>
        <Button look="plain" unavailable={!next && !loadMore && texts.noOtherFile} onClick={() => show(next)}>
          {texts.next}
        </Button>
      </div>
      <div className="acts">
        <a
          className={canEdit ? 'btn' : 'btn main'}
          href={contentUrl(folder, place, path, true)}
          download={nameOf(path)}
        >
          {texts.download}
        </a>
        {canEdit && (
          <a className="btn main" href={paths.text({ share: place.share, path })}>
            {texts.editor.edit}
          </a>
        )}
      </div>
    </>
  );
  const subtitle = `${bytes(entry.bytes)} · ${fullDate(new Date(entry.modified * 1000), false)}`;
  return (
    <Sheet
      isOpen
      isWide
      onClose={() => onShow()}
      title={<span className="file-words">{nameOf(path)}</span>}
      {...{ subtitle, foot }}
    >
      <div className="file-preview">
        <Content key={url} {...{ url, entry }} place={{ ...place, path }} />
      </div>
    </Sheet>
  );
}

function Content({ url, entry, place }: { url: string; entry: FileEntry; place: FilePlace }) {
  const [hasFailed, setFailed] = useState(false);
  const isPhone = useMediaQuery('(max-width: 767px), (pointer: coarse)', false, { getInitialValueInEffect: false });
  const name = nameOf(entry.path);
  const media = { src: url, onError: () => setFailed(true) };
  switch (hasFailed ? undefined : entry.preview) {
    case 'Picture':
      return <img {...media} alt={name} />;
    case 'Video':
      return <video {...media} aria-label={name} controls autoPlay playsInline />;
    case 'Sound':
      return <audio {...media} aria-label={name} controls autoPlay />;
    case 'Pdf':
      // The browsers of phones show at most the first page in a frame.
      return isPhone ? (
        <a className="btn" href={url} target="_blank" rel="noreferrer">
          {texts.openPdf}
        </a>
      ) : (
        <iframe src={url} title={name} />
      );
    case 'Text':
      return <TextStart entry={entry} place={place} />;
    default:
      return <Empty title={texts.noPreview}>{texts.noPreviewHint}</Empty>;
  }
}

function TextStart({ entry, place }: { entry: FileEntry; place: FilePlace }) {
  const { data, error } = useQuery({
    queryKey: ['file-text', place, entry.version],
    // An empty file has no range to ask for.
    queryFn: async () => (entry.bytes === 0 ? '' : decodeText(await loadTextStart(place))),
    gcTime: 0,
  });
  if (error) return <FileFailure title={t.shell.loadFailed(nameOf(entry.path))} error={error} />;
  if (data === undefined) return <Loading />;
  return (
    <>
      {entry.bytes > TEXT_PREVIEW_BYTES && <p className="small soft">{texts.onlyStart}</p>}
      <pre className="code">{data}</pre>
    </>
  );
}
