/** When each problem of the last days began and ended. */
import type { Responses } from './bodies';
import { openedBundle } from './bundle';
import { request } from './client';
import { isStatus } from './errors';

export type Problem = Responses['ProblemPeriod'];

export async function loadProblems(): Promise<Problem[]> {
  try {
    return (await request<Responses['ProblemHistory']>('/hearth/v1/problems')).items;
  } catch (error) {
    // A bundle of an earlier version has none.
    if (openedBundle() && isStatus(error, 404)) return [];
    throw error;
  }
}
