/** The guide's first step, for admins: it tests the internet connection on request, and offers what to set up next. */

import { useState } from 'react';
import { useDomain } from '../../api/domain';
import { useLine } from '../../api/line';
import type { RemoteAccess } from '../../api/resources';
import { useConnectionReason } from '../../components/use-action';
import { useRequest } from '../../components/use-request';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Mark } from '../../ui/mark';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { DomainSection } from '../addresses/domain-section';
import { Ipv6Setup } from '../remote/ipv6-section';
import { RouterAddressForm } from '../remote/line-section';
import { RelaySetup } from '../remote/relay-sheet';
import { Problem } from '../remote/remote';
import { WireGuardSetup } from '../remote/wireguard-section';
import { listMissing, type Part } from './progress';

const texts = t.phone.way;

export function WayStep({ access, onOpen }: { access?: RemoteAccess; onOpen: (part: Part) => void }) {
  const { line, check } = useLine();
  const { domain } = useDomain();
  const unavailable = useConnectionReason();
  const [isSkipped, setSkipped] = useState(false);
  const { mutate: judge, error, isPending } = useRequest({ mutationFn: () => check() });
  const isChosen = Boolean(access?.spec.relay ?? access?.spec.ipv6);
  const needsLine = !isChosen && !line;
  const offersTest = needsLine && !error && !isSkipped;
  const missing = offersTest ? [] : listMissing(access, line);
  const [next] = missing;
  return (
    <>
      <h1>{texts.heading}</h1>
      {offersTest && <p className="soft">{t.line.lead}</p>}
      {!isChosen && (line || isPending) && (
        <p role="status">{line ? `${line.message}.` : <Mark name="busy">{t.line.checking}</Mark>}</p>
      )}
      {needsLine && error && <Failure title={t.line.failed} error={error} onRetry={() => judge()} />}
      {!isChosen && line?.needsRouterAddress && <RouterAddressForm />}
      {/* Devices keep the name with which they were added, so the domain comes before WireGuard. */}
      {next === 'wireguard' && !domain?.status?.inUse && (
        <>
          <DomainSection />
          <p>{texts.domain}</p>
        </>
      )}
      {access && <Problem access={access} />}
      {next && <p>{texts.next[next]}</p>}
      <div className="acts">
        {offersTest && (
          <>
            <Button look="main" unavailable={unavailable || (isPending && t.line.checking)} onClick={() => judge()}>
              {t.line.check}
            </Button>
            <Button look="plain" onClick={() => setSkipped(true)}>
              {t.line.skip}
            </Button>
          </>
        )}
        {missing.map((part) => (
          <Button
            key={part}
            look={part === next && !line?.needsRouterAddress ? 'main' : undefined}
            unavailable={unavailable}
            onClick={() => onOpen(part)}
          >
            {t.remote[part].on}
          </Button>
        ))}
      </div>
    </>
  );
}

export function PartSheet({ part, access, onClose }: { part: Part; access?: RemoteAccess; onClose: () => void }) {
  return (
    <Sheet isOpen onClose={onClose} title={t.remote[part].title}>
      {part === 'relay' && <RelaySetup onDone={onClose} />}
      {part === 'ipv6' && <Ipv6Setup onDone={onClose} />}
      {part === 'wireguard' && <WireGuardSetup access={access} onDone={onClose} />}
    </Sheet>
  );
}
