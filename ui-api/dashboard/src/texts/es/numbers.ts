/** Feminine, as everything that is counted in words is: cosas, personas, actualizaciones. */
export const WORDS = ['Cero', 'Una', 'Dos', 'Tres', 'Cuatro', 'Cinco', 'Seis', 'Siete', 'Ocho', 'Nueve', 'Diez'];

/** `Tres cosas necesitan tu atención.` */
export function thingsNeedYou(count: number): string {
  return count === 1 ? 'Una cosa necesita tu atención.' : `${WORDS[count] ?? count} cosas necesitan tu atención.`;
}

/** `Hay tres actualizaciones disponibles.` */
export function updatesAvailable(count: number): string {
  return count === 1
    ? 'Hay una actualización disponible.'
    : `Hay ${WORDS[count]?.toLowerCase() ?? count} actualizaciones disponibles.`;
}
