import type { Grant } from '../../api/plan';
import { isMember } from '../../api/role';
import { t } from '../../texts/texts';

/** A permission that an app requests, with the reason. */
export function GrantRow({
  grant: { id, sentence, reason, need, isGranted, obstacle, permissions },
  onGrant,
}: {
  grant: Grant;
  onGrant: (id: string, isGranted: boolean) => void;
}) {
  const [port] = permissions.ports ?? [];
  return (
    <>
      <label className="tick">
        <input
          type="checkbox"
          checked={isGranted}
          disabled={isMember()}
          onChange={(event) => onGrant(id, event.target.checked)}
        />
        <span>
          {sentence}
          <span className="small soft" style={{ display: 'block' }}>
            {[reason, need === 'Required' && t.add.plan.required, obstacle].filter(Boolean).join('. ')}.
          </span>
        </span>
      </label>
      {port && isGranted && (
        <label className="tick small" style={{ marginInlineStart: 'var(--s-6)' }}>
          <input
            type="checkbox"
            checked={port.reach === 'Everybody'}
            disabled={isMember()}
            onChange={(event) => onGrant(`${id}:everybody`, event.target.checked)}
          />
          <span>{t.reach.openPort}</span>
        </label>
      )}
    </>
  );
}
