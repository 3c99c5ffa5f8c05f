import { bytes, fullDate } from './format';

const TIME = /\d{4}-\d\d-\d\dT[\d:.]+Z/g;
const SIZE = /(\d+(?:\.\d+)?) ([KMGT])iB/g;
const IDENTIFIER = / \(uid [^)]*\)/g;

/** A message of the server with the times and sizes of the dashboard, and without internal identifiers. */
export function plainMessage(message: string): string {
  return message
    .replace(IDENTIFIER, '')
    .replace(TIME, (time) => (Number.isNaN(Date.parse(time)) ? time : fullDate(new Date(time), false)))
    .replace(SIZE, (_, count, unit) => bytes(Number(count) * 1024 ** ('KMGT'.indexOf(unit) + 1)));
}
