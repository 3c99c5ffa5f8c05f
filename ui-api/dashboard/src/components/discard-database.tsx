import type { App } from '../api/resources';
import { t } from '../texts/texts';
import { Tick } from '../ui/field';

interface DiscardDatabaseProps {
  app?: App;
  checked: boolean;
  onChange: (checked: boolean) => void;
}

/** The agreement to lose a shared database that cannot be saved. Other apps need none. */
export function DiscardDatabase({ app, ...state }: DiscardDatabaseProps) {
  if (!app?.spec.databases?.some(({ engine }) => engine !== 'Valkey')) return null;
  return <Tick label={t.update.discardDatabase.label} hint={t.update.discardDatabase.hint} {...state} />;
}
