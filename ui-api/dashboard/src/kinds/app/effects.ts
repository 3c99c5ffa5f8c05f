/** The server's effects in the words of the dashboard. Unknown ones stay as they are. */
import type { App } from '../../api/resources';
import { fieldName } from '../../lib/field-name';
import { t } from '../../texts/texts';
import { partName } from './parts';

export function previewWords({ metadata }: App) {
  return { nameOf: fieldName, textOf: (effect: string) => describeEffect(effect, metadata.name) };
}

export function describeEffect(effect: string, app: string): string {
  const texts = t.details.effects;
  const image = effect.match(/^image (\S+) is pulled/)?.[1];
  if (image) return texts.download(image);
  const [, container, verb] = effect.match(/^container\/(\S+) is (created|recreated|restarted)/) ?? [];
  const part = container && partName(container, app);
  if (part) return verb === 'created' ? texts.start(part) : texts.restart(part);
  const folder = effect.match(/^data directory (.+) is created/)?.[1];
  if (folder) return texts.folder(folder);
  if (/^app\/\S+: (delete Image [^\s,]+(, |$))+$/i.test(effect)) return texts.dropsImage;
  return effect === 'its data is kept' ? texts.dataKept : effect.charAt(0).toUpperCase() + effect.slice(1);
}
