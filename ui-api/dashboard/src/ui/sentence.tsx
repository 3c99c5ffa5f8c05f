import { useState } from 'react';
import { withLocalTimes } from '../lib/plain-message';
import { DETAIL_END, DETAIL_START } from '../texts/server';
import { t } from '../texts/texts';

/** A detail at the end of a clause, with the colon or the brackets that lead to it. */
const DETAIL = new RegExp(`(?:\\s?:\\s|\\s\\()?${DETAIL_START}([^${DETAIL_END}]*)${DETAIL_END}\\)?(?=\\s?[;.]|$)`, 'g');

/** A text of the server. What a backend or another program has reported in English is folded behind the sentence. */
export function Sentence({ children }: { children: string | null | undefined }) {
  const [isOpen, setOpen] = useState(false);
  const text = children && withLocalTimes(children);
  const details = [...(text ?? '').matchAll(DETAIL)].map(([, detail]) => detail);
  const sentence = text?.replace(DETAIL, '');
  if (!sentence || details.length === 0) return text;
  return (
    <>
      {sentence}{' '}
      <button type="button" className="link" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {t.issues.detail}
      </button>{' '}
      {isOpen && <samp lang="en">{details.join('; ')}</samp>}
    </>
  );
}
