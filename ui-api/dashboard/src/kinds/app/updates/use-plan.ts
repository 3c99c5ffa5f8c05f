import { useDebouncedValue } from '@mantine/hooks';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import type { PlanRequest } from '../../../api/plan';
import type { App } from '../../../api/resources';
import { saveSecret } from '../../../api/secrets';
import { requestUpdate, type UpdatePlan, type UpdateRequest } from '../../../api/updates';
import { sortNotes } from '../conversion-notes';
import { planNewFile } from './new-file';

export type Decisions = Required<Pick<UpdateRequest, 'answers' | 'grants' | 'migrate' | 'tryOnCopy'>>;

interface Proposal extends Pick<UpdatePlan, 'questions' | 'notes' | 'problems'> {
  conversionNotes: string[];
  /** Missing while a new file has problems, like `apply`. */
  plan?: UpdatePlan;
  apply?: () => Promise<unknown>;
}

/** A plan is made anew for each sheet, and a refusal is an answer. */
export const PLAN_QUERY = { refetchOnWindowFocus: false, retry: false, gcTime: 0 };

async function propose(app: App, request: UpdateRequest): Promise<Required<Proposal>> {
  const plan = await requestUpdate(app, { ...request, dryRun: true });
  // A permission that the user has not ticked is refused.
  const undecided = plan.grants.filter(({ id }) => request.grants?.[id] === undefined);
  if (undecided.length === 0)
    return { ...plan, ...sortNotes(plan), plan, apply: () => requestUpdate(app, { ...request, digest: plan.digest }) };
  const refused = Object.fromEntries(undecided.map(({ id }) => [id, false]));
  return propose(app, { ...request, grants: { ...refused, ...request.grants } });
}

async function proposeFile(app: App, file: PlanRequest, decisions: Decisions): Promise<Proposal> {
  const { answers, migrate, tryOnCopy } = decisions;
  const converted = await planNewFile(app, { ...file, answers });
  const ofFile = sortNotes(converted);
  if (converted.problems.length > 0) return { ...converted, ...ofFile };
  const update = await propose(app, { spec: converted.app.spec, migrate, tryOnCopy });
  // The app is written last, so that an interrupted request can be repeated.
  const apply = async () => {
    for (const secret of converted.secrets) await saveSecret(secret);
    await update.apply();
  };
  const notes = [...ofFile.notes, ...update.notes];
  const conversionNotes = [...ofFile.conversionNotes, ...update.conversionNotes];
  return { ...update, questions: converted.questions, notes, conversionNotes, apply };
}

/** The plan of an update to the newest version or to a file. It follows the user's decisions. */
export function usePlan(app: App, file?: PlanRequest) {
  const [decisions, setDecisions] = useState<Decisions>({ answers: {}, grants: {}, migrate: false, tryOnCopy: false });
  const [settled] = useDebouncedValue(decisions, 300);
  const { metadata, status } = app;
  const { data, error, isFetching, refetch } = useQuery({
    ...PLAN_QUERY,
    queryKey: [
      'update',
      metadata.uid,
      metadata.generation,
      status?.available,
      status?.update?.finishedAt,
      file,
      settled,
    ],
    queryFn: () => (file ? proposeFile(app, file, settled) : propose(app, settled)),
    placeholderData: keepPreviousData,
  });
  const decide = (change: Partial<Decisions>) => setDecisions({ ...decisions, ...change });
  return { proposal: data, error, refetch, isStale: isFetching || settled !== decisions, decisions, decide };
}
