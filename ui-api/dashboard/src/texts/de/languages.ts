import type { Translation } from '../translation';

export const languages: Translation['languages'] = {
  title: 'Sprache',
  follows: 'Deine Wahl gilt auf jedem Gerät, auf dem du dich anmeldest.',
  byMachine:
    'Die Übersetzungen stammen von einer Maschine. Einige technische Meldungen und das Handbuch bleiben auf Englisch.',
  failed: 'Die Sprache wurde nicht geändert',
  searchKeys: 'Strg K',
};
