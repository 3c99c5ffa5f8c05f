export const languages = {
  title: 'Language',
  follows: 'Your choice applies on every device where you sign in.',
  byMachine: 'The translations were made by a machine. Some technical messages and the manual stay in English.',
  failed: 'The language was not changed',
  /** As it is printed on keyboards of this language. */
  searchKeys: 'Ctrl K',
};
