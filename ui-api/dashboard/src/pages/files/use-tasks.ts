/** Changes to files: the question that is open, the work under way, and its outcome. */
import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { isStatus } from '../../api/errors';
import {
  deleteFile,
  type FileChange,
  type FilePlace,
  type IfExists,
  joinPath,
  LISTINGS,
  nameOf,
  restoreFile,
  transferFile,
  useNameChoices,
} from '../../api/files';
import { isNameTaken } from '../../api/files/send-file';
import { useConnectionReason } from '../../components/use-action';
import { t } from '../../texts/texts';

const texts = t.files;

/** For `erase`, the empty path is the whole trash. */
export interface Question {
  kind: 'newFolder' | 'rename' | 'move' | 'copy' | 'erase' | 'link' | 'versions';
  paths: string[];
  /** Whether the first of them is a folder. */
  isFolder?: boolean;
}

interface TransferOptions {
  /** The Share that has the paths, if it is not the open one. */
  from?: string;
  ifExists?: IfExists;
}

interface Result {
  changes: FileChange[];
  failures: { path: string; error: unknown }[];
}

export interface Outcome extends Result {
  message: string;
  offers: { label: string; run: () => void }[];
}

export type Tasks = ReturnType<typeof useTasks>;

export function useTasks(place: FilePlace, onChanged: () => void) {
  const queries = useQueryClient();
  const offline = useConnectionReason();
  const choicesIn = useNameChoices();
  const [question, ask] = useState<Question>();
  const [progress, setProgress] = useState<string>();
  const [outcome, setOutcome] = useState<Outcome>();
  const refresh = () => queries.invalidateQueries({ queryKey: LISTINGS });

  /** One failure stops no other file. Returns whether all succeeded, with nothing left out. */
  async function runEach(
    paths: string[],
    change: (path: string) => Promise<FileChange>,
    message: (count: number) => string,
    offers: (result: Result) => Outcome['offers'] = () => [],
  ): Promise<boolean> {
    const result: Result = { changes: [], failures: [] };
    ask(undefined);
    setOutcome(undefined);
    for (const [index, path] of paths.entries()) {
      setProgress(texts.progress(index + 1, paths.length));
      await change(path).then(
        (done) => result.changes.push(done),
        (error) => result.failures.push({ path, error }),
      );
    }
    await refresh();
    onChanged();
    setProgress(undefined);
    setOutcome({
      ...result,
      message: result.changes.length ? message(result.changes.length) : '',
      offers: offers(result),
    });
    return result.failures.length === 0 && result.changes.every(({ skipped }) => !skipped);
  }

  const restore = (paths: string[]) => runEach(paths, (path) => restoreFile(place.share, path), texts.done.restore);
  const erase = (paths: string[]) =>
    runEach(
      paths,
      (path) => deleteFile({ ...place, path }, true),
      paths[0] ? texts.done.erase : () => texts.trashEmptied,
    );
  const trash = (paths: string[]) =>
    runEach(
      paths,
      (path) => deleteFile({ ...place, path }, false),
      texts.done.trash,
      ({ changes, failures }) => {
        const inTrash = changes.flatMap(({ path }) => path ?? []);
        const withoutRoom = failures.filter(({ error }) => isStatus(error, 507)).map(({ path }) => path);
        return [
          ...(inTrash.length ? [{ label: texts.undo, run: () => void restore(inTrash) }] : []),
          ...(withoutRoom.length
            ? [{ label: texts.erase, run: () => ask({ kind: 'erase', paths: withoutRoom }) }]
            : []),
        ];
      },
    );
  /** `origins` has the former path of each entry, by its present one. */
  const moveBack = (share: string, origins: Map<string, string>) =>
    runEach(
      [...origins.keys()],
      (path) => transferFile(share, 'move', { path, to: origins.get(path) ?? path, ifExists: 'Refuse' }),
      texts.done.moveBack,
    );
  function transfer(
    verb: 'move' | 'copy',
    paths: string[],
    goal: FilePlace,
    options: TransferOptions = {},
  ): Promise<boolean> {
    const { from = place.share, ifExists = 'Refuse' } = options;
    // Moving back would bring no replaced file back, and would copy everything again between two Shares.
    const canUndo = verb === 'move' && goal.share === from && ifExists !== 'Replace';
    const origins = new Map<string, string>();
    const change = async (path: string) => {
      const to = joinPath(goal.path, nameOf(path));
      const isDuplicate = verb === 'copy' && goal.share === from && to === path;
      const body = { path, to, toShare: goal.share, ifExists: isDuplicate ? 'KeepBoth' : ifExists } as const;
      const done = await transferFile(from, verb, body);
      if (canUndo && done.path && done.path !== path) origins.set(done.path, path);
      return done;
    };
    return runEach(paths, change, texts.done[verb], ({ failures }) => {
      const taken = failures.filter(({ error }) => isNameTaken(error)).map(({ path }) => path);
      const choices = choicesIn(goal.share).filter((choice) => taken.length > 0 && choice !== ifExists);
      return [
        ...(origins.size > 0 ? [{ label: texts.undo, run: () => void moveBack(from, origins) }] : []),
        ...choices.map((choice) => ({
          label: texts.choices[choice],
          run: () => void transfer(verb, taken, goal, { from, ifExists: choice }),
        })),
      ];
    });
  }
  const unavailable = offline || (progress !== undefined && texts.working);
  const dismiss = () => setOutcome(undefined);
  return { question, ask, progress, outcome, dismiss, unavailable, refresh, restore, erase, trash, transfer };
}
