/** Says that an app runs another version than its configuration declares, and offers the way to the declared one. */
import type { App } from '../../../api/resources';
import { shortImage } from '../../../lib/images';
import { t } from '../../../texts/texts';
import { Mark } from '../../../ui/mark';
import { RollbackButton, UpdateButton } from './buttons';
import { Row } from './rows';

const texts = t.ownership.version;

export function HeldVersionRow({ app }: { app: App }) {
  const held = app.status?.heldVersion;
  const waiting = held?.waitingChanges?.join(', ');
  if (!held || (held.declared === held.running && !waiting)) return null;
  const [declared, running] = [shortImage(held.declared), shortImage(held.running)];
  const differs = held.declared !== held.running;
  const title = differs ? texts.differs(declared, running) : texts.waiting;
  const action = held.rollbackTo ? (
    <RollbackButton app={app} to={held.rollbackTo} label={texts.rollBack(declared)} />
  ) : (
    <UpdateButton app={app} label={t.shell.tryAgain} />
  );
  return (
    <ul className="updates">
      <Row icon={<Mark name="flaw" />} title={title} actions={action}>
        {differs && <p>{held.rollbackTo ? texts.rollbackHint : texts.retryHint(running)}</p>}
        {waiting && (
          <p>
            {differs && texts.waiting} <code>{waiting}</code>
          </p>
        )}
      </Row>
    </ul>
  );
}
