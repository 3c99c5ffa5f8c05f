/** An append-only target has thousands of backups, so the older ones are shown one month at a time. */

/** Enough for every backup that the default retention keeps. */
const RECENT = 60;

/** `backups` begins with the newest. Months are in the browser's time zone, and written like `2026-03`. */
export function splitByMonth<Backup extends { time: string }>(backups: Backup[]) {
  const months = new Map<string, Backup[]>();
  for (const backup of backups.slice(RECENT)) {
    const date = new Date(backup.time);
    const month = `${String(date.getFullYear()).padStart(4, '0')}-${String(date.getMonth() + 1).padStart(2, '0')}`;
    const group = months.get(month) ?? [];
    group.push(backup);
    months.set(month, group);
  }
  return { recent: backups.slice(0, RECENT), months: [...months] };
}
