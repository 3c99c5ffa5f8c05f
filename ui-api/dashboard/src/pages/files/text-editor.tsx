/** Edits one text file of an app. The server keeps its line ends and its encoding. */

import { useDebouncedValue } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import { useMemo, useState } from 'react';
import { RequestError } from '../../api/errors';
import { type FileText, loadText, saveText, type TextPlace } from '../../api/files';
import type { App } from '../../api/resources';
import type { TextProblem } from '../../components/editor/manifest';
import { findSyntaxError, formatOf } from '../../components/editor/syntax';
import { UnsavedGuard } from '../../components/editor/unsaved-guard';
import YamlEditor from '../../components/editor/yaml-editor';
import { useAction, useConnectionReason } from '../../components/use-action';
import { useRequest } from '../../components/use-request';
import { canRestart, restartApp } from '../../kinds/app/actions';
import { appName } from '../../kinds/app/status';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure, Loading } from '../../ui/states';
import { SyntaxWarning } from './syntax-warning';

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
  // Only the user moves this on, or a save would overwrite a change that they never saw.
  const [base, setBase] = useState(opened);
  const [text, setText] = useState(opened.text);
  const format = formatOf(title);
  const [settled] = useDebouncedValue(text, 400);
  const problems = useMemo(() => [(settled && findSyntaxError(settled, format)) || []].flat(), [settled, format]);
  const [warning, setWarning] = useState<TextProblem>();
  const offline = useConnectionReason();
  const save = useRequest({
    mutationFn: (typed: string) => saveText(place, { text: typed, version: base.version }),
    onSuccess: (saved) => setBase(saved),
  });
  const reload = useAction(async () => {
    const present = await loadText(place);
    setBase(present);
    setText(present.text);
    save.reset();
  });
  function checkAndSave(): void {
    const problem = findSyntaxError(text, format);
    if (problem) setWarning(problem);
    else save.mutate(text);
  }
  const isChanged = text !== base.text;
  const isOutdated = save.error instanceof RequestError && save.error.reason === 'FileChanged';
  const { former } = base;
  return (
    <>
      <h2 className="file-words">{title}</h2>
      <p className="small soft">{place.value ? texts.mountedHint : texts.hint}</p>
      <div>
        <YamlEditor
          label={title}
          value={text}
          onChange={setText}
          original={base.text}
          problems={problems}
          isPlain={!format}
        />
      </div>
      {warning && format && (
        <SyntaxWarning
          {...{ text, format }}
          problem={warning}
          onSave={() => save.mutate(text)}
          onClose={() => setWarning(undefined)}
        />
      )}
      {save.error && <Failure title={texts.failed} error={save.error} />}
      {reload.error && <Failure title={t.shell.loadFailed(title)} error={reload.error} />}
      <div className="acts">
        <Button
          look={isChanged ? 'main' : undefined}
          unavailable={offline || (save.isPending && t.files.working) || (!isChanged && texts.unchanged)}
          onClick={checkAndSave}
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
  const isDeferred = !canRestart(app);
  const needsRestart = !isDeferred && !isMounted && !restart.isAsked;
  return (
    <>
      <div className="acts">
        <p role="status">
          {texts.saved} {isDeferred ? texts.atStart : needsRestart ? texts.needsRestart : texts.restarts}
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
