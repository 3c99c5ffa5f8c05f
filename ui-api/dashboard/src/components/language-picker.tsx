/** The languages side by side. They are buttons, because arrow keys in a list would load the page at every step. */

import { chooseLanguage } from '../api/language';
import { isLanguage, LANGUAGES, type Language, rememberedChoice, wantedLanguage } from '../texts/language';
import { t } from '../texts/texts';
import { Failure } from '../ui/states';
import { useRequest } from './use-request';
import './language-picker.css';

interface LanguagePickerProps {
  /** Whether there is an account to store the choice in. */
  hasAccount?: boolean;
  /** Also offers to let each browser decide. */
  hasAutomatic?: boolean;
}

export function LanguagePicker({ hasAccount = false, hasAutomatic = false }: LanguagePickerProps) {
  const { mutate, error } = useRequest({ mutationFn: (code?: Language) => chooseLanguage(code, hasAccount) });
  const current = hasAutomatic ? rememberedChoice() : wantedLanguage();
  const codes = [...(hasAutomatic ? [undefined] : []), ...Object.keys(LANGUAGES).filter(isLanguage)];
  return (
    <>
      <fieldset className="choice languages">
        <legend className="sr">{t.languages.title}</legend>
        {codes.map((code) => (
          <button
            key={code ?? ''}
            type="button"
            lang={code}
            aria-pressed={code === current}
            onClick={() => mutate(code)}
          >
            {code ? LANGUAGES[code] : t.shell.theme.auto}
          </button>
        ))}
      </fieldset>
      {error && <Failure title={t.languages.failed} error={error} />}
    </>
  );
}
