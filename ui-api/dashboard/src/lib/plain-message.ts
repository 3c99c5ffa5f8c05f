import { bytes, fullDate } from './format';

const TIME = /\d{4}-\d\d-\d\dT[\d:.]+Z/g;
const SIZE = /(\d+(?:\.\d+)?) ([KMGT])iB/g;
const IDENTIFIER = / \(uid [^)]*\)/g;

/** A text of the server with its times in the reader's time zone and language. */
export function withLocalTimes(text: string): string {
  return text.replace(TIME, (time) => (Number.isNaN(Date.parse(time)) ? time : fullDate(new Date(time), false)));
}

/** A message of the server with the times and sizes of the dashboard, and without internal identifiers. */
export function plainMessage(message: string): string {
  return withLocalTimes(message)
    .replace(IDENTIFIER, '')
    .replace(SIZE, (_, count, unit) => bytes(Number(count) * 1024 ** ('KMGT'.indexOf(unit) + 1)));
}
