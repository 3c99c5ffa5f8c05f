import type { Preview } from '../api/history';
import { t } from '../texts/texts';
import { FieldDifference } from './field-difference';

/** Without these, the server's own words are shown. */
export interface PreviewWords {
  nameOf?: (field: string) => string;
  textOf?: (effect: string, coded: unknown) => string;
}

/** What a change would do, and the fields that it changes. */
export function PreviewList({ preview, nameOf = String, textOf = String }: PreviewWords & { preview: Preview }) {
  const texts = t.details.effects;
  return (
    <ul className="plan">
      {[...new Set(preview.effects)].map((effect) => (
        <li key={effect}>{textOf(effect, preview.effectsCoded?.[preview.effects.indexOf(effect)])}</li>
      ))}
      {preview.effectsUnknown && <li>{texts.unknown}</li>}
      {preview.differences.map((difference) => (
        <li key={difference.field}>
          <b>{nameOf(difference.field)}</b>
          <FieldDifference difference={difference} />
        </li>
      ))}
      {preview.differences.length === 0 && <li>{texts.none}</li>}
    </ul>
  );
}
