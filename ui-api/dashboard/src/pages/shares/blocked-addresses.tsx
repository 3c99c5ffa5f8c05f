/** The addresses that were blocked in the last day after repeated wrong SMB passwords. */
import { unblockSmbAddress, useSmbBlocks } from '../../api/shares';
import { list } from '../../components/issue-words';
import { useAction } from '../../components/use-action';
import { duration } from '../../lib/format';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure } from '../../ui/states';

const texts = t.shares.blocked;

export function BlockedAddresses({ nameOf }: { nameOf: (user: string) => string }) {
  const { data: blocks, refetch } = useSmbBlocks();
  const { run, unavailable, error } = useAction(unblockSmbAddress, () => void refetch());
  if (!blocks?.length) return null;
  return (
    <section>
      <h2>{texts.title}</h2>
      <p className="soft">{texts.lead}</p>
      {error && <Failure title={texts.failed} error={error} />}
      <table className="table">
        <thead>
          <tr>
            <th>{texts.address}</th>
            <th>{texts.users}</th>
            <th>{t.shares.columns.state}</th>
            <th>
              <span className="sr">{texts.unblock}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {blocks.map(({ address, users, remainingSeconds }) => {
            const label = remainingSeconds > 0 ? texts.unblock : texts.dismiss;
            return (
              <tr key={address}>
                <th scope="row">{address}</th>
                <td data-label={texts.users}>{list(users.map(nameOf))}</td>
                <td data-label={t.shares.columns.state}>
                  {remainingSeconds > 0 ? texts.remaining(duration(remainingSeconds * 1000)) : texts.ended}
                </td>
                <td>
                  <Button
                    look="link"
                    aria-label={`${label}: ${address}`}
                    unavailable={unavailable}
                    onClick={() => run(address)}
                  >
                    {label}
                  </Button>
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </section>
  );
}
