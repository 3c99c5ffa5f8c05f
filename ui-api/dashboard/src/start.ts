/** Loads the language before the dashboard, whose modules read their texts when they are imported. */
import { loadTexts } from './texts/texts';

// If the translation does not arrive, the dashboard is English.
void loadTexts()
  .catch((error) => console.warn('The translation was not loaded.', error))
  .then(() => import('./main'));
