/** An installed app with a new compose file. It keeps its permissions, settings and passwords. */
import { isFromOwnFile } from '../../../api/packages';
import { type InstallPlan, loadUpgradePlan, type PlanRequest } from '../../../api/plan';
import type { App } from '../../../api/resources';
import { t } from '../../../texts/texts';
import type { PlanNotes } from '../conversion-notes';

export type NewFile = Pick<InstallPlan, 'app' | 'secrets' | 'questions' | 'problems'> & PlanNotes;

export async function planNewFile(installed: App, file: PlanRequest): Promise<NewFile> {
  // A compose file is converted only if the first one was, because converting may rename its data directories.
  if (isFromOwnFile(installed)) return convert(installed, file);
  const problems = file.compose ? [] : [{ field: '', message: t.update.plan.noLink }];
  const spec = { ...installed.spec, compose: file.compose, package: undefined };
  return { app: { ...installed, spec }, secrets: [], questions: [], notes: [], problems };
}

async function convert(installed: App, file: PlanRequest): Promise<NewFile> {
  const plan = await loadUpgradePlan(installed, file);
  const isOpen = (name: string) =>
    !installed.spec.values?.some((value) => value.name === name) ||
    file.answers?.[name] !== undefined ||
    plan.problems.some(({ field }) => field === `answers.${name}`);
  return { ...plan, questions: plan.questions.filter(({ name }) => isOpen(name)) };
}
