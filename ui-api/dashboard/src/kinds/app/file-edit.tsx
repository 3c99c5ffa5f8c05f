/** The diff of a file's latest edit, and the dialog that reverts it. */
import { useQuery } from '@tanstack/react-query';
import { call } from '../../api/client';
import { appShare, type FileText, loadText, saveText, type TextPlace } from '../../api/files';
import type { App } from '../../api/resources';
import { useAction } from '../../components/use-action';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { LineDiff } from '../../ui/line-diff';
import { Sheet } from '../../ui/sheet';
import { Failure, Loading } from '../../ui/states';
import { canRestart, restartApp } from './actions';

const texts = t.remedies.fileEdit;

interface FileEditProps {
  app: App;
  file: string;
}

type Versions = FileText & { place: TextPlace };

/** The history names a mounted file by its path in the container, and the API by the value that holds it. */
async function loadVersions(share: string, file: string): Promise<Versions> {
  const mounts = file.startsWith('/') && (await call('GET /hearth/v1/files/{share}/mounts', { path: { share } }));
  const value = mounts ? mounts.files.find(({ target }) => target === file)?.source : undefined;
  const place = value ? { share, value } : { share, path: file };
  return { ...(await loadText(place)), place };
}

/** Never cached, because the app may rewrite the file at any time. */
function useVersions({ app, file }: FileEditProps, purpose: 'diff' | 'revert') {
  const share = appShare(app.metadata);
  const { data, error, refetch } = useQuery({
    queryKey: ['file-versions', purpose, share, file],
    queryFn: () => loadVersions(share, file),
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
    retry: false,
  });
  const failure = error && (
    <Failure title={t.shell.loadFailed(texts.what)} error={error} onRetry={() => void refetch()} />
  );
  return { data, refetch, placeholder: failure || (!data && <Loading lines={3} />) };
}

const findObstacle = ({ former, text }: Versions) =>
  typeof former === 'string' ? former === text && texts.same : texts.noPrevious;

export function FileEditDiff(props: FileEditProps) {
  const { data, placeholder } = useVersions(props, 'diff');
  if (!data) return placeholder;
  const obstacle = findObstacle(data);
  return (
    <>
      <p className="small soft">{obstacle || texts.compared}</p>
      {!obstacle && <LineDiff before={data.former ?? ''} after={data.text} />}
      <p className="small">
        <a href={paths.text(data.place)}>{texts.open}</a>
      </p>
    </>
  );
}

export function RevertFileDialog({ onClose, ...props }: FileEditProps & { onClose: () => void }) {
  const { app, file } = props;
  const { data, placeholder, refetch } = useVersions(props, 'revert');
  const revert = useAction(async (shouldRestart: boolean) => {
    if (typeof data?.former !== 'string') return;
    await saveText(data.place, { text: data.former, version: data.version });
    if (shouldRestart) await restartApp(app);
  }, onClose);
  // A service restarts automatically when one of its mounted files changes.
  const needsRestart = canRestart(app) && !data?.place.value;
  const obstacle = data && findObstacle(data);
  const unavailable = revert.unavailable || obstacle || (revert.isAsked && t.shell.asked(texts.revert));
  const reload = () => {
    revert.reset();
    void refetch();
  };
  return (
    <Sheet isOpen onClose={onClose} title={texts.title(file)} subtitle={obstacle || texts.text}>
      {placeholder}
      {revert.error && <Failure title={texts.failed} error={revert.error} onRetry={reload} />}
      {data && !obstacle && <LineDiff before={data.text} after={data.former ?? ''} />}
      {data && (
        <div className="acts">
          <Button look="main" unavailable={unavailable} onClick={() => revert.run(needsRestart)}>
            {needsRestart ? texts.andRestart : texts.revert}
          </Button>
          {needsRestart && (
            <Button unavailable={unavailable} onClick={() => revert.run(false)}>
              {texts.revert}
            </Button>
          )}
          <Button look="plain" onClick={onClose}>
            {t.shell.keepIt}
          </Button>
        </div>
      )}
    </Sheet>
  );
}
