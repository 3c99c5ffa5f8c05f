/** The outline of a graph as the `d` of an SVG path, in a box of 100 by 100. A gap in the values is a gap in the line. */
export function graphPath(values: (number | null)[], top: number): string {
  const step = 100 / values.length;
  const round = (number: number) => Math.round(number * 100) / 100;
  const stroke = (value: number | null, index: number) => {
    if (value === null) return '';
    const height = round(100 - (top > 0 ? (value / top) * 100 : 0));
    // A single measurement has the width of its step, or it would not be seen.
    const start = (values[index - 1] ?? null) === null ? `M${round(index * step)} ${height}` : '';
    return `${start}L${round((index + 1) * step)} ${height}`;
  };
  return values.map(stroke).join('');
}
