import { Download } from 'lucide-react';
import { useConnectionReason } from '../../components/use-action';
import { useRequest } from '../../components/use-request';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure } from '../../ui/states';

export function DownloadButton({ label, download }: { label: string; download: () => Promise<void> }) {
  const unavailable = useConnectionReason();
  const { mutate, isPending, error } = useRequest({ mutationFn: download });
  const busy = isPending && t.support.preparing;
  return (
    <>
      <Button look="main" unavailable={unavailable || busy} onClick={() => mutate()}>
        <Download className="i" aria-hidden="true" />
        {busy || label}
      </Button>
      {error && <Failure title={t.support.downloadFailed} error={error} />}
    </>
  );
}
