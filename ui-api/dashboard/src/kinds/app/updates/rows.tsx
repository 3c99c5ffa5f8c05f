/** One row for each thing that is known about an app's updates. In a list of several apps, a row names its app. */

import { CircleArrowUp } from 'lucide-react';
import type { ReactNode } from 'react';
import { originOf } from '../../../api/ownership';
import type { App } from '../../../api/resources';
import { useNow } from '../../../lib/clock';
import { capitalise } from '../../../lib/field-name';
import { paths } from '../../../paths';
import { t } from '../../../texts/texts';
import { Mark } from '../../../ui/mark';
import { ProgressBar } from '../../../ui/progress';
import { Sentence } from '../../../ui/sentence';
import { Time } from '../../../ui/time';
import { describeMessage } from '../parts';
import { appName } from '../status';
import { RollbackButton, UpdateButton } from './buttons';
import { canUndo, describeOffer, describeOutcome, hasOffer, updateProgress } from './status';
import { TrialDecision } from './trial';
import './updates.css';

const texts = t.update;
export const OFFER_ICON = <CircleArrowUp className="i soft" aria-hidden="true" />;

export interface AppRowProps {
  app: App;
  isNamed?: boolean;
}

interface RowProps extends Partial<AppRowProps> {
  icon: ReactNode;
  title: ReactNode;
  at?: string | null;
  actions?: ReactNode;
  children?: ReactNode;
}

export function Row({ app, isNamed, icon, title, at, actions, children }: RowProps) {
  return (
    <li>
      {icon}
      <div>
        <h3>{app && isNamed ? <a href={paths.app(app.metadata, 'updates')}>{appName(app)}</a> : title}</h3>
        {at && <Time at={at} />}
        {isNamed && <div>{title}</div>}
        {children}
      </div>
      <div className="acts">{actions}</div>
    </li>
  );
}

export function ProgressRow(props: AppRowProps) {
  const progress = updateProgress(props.app);
  if (!progress) return null;
  const { summary, message } = props.app.status ?? {};
  const cancel = progress.canCancel && <RollbackButton app={props.app} label={texts.cancel} />;
  if (props.app.status?.update?.trial?.awaitsDecisionSince)
    return (
      <Row {...props} icon={<Mark name="wait" />} title={progress.short} actions={cancel}>
        <TrialDecision app={props.app} />
      </Row>
    );
  const obstacle =
    summary !== 'Progressing' && summary !== 'Ready' && message && describeMessage(message, props.app.metadata.name);
  return (
    <Row {...props} icon={<Mark name={obstacle ? 'wait' : 'busy'} />} title={progress.short} actions={cancel}>
      <p>
        <Sentence>{obstacle || (progress.detail ?? progress.hint)}</Sentence>
      </p>
      <ProgressBar done={progress.done} label={progress.title(appName(props.app))} />
    </Row>
  );
}

export function OfferRow(props: AppRowProps) {
  if (!hasOffer(props.app)) return null;
  const { title, detail } = describeOffer(props.app);
  return (
    <Row {...props} icon={OFFER_ICON} title={title} actions={<UpdateButton app={props.app} />}>
      <p>{detail}</p>
    </Row>
  );
}

export function FailedCheckRow(props: AppRowProps) {
  const error = props.app.status?.updateCheck?.error;
  if (!error) return null;
  return (
    <Row {...props} icon={<Mark name="wait" />} title={texts.check.failed}>
      <p>{capitalise(error)}</p>
    </Row>
  );
}

export function OutcomeRow(props: AppRowProps) {
  const { app } = props;
  const now = useNow();
  const update = app.status?.update;
  if (!update || updateProgress(app)) return null;
  const { mark, title, detail } = describeOutcome(update, now);
  const { undo, redo, again, review } = texts.outcome;
  const rollbackTo = app.status?.heldVersion?.rollbackTo;
  const isRollback = update.trigger === 'Rollback';
  const retry = update.hazards?.length ? review : isRollback ? again : t.shell.tryAgain;
  const actions = (
    <>
      {rollbackTo && !originOf(app) && <RollbackButton app={app} to={rollbackTo} label={undo} />}
      {update.held && !hasOffer(app) && <UpdateButton app={app} label={retry} />}
      {!update.finishedAt && !isRollback && <RollbackButton app={app} label={texts.cancel} />}
      {canUndo(update, now) && <RollbackButton app={app} label={isRollback ? redo : undo} />}
    </>
  );
  return (
    <Row {...props} icon={<Mark name={mark} />} title={title} at={update.finishedAt} actions={actions}>
      <p>{detail}</p>
      {update.message && (
        <p>
          <Sentence>{capitalise(describeMessage(update.message, app.metadata.name))}</Sentence>
        </p>
      )}
      {update.warnings?.map((warning) => (
        <p key={warning}>
          <Sentence>{warning}</Sentence>
        </p>
      ))}
    </Row>
  );
}
