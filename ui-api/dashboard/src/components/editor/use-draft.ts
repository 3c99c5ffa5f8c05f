/** What a user is changing: a text, what saving it would do, and saving it without losing what others changed. */

import { useDebouncedValue } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import { useEffect, useMemo, useState } from 'react';
import { openedBundle } from '../../api/bundle';
import { request } from '../../api/client';
import { type FieldProblem, RequestError } from '../../api/errors';
import { type Preview, preview } from '../../api/history';
import { objectPath, type Resource } from '../../api/resources';
import { useRequest } from '../use-request';
import { type Editable, editableOf, locate, parseText, type TextProblem, toText, withEdits } from './manifest';
import { type Conflict, merge, takeTheirs } from './merge';

export interface Draft {
  text: string;
  /** The text without the changes. */
  original: string;
  setText: (text: string) => void;
  discard: () => void;
  isChanged: boolean;
  problems: TextProblem[];
  /** The problems that the server found, by field. */
  causes: FieldProblem[];
  plan?: Preview;
  isPlanning: boolean;
  /** Why there is no plan, if it is not about single fields. */
  error?: Error | null;
  /** After a conflict, with the fields that stay as the others wrote them. */
  save: (theirs?: Conflict[]) => void;
  isSaving: boolean;
  conflicts: Conflict[];
  /** Returns from a conflict to the draft. */
  keepEditing: () => void;
}

interface Saved {
  text: string;
  base: Resource;
}

const PATIENCE = 350;
const MAX_ATTEMPTS = 5;

export function useDraft(object: Resource, plural: string): Draft {
  // A bundle can name the uid of a live object, and must not leave a draft for it.
  const storageKey = `${openedBundle() ? 'bundle draft' : 'draft'} ${object.metadata.uid}`;
  const [saved, setSaved] = useState<Saved | undefined>(
    () => JSON.parse(sessionStorage.getItem(storageKey) ?? 'null') ?? undefined,
  );
  const base = saved?.base ?? object;
  const original = useMemo(() => toText(base), [base]);
  const text = saved?.text ?? original;
  const isChanged = text !== original;
  const [settled] = useDebouncedValue(text, PATIENCE);

  useEffect(() => {
    if (isChanged) sessionStorage.setItem(storageKey, JSON.stringify(saved));
    else sessionStorage.removeItem(storageKey);
  }, [isChanged, saved, storageKey]);

  const parsed = useMemo(() => parseText(settled), [settled]);
  const plan = useQuery<Preview>({
    queryKey: ['preview', object.metadata.uid, object.metadata.generation, settled],
    queryFn: ({ signal }) => {
      // What others have changed meanwhile is kept by saving, so it is no difference.
      const mine = parsed.object as Resource;
      const { merged } = merge(editableOf(base), editableOf(mine), editableOf(object));
      return preview(withEdits(object, merged as Editable), signal);
    },
    enabled: parsed.object !== undefined && settled !== original,
    // Somebody else's change must not disable the button that a user is about to press.
    placeholderData: (previous, query) => (query?.queryKey.at(-1) === settled ? previous : undefined),
    retry: false,
    staleTime: 0,
  });
  const causes = plan.error instanceof RequestError ? plan.error.causes : [];
  const problems =
    parsed.problems.length > 0
      ? parsed.problems
      : causes.map((cause) => ({ ...locate(settled, cause), field: cause.field }));

  const saving = useRequest({
    mutationFn: (theirs: Conflict[] | undefined) =>
      write(objectPath(plural, object.metadata), { base, mine: parseText(text).object as Resource, theirs }),
    onSuccess: (conflicts) => conflicts.length === 0 && setSaved(undefined),
  });
  return {
    text,
    original,
    setText: (next) => setSaved(next === original ? undefined : { text: next, base }),
    discard: () => {
      setSaved(undefined);
      saving.reset();
    },
    isChanged,
    problems: isChanged ? problems : [],
    causes: isChanged ? causes : [],
    plan: isChanged && settled === text ? plan.data : undefined,
    isPlanning: isChanged && (settled !== text || plan.isFetching),
    error: saving.error ?? (causes.length === 0 ? plan.error : null),
    save: (theirs) => saving.mutate(theirs),
    isSaving: saving.isPending,
    conflicts: saving.data ?? [],
    keepEditing: saving.reset,
  };
}

interface Changes {
  base: Resource;
  mine: Resource;
  theirs?: Conflict[];
}

/** Writes the changes onto the newest object. Returns the fields that somebody else changed too, without writing. */
async function write(path: string, { base, mine, theirs }: Changes): Promise<Conflict[]> {
  for (let attempt = 1; ; attempt++) {
    const current = await request<Resource>(path);
    const { merged, conflicts } = merge(editableOf(base), editableOf(mine), editableOf(current));
    if (conflicts.length > 0 && !theirs) return conflicts;
    const body = withEdits(current, takeTheirs(merged, theirs ?? []) as Editable);
    try {
      await request(path, { method: 'PUT', body });
      return [];
    } catch (error) {
      // The status is part of the version and changes often.
      if (attempt === MAX_ATTEMPTS || (error as RequestError).status !== 409) throw error;
    }
  }
}
