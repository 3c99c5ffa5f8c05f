import type { MdnsName } from '../../api/resources';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';
import { Fold } from './fold';
import { groupByVisibility } from './visibility';

const texts = t.pages.addresses.network;

const MARKS = { taken: 'need', unannounced: 'flaw', offline: 'flaw', pending: 'wait', found: 'ready' } as const;

/** Where each `.local` name leads on other devices. */
export function NetworkView({ names }: { names: MdnsName[] }) {
  if (names.length === 0) return null;
  const groups = groupByVisibility(names);
  const hasProblem = groups.some(({ state }) => state !== 'found' && state !== 'pending');
  return (
    <section aria-label={texts.title}>
      <Fold title={texts.title} matters={hasProblem}>
        <p className="soft lead">{texts.lead}</p>
        <ul className="network-view">
          {groups.map(({ state, addresses, hosts }) => (
            <li key={hosts[0]}>
              <Mark name={MARKS[state]}>{texts.states[state](addresses.join(', '))}</Mark>
              <p>{hosts.join(', ')}</p>
              {texts.advice[state] && <p className="soft">{texts.advice[state]}</p>}
            </li>
          ))}
        </ul>
      </Fold>
    </section>
  );
}
