/** Numbers and times as users write them, in the language of the texts. */
import { t } from '../texts/texts';
import { isTimeFrozen } from './clock';

const language = t.language;
const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** `412 MB`, `1.1 GB`: decimal units, as on the packaging of disks. */
export function bytes(count: number): string {
  const { power, value, maximumFractionDigits } = scale(count, 1000);
  const unit = ['byte', 'kilobyte', 'megabyte', 'gigabyte', 'terabyte'][power];
  return numbers({ style: 'unit', unit, unitDisplay: power === 0 ? 'long' : 'short', maximumFractionDigits })
    .format(value)
    .replace(' ', '\u00a0');
}

/** `512 MiB`, `1.5 GiB`: binary units, as in memory limits. `Intl` has none, and French counts octets. */
export function memory(count: number): string {
  const { power, value, maximumFractionDigits } = scale(count, 1024);
  if (power === 0) return bytes(count);
  const unit = `${'KMGT'.charAt(power - 1)}i${language.startsWith('fr') ? 'o' : 'B'}`;
  return `${numbers({ maximumFractionDigits }).format(value)}\u00a0${unit}`;
}

function scale(count: number, step: number) {
  const power = count < 1 ? 0 : Math.min(Math.floor(Math.log(count * 1.0000001) / Math.log(step)), 4);
  const value = count / step ** power;
  return { power, value, maximumFractionDigits: value < 10 && power > 0 ? 1 : 0 };
}

export function percent(fraction: number): string {
  return numbers({ style: 'percent', maximumFractionDigits: 0 }).format(fraction);
}

export function clock(date: Date, withSeconds = false): string {
  const seconds = withSeconds ? ({ second: '2-digit' } as const) : {};
  return dates({ hour: '2-digit', minute: '2-digit', ...seconds }).format(date);
}

/** `3 Mar`. */
export function shortDay(date: Date): string {
  return dates({ day: 'numeric', month: 'short' }).format(date);
}

/** `3 March at 09:14`. */
export function dayAndTime(date: Date): string {
  return dates({
    day: 'numeric',
    month: 'long',
    hour: '2-digit',
    minute: '2-digit',
  }).format(date);
}

/** `Sunday, 3 March 2026 at 09:14`. */
export function fullDate(date: Date, withWeekday = true): string {
  return dates({ dateStyle: withWeekday ? 'full' : 'long', timeStyle: 'short' }).format(date);
}

/** Formats a time without a zone, such as `2024-07-01T16:28:00`, the same way in every time zone. */
export function localDateTime(time: string): string {
  return dates({ dateStyle: 'long', timeStyle: 'short', timeZone: 'UTC' }).format(new Date(`${time}Z`));
}

/** `2028-06-30` becomes `30 June 2028`, in every time zone. */
export function calendarDate(date: string): string {
  return dates({ dateStyle: 'long', timeZone: 'UTC' }).format(new Date(`${date}T00:00:00Z`));
}

/** `2024-07` becomes `July 2024`. */
export function monthAndYear(month: string): string {
  return dates({ month: 'long', year: 'numeric', timeZone: 'UTC' }).format(new Date(`${month}-01T00:00:00Z`));
}

/** `3 hours ago`: for an age that matters more than its time of day. */
export function ago(date: Date, now: Date): string {
  const age = now.getTime() - date.getTime();
  if (age < MINUTE) return t.shell.justNow;
  const [size, unit] =
    age < HOUR ? ([MINUTE, 'minute'] as const) : age < 2 * DAY ? ([HOUR, 'hour'] as const) : ([DAY, 'day'] as const);
  return relative(-Math.floor(age / size), unit);
}

/** `today`, `yesterday`, or what `named` makes of `Sunday` or `3 March`. */
export function day(date: Date, now: Date, named: (day: string) => string): string {
  const days = Math.max(calendarDays(date, now), 0);
  if (days < 2) return relative(-days, 'day');
  return named(days < 7 ? dates({ weekday: 'long' }).format(date) : dates({ dateStyle: 'long' }).format(date));
}

/** Relative in the last hour, then the time of day, then the weekday, then the date. */
export function moment(date: Date, now: Date): string {
  // A support bundle may be read days later, when "2 minutes ago" is no longer true.
  if (isTimeFrozen()) {
    return `${shortDay(date)} ${clock(date, true)}`;
  }
  const age = now.getTime() - date.getTime();
  if (Math.abs(age) < MINUTE) return relative(0, 'second');
  if (Math.abs(age) < HOUR) return relative(-Math.round(age / MINUTE), 'minute');
  const days = calendarDays(date, now);
  if (days === 0) return clock(date);
  if (days === 1) return `${relative(-1, 'day')} ${clock(date)}`;
  if (days > 1 && days < 7) return `${dates({ weekday: 'long' }).format(date)} ${clock(date)}`;
  const year = date.getFullYear() === now.getFullYear() ? {} : ({ year: 'numeric' } as const);
  return dates({ day: 'numeric', month: 'long', ...year }).format(date);
}

/** `20 seconds`, `3 minutes`, `2 hours`. */
export function duration(milliseconds: number): string {
  const [size, unit] = (
    [
      [DAY, 'day'],
      [HOUR, 'hour'],
      [MINUTE, 'minute'],
    ] as const
  ).find(([length]) => milliseconds >= length) ?? [1000, 'second'];
  const value = Math.max(1, Math.round(milliseconds / size));
  return numbers({ style: 'unit', unit, unitDisplay: 'long' }).format(value);
}

/** The full date and time, for the exact second. */
export function exact(date: Date): string {
  return dates({ dateStyle: 'full', timeStyle: 'medium' }).format(date);
}

function relative(value: number, unit: Intl.RelativeTimeFormatUnit): string {
  return relativeTimes({ numeric: 'auto' }).format(value, unit);
}

function calendarDays(from: Date, to: Date): number {
  const midnight = (date: Date) => new Date(date.getFullYear(), date.getMonth(), date.getDate()).getTime();
  return Math.round((midnight(to) - midnight(from)) / DAY);
}

const FACTORS: Record<string, number> = {
  '': 1,
  k: 1e3,
  K: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
};

/** A value of a field for users: `2Gi` becomes `2 GiB`. */
export function fieldValue(value: string): string {
  return /^\d+[KMGT]i$/.test(value) ? memory(parseBytes(value)) : value;
}

/** A CPU limit: `1500m` is 1.5 cores. */
export function cores(quantity: string): string {
  const count = Number(quantity.replace(/m$/, 'e-3'));
  return count > 0 ? t.usage.glance.cores(count) : quantity;
}

/** Reads a quantity as Kubernetes writes it: `512Mi`, `2G`. */
export function parseBytes(quantity: string): number {
  const [, digits, unit = ''] = quantity.match(/^([\d.]+)([kKMGT]i?)?$/) ?? [];
  return Number(digits) * (FACTORS[unit] ?? Number.NaN);
}

/** `hostNames` becomes `Host names`. */
export function sentenceCase(name: string): string {
  return (
    name.charAt(0).toUpperCase() +
    name
      .slice(1)
      .replace(/([A-Z])/g, ' $1')
      .toLowerCase()
  );
}

/** Creating a formatter takes far longer than using it, and a list uses three in each row. */
function reused<Options, Formatter>(Format: new (language: string, options: Options) => Formatter) {
  const made = new Map<string, Formatter>();
  return (options: Options): Formatter => {
    const key = JSON.stringify([language, options]);
    const formatter = made.get(key) ?? new Format(language, options);
    made.set(key, formatter);
    return formatter;
  };
}

const dates = reused<Intl.DateTimeFormatOptions, Intl.DateTimeFormat>(Intl.DateTimeFormat);
const numbers = reused<Intl.NumberFormatOptions, Intl.NumberFormat>(Intl.NumberFormat);
const relativeTimes = reused<Intl.RelativeTimeFormatOptions, Intl.RelativeTimeFormat>(Intl.RelativeTimeFormat);
