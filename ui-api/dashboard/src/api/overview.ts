/** What needs a person, and what Hearth is doing. `server/src/overview.rs` computes it and describes the fields. */
import { serverNow } from '../lib/clock';
import { request } from './client';
import { useValue } from './live';
import type { CommonStatus, ObjectRef } from './resources';

export type Params = Record<string, string>;

export interface Overview {
  sentence: { code: string; count: number; text: string };
  /** Each root cause once, the worst first. */
  issues: Issue[];
  work: Subject[];
  sharedApps?: SharedApp[];
}

/** An app that a member may open, but not read. */
export interface SharedApp {
  namespace: string;
  name: string;
  displayName: string | null;
  url: string;
  port: number | null;
  secureContext: boolean;
  nameUnpublished: boolean;
  isServing: boolean;
}

export interface Issue {
  id: string;
  severity: 'Failed' | 'NeedsYou' | 'Degraded';
  reason: string;
  params: Params;
  message: string;
  advice: string;
  isMachineWide: boolean;
  cause: Link | null;
  affected: Subject[];
  fixes: Fix[];
}

export interface Subject {
  object: ObjectRef;
  /** From the object itself to the root cause. */
  chain: Link[];
}

export interface Link extends Pick<CommonStatus, 'summary' | 'nextTryAt' | 'progress' | 'differences'> {
  object: ObjectRef;
  reason: string | null;
  label?: string;
  since?: string;
}

/** Has either `request` or `open`. */
export interface Fix {
  id: string;
  params: Params;
  title: string;
  request?: FixRequest;
  open?: { object: ObjectRef; plural: string; view: 'logs' | 'updates' | 'configuration' };
}

export interface FixRequest {
  method: string;
  path: string;
  contentType: string;
  body: object;
  /** A value that the page adds to the body. */
  input: { type: 'Secret' | 'Now'; field: string[] } | null;
}

/** Live. Nothing until the first answer arrives. */
export function useOverview(): Overview | undefined {
  return useValue<Overview>('overview');
}

export async function applyFix({ path, body, input, ...options }: FixRequest, secret: string): Promise<void> {
  const value = input?.type === 'Now' ? serverNow().toISOString() : secret;
  const added = input?.field.reduceRight<unknown>((inner, name) => ({ [name]: inner }), value);
  await request(path, { ...options, body: Object.assign({}, body, added) });
}
