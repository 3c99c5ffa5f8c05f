/** The order of tiles. Pure. */

/** Tiles that the order does not name follow in their own order. */
export function sortByOrder<T extends { id: string }>(tiles: T[], order: string[]): T[] {
  const places = new Map(order.map((id, index) => [id, index]));
  const placeOf = ({ id }: T) => places.get(id) ?? order.length;
  return tiles.toSorted((a, b) => placeOf(a) - placeOf(b));
}

/** A place beyond an end is that end. */
export function moveTo(order: string[], id: string, place: number): string[] {
  return order.filter((other) => other !== id).toSpliced(Math.max(place, 0), 0, id);
}
