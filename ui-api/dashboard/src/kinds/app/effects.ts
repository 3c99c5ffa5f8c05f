/** The server's effects in the words of the dashboard. Unknown ones stay as they are. */

import type { App } from '../../api/resources';
import { capitalise, fieldName } from '../../lib/field-name';
import { codeOf, findParam, findParams } from '../../texts/server';
import { t } from '../../texts/texts';
import { partName } from './parts';

export function previewWords({ metadata }: App) {
  return {
    nameOf: fieldName,
    textOf: (effect: string, coded: unknown) => describeEffect(effect, coded, metadata.name),
  };
}

export function describeEffect(effect: string, coded: unknown, app: string): string {
  const texts = t.details.effects;
  const image = findParam(coded, 'ImageIsPulled', 'reference');
  if (image) return texts.download(image);
  const created = findParam(coded, 'ContainerIsCreated', 'name');
  if (created) return texts.start(partName(created, app));
  const [kind, recreated] = findParam(coded, 'IsRecreated', 'name')?.split('/') ?? [];
  if (kind === 'container' && recreated) return texts.restart(partName(recreated, app));
  const folder = findParam(coded, 'DataDirectoryIsCreated', 'path');
  if (folder) return texts.folder(folder);
  if (deletesOnlyImages(findParams(coded, 'StepsOfObject')?.steps)) return texts.dropsImage;
  return codeOf(coded) === 'DataIsKept' ? texts.dataKept : capitalise(effect);
}

function deletesOnlyImages(steps: unknown): boolean {
  const all = (steps as { parts?: unknown[] } | undefined)?.parts ?? [steps];
  return all.every((step) => typeof step === 'string' || findParam(step, 'DeleteObject', 'kind') === 'Image');
}
