/** Whether an app or the dashboard is on the internet, and the button that changes it. */

import { useDomain } from '../api/domain';
import type { Exposure } from '../api/resources';
import { isHosted } from '../api/sign-in';
import { t } from '../texts/texts';
import { Button } from '../ui/button';
import { Sheet } from '../ui/sheet';
import { Failure } from '../ui/states';
import { SheetButton } from './sheet-button';
import { useAction } from './use-action';

const texts = t.exposure;

/** `url` is the address at which the proxy answers the internet. */
export function ExposureState({ exposure, url }: { exposure?: Exposure; url?: string }) {
  const { reason, message, advice = [], approved } = exposure?.status ?? {};
  const problem = reason === 'ApprovalRequired' ? texts.needsApproval : message && `${message.replaceAll('`', '"')}.`;
  return (
    <>
      <b>{url ?? texts.notYet}</b>
      <div>{problem || (approved && !url && texts.needsDomain)}</div>
      {url && !isHosted() && <div className="small soft">{[...advice, texts.check].join('. ')}</div>}
    </>
  );
}

interface ExposeProps {
  name: string;
  warnings: string[];
  /** Why it cannot be done now. */
  obstacle?: string;
  expose: () => Promise<unknown>;
}

export function ExposeButton(props: ExposeProps) {
  return (
    <SheetButton look="link" sheet={(onClose) => <ExposeSheet {...props} onClose={onClose} />}>
      {texts.expose}
    </SheetButton>
  );
}

function ExposeSheet({ name, warnings, obstacle, expose, onClose }: ExposeProps & { onClose: () => void }) {
  const { domain, isComplete } = useDomain();
  const { run, error, unavailable } = useAction(expose, onClose);
  const missing = obstacle ?? (isComplete && !domain?.status?.certificate && texts.needsDomain);
  return (
    <Sheet isOpen onClose={onClose} title={texts.question(name)}>
      {[...warnings, isHosted() ? texts.hosted.alternative : texts.warnings.alternative].map((warning) => (
        <p key={warning}>{warning}</p>
      ))}
      {missing && <Failure title={missing} />}
      {error && <Failure title={texts.failed} error={error} />}
      <div className="acts">
        <Button look="main" unavailable={missing || unavailable} onClick={() => run()}>
          {texts.yes}
        </Button>
        <Button look="plain" onClick={onClose}>
          {isHosted() ? texts.hosted.cancel : texts.cancel}
        </Button>
      </div>
    </Sheet>
  );
}

export function WithdrawButton({ withdraw }: { withdraw: () => Promise<unknown> }) {
  const { run, error, unavailable } = useAction(withdraw);
  return (
    <>
      <Button look="link" unavailable={unavailable} onClick={() => run()}>
        {texts.withdraw}
      </Button>
      {error && <Failure title={texts.failed} error={error} />}
    </>
  );
}
