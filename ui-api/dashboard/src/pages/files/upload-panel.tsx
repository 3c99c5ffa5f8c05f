/** The progress of the uploads, on every page. */
import { useThrottledValue } from '@mantine/hooks';
import { useQueryClient } from '@tanstack/react-query';
import { useLocation } from '@tanstack/react-router';
import { useEffect, useState } from 'react';
import { isAppShare, LISTINGS, nameOf, useNameChoices } from '../../api/files';
import {
  canChoose,
  chooseForName,
  clearUploads,
  isUnfinished,
  type NameChoice,
  retryUploads,
  type Upload,
  useUploads,
} from '../../api/files/uploads';
import { bytes } from '../../lib/format';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Tick } from '../../ui/field';
import { ProgressBar } from '../../ui/progress';
import { problemOf } from './problems';
import './files.css';

const texts = t.files.uploads;
const SHOWN_FAILURES = 50;
const sizeOf = ({ file }: Upload) => file?.size ?? 0;
const sum = (numbers: number[]) => numbers.reduce((total, number) => total + number, 0);

export default function UploadPanel() {
  const uploads = useUploads().filter(({ state }) => state !== 'skipped');
  const having = (wanted: Upload['state']) => uploads.filter(({ state }) => state === wanted);
  const [done, failed, sending, [taken]] = [having('done'), having('failed'), having('sending'), having('nameTaken')];
  const isBusy = uploads.some(isUnfinished);
  const total = sum(uploads.map(sizeOf));
  const sent = sum(uploads.map((upload) => (upload.state === 'done' ? sizeOf(upload) : upload.sentBytes)));
  const { pathname } = useLocation();
  // biome-ignore lint/correctness/useExhaustiveDependencies: a success has been seen once the user goes elsewhere
  useEffect(() => {
    if (!isBusy && failed.length === 0 && !pathname.startsWith(`${paths.files}/`)) clearUploads();
  }, [pathname]);
  useFreshListings(done.at(-1)?.id, isBusy);
  return (
    <section className="upload-panel" aria-label={texts.title}>
      <div className="files-head">
        <b role="status">{isBusy ? texts.busy : texts.finished(done.length, uploads.length)}</b>
        <Button look="plain" onClick={clearUploads}>
          {isBusy ? texts.stop : t.shell.close}
        </Button>
      </div>
      {isBusy && (
        <>
          <ProgressBar done={total ? sent / total : 0} label={texts.title} />
          <p className="small soft">{texts.progress(done.length, uploads.length, bytes(sent), bytes(total))}</p>
          <p className="small">
            {sending.some(({ isInterrupted }) => isInterrupted) ? texts.interrupted : texts.keepOpen}
          </p>
        </>
      )}
      {taken && <NameQuestion upload={taken} isAlone={uploads.filter(isUnfinished).length === 1} />}
      {failed.length > 0 && (
        <>
          <Button onClick={retryUploads}>{t.shell.tryAgain}</Button>
          <ul className="small">
            {failed.slice(0, SHOWN_FAILURES).map(({ id, path, error }) => (
              <li key={id}>
                <b className="risky">{nameOf(path)}</b> {problemOf(error)}
              </li>
            ))}
          </ul>
        </>
      )}
    </section>
  );
}

/** Shows new files every few seconds while others are on their way, and at once at the end. */
function useFreshListings(lastDone: number | undefined, isBusy: boolean): void {
  const queries = useQueryClient();
  const throttled = useThrottledValue(lastDone, 2000);
  const trigger = isBusy ? throttled : lastDone;
  // biome-ignore lint/correctness/useExhaustiveDependencies: finished uploads are what triggers it
  useEffect(() => void queries.invalidateQueries({ queryKey: LISTINGS }), [trigger, isBusy]);
}

function NameQuestion({ upload, isAlone }: { upload: Upload; isAlone: boolean }) {
  const choicesIn = useNameChoices();
  const [isForAll, setForAll] = useState(false);
  const choices: NameChoice[] =
    upload.isBinFull || isAppShare(upload.share) ? ['KeepBoth', 'ReplacePermanently'] : choicesIn(upload.share);
  return (
    <>
      <p role="alert">
        {texts.taken(nameOf(upload.path))} {upload.isBinFull && t.files.problems.RecycleBinFull}
      </p>
      {!isAlone && <Tick label={texts.forAll} checked={isForAll} onChange={setForAll} />}
      <div className="acts">
        {[...choices, 'Skip' as const]
          .filter((choice) => canChoose(upload, choice))
          .map((choice) => (
            <Button key={choice} onClick={() => chooseForName(upload, choice, isForAll)}>
              {t.files.choices[choice]}
            </Button>
          ))}
      </div>
    </>
  );
}
