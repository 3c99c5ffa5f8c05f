/** The name of an account for the name of a user: `Ana María` becomes `ana-maria`. */
export function accountName(name: string): string {
  const letters = name.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase().replaceAll('ß', 'ss');
  return letters
    .replace(/[^a-z\d]+/g, '-')
    .slice(0, 32)
    .replace(/^-|-$/g, '');
}

/** Cyrillic and Greek letters, and the Latin letters that Unicode doesn't decompose, each followed by its spelling. */
const SPELLINGS = new Map(
  [
    'аa бb вv гg ґg дd ђdj еe єye жzh зz иi іi йy јj кk лl љlj мm нn њnj оo пp рr сs тt ћc уu фf хkh цts чch џdz',
    'шsh щshch ъ ыy ь эe юyu яya αa βv γg δd εe ζz ηi θth ιi κk λl μm νn ξx οo πp ρr σs ςs τt υy φf χch ψps ωo',
    'æae ðd đd ħh ıi łl øo œoe þth',
  ]
    .flatMap((line) => line.split(' '))
    .map((pair) => [pair.charAt(0), pair.slice(1)] as const),
);

/** A name that fits into a path: `Фото 2` becomes `foto-2`. It is empty if letters would be lost, as in `写真 2`. */
export function pathName(name: string): string {
  const spell = (letter: string) => SPELLINGS.get(letter) ?? SPELLINGS.get(letter.normalize('NFD').charAt(0)) ?? letter;
  const latin = name.toLowerCase().replace(/\p{L}/gu, spell);
  return (latin.match(/\p{L}/gu) ?? []).every((letter) => accountName(letter) !== '') ? accountName(latin) : '';
}
