/** The name of an account for the name of a user: `Ana María` becomes `ana-maria`. */
export function accountName(name: string): string {
  const letters = name.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase().replaceAll('ß', 'ss');
  return letters
    .replace(/[^a-z\d]+/g, '-')
    .slice(0, 32)
    .replace(/^-|-$/g, '');
}

/** Whether `accountName` keeps every letter of the name. It drops those of other scripts, as in `Фото 2`. */
export const keepsLetters = (name: string) =>
  accountName(name) !== '' && (name.match(/\p{L}/gu) ?? []).every((letter) => accountName(letter) !== '');
