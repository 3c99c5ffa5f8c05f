import { useLocation, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { MAIN, ShownMachine, useFurtherMachines } from '../api/machines';
import { dayAndTime } from '../lib/format';
import { paths } from '../paths';
import { t } from '../texts/texts';
import { Mark } from '../ui/mark';
import '../ui/tabs.css';
import './machine-tabs.css';

/** Shows a page for the machine that its address names. With one machine it adds nothing. */
export function MachineTabs({ children }: { children: ReactNode }) {
  const { pathname } = useLocation();
  const shown = String((useSearch({ strict: false }) as { machine?: unknown }).machine ?? MAIN);
  const joined = useFurtherMachines().filter(({ status }) => status?.connection !== 'Invited');
  const since = joined.find(({ metadata }) => metadata.name === shown)?.status?.disconnectedAt;
  return (
    <>
      {joined.length > 0 && (
        <div className="machine-tabs">
          <nav className="tabs" aria-label={t.machines.title}>
            {[MAIN, ...joined.map(({ metadata }) => metadata.name)].map((name) => (
              <a key={name} href={paths.ofMachine(pathname, name)} aria-current={name === shown ? 'page' : undefined}>
                {name}
              </a>
            ))}
          </nav>
          {since && <Mark name="wait">{t.machines.unknownSince(dayAndTime(new Date(since)))}</Mark>}
        </div>
      )}
      {/* With the key, the drives of one machine are never shown while those of another are loading. */}
      <ShownMachine key={shown} value={shown}>
        {children}
      </ShownMachine>
    </>
  );
}
