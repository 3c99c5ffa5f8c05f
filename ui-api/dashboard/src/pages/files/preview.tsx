/** Shows a file that is no picture, or says that it cannot be shown. */
import { useMediaQuery } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import { type PointerEvent, type SyntheticEvent, useState } from 'react';
import { type FileEntry, type FilePlace, loadTextStart, nameOf, TEXT_PREVIEW_BYTES } from '../../api/files';
import { decodeText } from '../../lib/decode-text';
import { t } from '../../texts/texts';
import { Empty, Loading } from '../../ui/states';
import { FileFailure } from './problems';

const texts = t.files;

/** A player uses the arrow keys itself, and a mouse that drags over it or over a text means no swipe. */
const keepFromViewer = (event: SyntheticEvent) => event.stopPropagation();
const onPointerDown = (event: PointerEvent) => event.pointerType === 'mouse' && keepFromViewer(event);

export function Preview({ url, entry, place }: { url: string; entry: FileEntry; place: FilePlace }) {
  const [hasFailed, setFailed] = useState(false);
  const isPhone = useMediaQuery('(max-width: 767px), (pointer: coarse)', false, { getInitialValueInEffect: false });
  const name = nameOf(entry.path);
  const media = { src: url, onError: () => setFailed(true), onKeyDown: keepFromViewer, onPointerDown };
  switch (hasFailed ? undefined : entry.preview) {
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
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
    <div className="file-text" tabIndex={0} onPointerDown={onPointerDown}>
      {entry.bytes > TEXT_PREVIEW_BYTES && <p className="small soft">{texts.onlyStart}</p>}
      <pre className="code">{data}</pre>
    </div>
  );
}
