import type { Translation } from '../translation';

export const languages: Translation['languages'] = {
  title: 'Langue',
  follows: 'Votre choix s’applique sur chaque appareil où vous vous connectez.',
  byMachine:
    'Les traductions ont été faites par une machine. Certains messages techniques et le manuel restent en anglais.',
  failed: 'La langue n’a pas été changée',
  searchKeys: 'Ctrl K',
};
