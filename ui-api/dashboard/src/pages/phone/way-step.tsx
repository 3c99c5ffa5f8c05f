/** The guide's first step, for admins: it judges the line, and offers what that line needs next. */
import { useMutation } from '@tanstack/react-query';
import { useEffect } from 'react';
import { useDomain } from '../../api/domain';
import { useLine } from '../../api/line';
import type { RemoteAccess } from '../../api/resources';
import { useConnectionReason } from '../../components/use-action';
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
  const { mutate: judge, error } = useMutation({ mutationFn: () => check() });
  const isChosen = Boolean(access?.spec.relay ?? access?.spec.ipv6);
  const needsLine = !isChosen && !line;
  useEffect(() => {
    if (needsLine) judge();
  }, [needsLine, judge]);
  const isJudging = needsLine && !error;
  const missing = isJudging ? [] : listMissing(access, line);
  const [next] = missing;
  return (
    <>
      <h1>{texts.heading}</h1>
      {!isChosen && (line || isJudging) && (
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
