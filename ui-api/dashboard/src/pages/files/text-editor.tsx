/** Edits one text file of an app. The server keeps its line ends and its encoding. */
import { useMutation, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { RequestError } from '../../api/errors';
import { type FileText, loadText, saveText, type TextPlace } from '../../api/files';
import type { App } from '../../api/resources';
import { UnsavedGuard } from '../../components/editor/unsaved-guard';
import { useAction, useConnectionReason } from '../../components/use-action';
import { restartApp } from '../../kinds/app/actions';
import { appName } from '../../kinds/app/status';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { TextArea } from '../../ui/field';
import { Failure, Loading } from '../../ui/states';

const texts = t.files.editor;

interface EditorProps {
  app: App;
  place: TextPlace;
  title: string;
}

export default function TextEditor(props: EditorProps) {
  const { data, error, refetch } = useQuery({
    queryKey: ['app-text', props.place],
    queryFn: () => loadText(props.place),
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
    retry: false,
  });
  if (data) return <Draft {...props} opened={data} />;
  if (error) return <Failure title={t.shell.loadFailed(props.title)} error={error} onRetry={() => void refetch()} />;
  return <Loading lines={8} />;
}

function Draft({ app, place, title, opened }: EditorProps & { opened: FileText }) {
  // Only the person moves this on, or a save would overwrite a change that they never saw.
  const [base, setBase] = useState(opened);
  const [text, setText] = useState(opened.text);
  const offline = useConnectionReason();
  const save = useMutation({
    mutationFn: (typed: string) => saveText(place, { text: typed, version: base.version }),
    onSuccess: (saved) => setBase(saved),
  });
  const reload = useAction(async () => {
    const present = await loadText(place);
    setBase(present);
    setText(present.text);
    save.reset();
  });
  const isChanged = text !== base.text;
  const isOutdated = save.error instanceof RequestError && save.error.reason === 'FileChanged';
  const { former } = base;
  return (
    <>
      <TextArea
        label={title}
        hint={place.value ? texts.mountedHint : texts.hint}
        rows={22}
        wrap="off"
        spellCheck={false}
        autoCapitalize="off"
        autoCorrect="off"
        value={text}
        onChange={({ target }) => setText(target.value)}
      />
      {save.error && <Failure title={texts.failed} error={save.error} />}
      {reload.error && <Failure title={t.shell.loadFailed(title)} error={reload.error} />}
      <div className="acts">
        <Button
          look={isChanged ? 'main' : undefined}
          unavailable={offline || (save.isPending && t.files.working) || (!isChanged && texts.unchanged)}
          onClick={() => save.mutate(text)}
        >
          {texts.save}
        </Button>
        {isOutdated && <Button onClick={() => reload.run()}>{texts.reload}</Button>}
        {typeof former === 'string' && (
          <Button look="plain" unavailable={isChanged && texts.saveFirst} onClick={() => setText(former)}>
            {texts.former}
          </Button>
        )}
        {isChanged && !isOutdated && (
          <Button look="plain" onClick={() => setText(base.text)}>
            {texts.discard}
          </Button>
        )}
      </div>
      {save.isSuccess && !isChanged && <Saved key={base.version} app={app} isMounted={Boolean(place.value)} />}
      {isChanged && <UnsavedGuard words={texts.unsaved} />}
    </>
  );
}

/** A service is replaced when a file of its Secret changes, so only the others need a restart. */
function Saved({ app, isMounted }: { app: App; isMounted: boolean }) {
  const restart = useAction(() => restartApp(app));
  const isStopped = app.spec.state === 'Stopped';
  const needsRestart = !isStopped && !isMounted && !restart.isAsked;
  return (
    <>
      <div className="acts">
        <p role="status">
          {texts.saved} {isStopped ? texts.atStart : needsRestart ? texts.needsRestart : texts.restarts}
        </p>
        {needsRestart && (
          <Button look="main" unavailable={restart.unavailable} onClick={() => restart.run()}>
            {t.app.restart.action(appName(app))}
          </Button>
        )}
      </div>
      {restart.error && <Failure title={t.app.menu.failed} error={restart.error} />}
    </>
  );
}
