/** The choice of how long a share link works. */
import type { LinkExpiry } from '../../api/links';
import { fullDate } from '../../lib/format';
import { t } from '../../texts/texts';
import { Select } from '../../ui/field';

const DAYS = [1, 7, 14, 30, 365];
const FOREVER = 'forever';
export const DEFAULT_LIFETIME = '14';
const UNCHANGED = 'unchanged';

/** The choice that leaves a link with this expiry as it is. */
export const currentLifetime = (expiresAt?: string | null) => (expiresAt ? UNCHANGED : FOREVER);

export const expiryOf = (lifetime: string): LinkExpiry =>
  lifetime === FOREVER ? { isPermanent: true } : { lifetimeSeconds: Number(lifetime) * 86_400 };

interface LinkLifetimeProps {
  value: string;
  /** The expiry of an existing link. */
  expiresAt?: string | null;
  onChange: (lifetime: string) => void;
}

export function LinkLifetime({ value, expiresAt, onChange }: LinkLifetimeProps) {
  const inDays = new Intl.NumberFormat(t.language, { style: 'unit', unit: 'day', unitDisplay: 'long' });
  return (
    <Select label={t.links.lifetime} value={value} onChange={({ target }) => onChange(target.value)}>
      {expiresAt && <option value={UNCHANGED}>{fullDate(new Date(expiresAt), false)}</option>}
      {DAYS.map((count) => (
        <option key={count} value={count}>
          {inDays.format(count)}
        </option>
      ))}
      <option value={FOREVER}>{t.links.forever}</option>
    </Select>
  );
}
