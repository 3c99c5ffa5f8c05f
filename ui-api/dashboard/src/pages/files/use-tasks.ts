/** Changes to files: the question that is open, the work under way, and its outcome. */
import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { isStatus } from '../../api/errors';
import {
  deleteFile,
  type FileChange,
  type FilePlace,
  type IfExists,
  isFolderAt,
  joinPath,
  LISTINGS,
  nameOf,
  restoreFile,
  transferFile,
  useNameChoices,
} from '../../api/files';
import { isBinFull, isNameTaken } from '../../api/files/send-file';
import { useConnectionReason } from '../../components/use-action';
import { t } from '../../texts/texts';

const texts = t.files;

/** Restoring a folder can also restore its `Copy #1 of …`, which a later request would then fail to find. */
function versionsFirst(paths: string[]): string[] {
  const isVersion = (path: string) => nameOf(path).startsWith('Copy #');
  return [...paths.filter(isVersion), ...paths.filter((path) => !isVersion(path))];
}

/** For `erase`, the empty path is the whole trash. */
export interface Question {
  kind: 'newFolder' | 'newFile' | 'rename' | 'move' | 'copy' | 'erase' | 'replace' | 'link' | 'versions';
  paths: string[];
  /** Whether the first of them is a folder. */
  isFolder?: boolean;
  /** Whether `erase` is asked because the disk is too full for the recycle bin to keep them. */
  isBinFull?: boolean;
  /** Carries out a confirmed `replace`. */
  confirm?: () => void;
}

interface TransferOptions {
  /** The Share that has the paths, if it is not the open one. */
  from?: string;
  ifExists?: IfExists;
  permanently?: boolean;
}

interface Result {
  changes: FileChange[];
  failures: { path: string; error: unknown }[];
}

export interface Outcome extends Result {
  message: string;
  isMove: boolean;
  offers: { label: string; run: () => void }[];
}

const failedPaths = ({ failures }: Result, matches: (error: unknown) => boolean) =>
  failures.filter(({ error }) => matches(error)).map(({ path }) => path);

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
    followUp?: (result: Result) => Question | undefined,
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
      isMove: message === texts.done.move || message === texts.done.moveBack,
      offers: offers(result),
    });
    const next = followUp?.(result);
    if (next) ask(next);
    return result.failures.length === 0 && result.changes.every(({ skipped }) => !skipped);
  }

  const restore = (paths: string[]) =>
    runEach(versionsFirst(paths), (path) => restoreFile(place.share, path), texts.done.restore);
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
      ({ changes }) => {
        const inTrash = changes.flatMap(({ path }) => path ?? []);
        return inTrash.length ? [{ label: texts.undo, run: () => void restore(inTrash) }] : [];
      },
      (result) => {
        const withoutRoom = failedPaths(result, (error) => isStatus(error, 507));
        return withoutRoom.length ? { kind: 'erase', paths: withoutRoom, isBinFull: true } : undefined;
      },
    );
  /** `origins` has the former path in `toShare` of each entry, by its present one. */
  const moveBack = (share: string, toShare: string, origins: Map<string, string>) =>
    runEach(
      [...origins.keys()],
      (path) => transferFile(share, 'move', { path, to: origins.get(path) ?? path, toShare, ifExists: 'Refuse' }),
      texts.done.moveBack,
    );
  function transfer(
    verb: 'move' | 'copy',
    paths: string[],
    goal: FilePlace,
    options: TransferOptions = {},
  ): Promise<boolean> {
    const { from = place.share, ifExists = 'Refuse', permanently = false } = options;
    // Moving back would bring no replaced file back.
    const canUndo = verb === 'move' && ifExists !== 'Replace';
    const origins = new Map<string, string>();
    const irreplaceable = new Set<string>();
    const change = async (path: string) => {
      const to = joinPath(goal.path, nameOf(path));
      const isDuplicate = verb === 'copy' && goal.share === from && to === path;
      const body = { path, to, toShare: goal.share, ifExists: isDuplicate ? 'KeepBoth' : ifExists } as const;
      const done = await transferFile(from, verb, { ...body, permanently }).catch(async (error) => {
        if (isNameTaken(error) && ((await isFolderAt(from, path)) || (await isFolderAt(goal.share, to))))
          irreplaceable.add(path);
        throw error;
      });
      const hasMoved = done.path !== path || goal.share !== from;
      if (canUndo && done.path && hasMoved && !done.skipped) origins.set(done.path, path);
      return done;
    };
    const offers = (result: Result) => {
      const taken = failedPaths(result, (error) => isNameTaken(error) || isBinFull(error));
      const choices = choicesIn(goal.share).filter(
        (choice) => choice !== ifExists && taken.some((path) => choice === 'KeepBoth' || !irreplaceable.has(path)),
      );
      return [
        ...(origins.size > 0 ? [{ label: texts.undo, run: () => void moveBack(goal.share, from, origins) }] : []),
        ...choices.map((choice) => ({
          label: texts.choices[choice],
          run: () => void transfer(verb, taken, goal, { from, ifExists: choice }),
        })),
      ];
    };
    return runEach(paths, change, texts.done[verb], offers, (result) => {
      const unkept = failedPaths(result, isBinFull);
      const confirm = () => void transfer(verb, unkept, goal, { from, ifExists, permanently: true });
      return unkept.length ? { kind: 'replace', paths: unkept, confirm } : undefined;
    });
  }
  const unavailable = offline || (progress !== undefined && texts.working);
  const dismiss = () => setOutcome(undefined);
  return { question, ask, progress, outcome, dismiss, unavailable, refresh, restore, erase, trash, transfer };
}
