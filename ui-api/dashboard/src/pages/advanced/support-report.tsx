/** Creates the report that is safe to post publicly, and shows it before it is copied. */

import { loadSupportReport } from '../../api/support';
import { useConnectionReason } from '../../components/use-action';
import { useRequest } from '../../components/use-request';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { CopyButton } from '../../ui/copy-button';
import { Failure } from '../../ui/states';

const texts = t.support.report;

export function SupportReport() {
  const unavailable = useConnectionReason();
  const { mutate, data, isPending, error } = useRequest({ mutationFn: loadSupportReport });
  const busy = isPending && texts.creating;
  const names = Object.entries(data?.names ?? {});
  return (
    <section>
      <h2>{texts.title}</h2>
      <p className="soft lead">{texts.lead}</p>
      <Button unavailable={unavailable || busy} onClick={() => mutate()}>
        {busy || texts.create}
      </Button>
      {error && <Failure title={texts.failed} error={error} />}
      {data && (
        <div className="to-copy long">
          <pre>{data.text}</pre>
          <CopyButton text={data.text} label={texts.title} />
        </div>
      )}
      {names.length > 0 && (
        <details>
          <summary>{texts.names}</summary>
          <ul>
            {names.map(([placeholder, { namespace, name }]) => (
              <li key={placeholder}>
                <code>{placeholder}</code> {namespace ? `${namespace}/${name}` : name}
              </li>
            ))}
          </ul>
        </details>
      )}
    </section>
  );
}
