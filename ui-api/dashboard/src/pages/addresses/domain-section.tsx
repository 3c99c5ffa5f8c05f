/** The home's own domain with its checks, for admins. */
import { checkAgain, removeDomain, replaceRecord, useDomain } from '../../api/domain';
import type { Domain } from '../../api/resources';
import { FocusTarget } from '../../components/focus-target';
import { SheetButton } from '../../components/sheet-button';
import { useAction } from '../../components/use-action';
import { withLocalTimes } from '../../lib/plain-message';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Mark } from '../../ui/mark';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { CredentialForm } from '../sign-in/credential-form';
import { DomainSheet } from './domain-sheet';

const texts = t.domain;
const MARKS = { Passed: 'ready', Pending: 'busy', Failed: 'need', Unknown: 'wait' } as const;

export function DomainSection() {
  const { domain, isComplete } = useDomain();
  if (!isComplete) return null;
  return (
    <section className="address-section" aria-label={texts.title}>
      <h2>{texts.title}</h2>
      <p className="soft lead">{domain ? domain.spec.name : texts.lead}</p>
      {domain && <Checks domain={domain} />}
      <FocusTarget name="domain">
        <div className="domain-actions">
          {domain && <Actions domain={domain} />}
          <SheetButton
            look={domain ? 'plain' : undefined}
            sheet={(onClose) => <DomainSheet stored={domain} onClose={onClose} />}
          >
            {domain ? texts.change : texts.add}
          </SheetButton>
          {domain ? (
            <SheetButton look="plain" sheet={(onClose) => <RemoveSheet domain={domain} onClose={onClose} />}>
              {texts.remove}
            </SheetButton>
          ) : (
            <a className="btn plain" href={paths.manual('network/https')} target="_blank" rel="noreferrer">
              {texts.manual}
            </a>
          )}
        </div>
      </FocusTarget>
    </section>
  );
}

function Checks({ domain }: { domain: Domain }) {
  return (
    <ul className="network-view">
      {domain.status?.checks?.map(({ name, result, expected, observed, advice }) => (
        <li key={expected}>
          <Mark name={MARKS[result]}>{`${texts.checks[name]}: ${texts.results[result]}`}</Mark>
          {result !== 'Passed' && <span className="soft">{texts.expected(expected)}</span>}
          <span>{result === 'Passed' && name.endsWith('Record') ? expected : observed}.</span>
          {advice && <b>{withLocalTimes(advice)}.</b>}
        </li>
      ))}
    </ul>
  );
}

function Actions({ domain }: { domain: Domain }) {
  const { run, unavailable, error } = useAction((send: (domain: Domain) => Promise<unknown>) => send(domain));
  const { summary, checks } = domain.status ?? {};
  return (
    <>
      {checks?.some(({ isReplaceable }) => isReplaceable) && (
        <Button unavailable={unavailable} onClick={() => run(replaceRecord)}>
          {texts.replace}
        </Button>
      )}
      {summary === 'NeedsYou' && (
        <Button unavailable={unavailable} onClick={() => run(checkAgain)}>
          {texts.again}
        </Button>
      )}
      {error && <Failure title={texts.failed} error={error} />}
    </>
  );
}

function RemoveSheet({ domain, onClose }: { domain: Domain; onClose: () => void }) {
  return (
    <Sheet isOpen onClose={onClose} title={texts.removeTitle(domain.spec.name)}>
      <CredentialForm button={texts.remove} send={() => removeDomain(domain).then(onClose)}>
        {() => <p>{texts.removeLead}</p>}
      </CredentialForm>
    </Sheet>
  );
}
