import { MessageCircle } from 'lucide-react';
import { catalogName, usePackages } from '../../api/packages';
import { type AppRequest, removeAppRequest } from '../../api/personal';
import { type App, HOUSEHOLD } from '../../api/resources';
import { isMember } from '../../api/role';
import { useAction } from '../../components/use-action';
import { awaitsSetup } from '../../kinds/app/status';
import { Row } from '../../kinds/app/updates/rows';
import { displayName } from '../../lib/known-apps';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure } from '../../ui/states';
import { REQUESTS_ID } from './pointers';

const texts = t.home.requests;

interface RequestProps {
  apps: App[];
  onInstall: (name: string) => void;
}

/** Admins see what members have asked for, and members what they are waiting for. */
export function AppRequests({ requests, ...props }: RequestProps & { requests: AppRequest[] }) {
  if (requests.length === 0) return null;
  return (
    <section className="news" id={REQUESTS_ID} tabIndex={-1}>
      <h2 className="sr">{texts.title}</h2>
      <ul className="updates">
        {requests.map((request) => (
          <RequestRow key={`${request.person}/${request.package}`} request={request} {...props} />
        ))}
      </ul>
    </section>
  );
}

function RequestRow({ request, apps, onInstall }: RequestProps & { request: AppRequest }) {
  const offer = usePackages().data?.find(({ metadata }) => metadata.name === request.package);
  const remove = useAction(() => removeAppRequest(request));
  const title = offer?.spec.title ?? displayName(request.package);
  const installed = apps.find(
    (app) => app.metadata.namespace === HOUSEHOLD && (catalogName(app) ?? app.metadata.name) === request.package,
  );
  const name = <span className="sr">{title}: </span>;
  const actions = (
    <>
      <Button look="plain" unavailable={remove.unavailable} onClick={() => remove.run()}>
        {name}
        {isMember() ? texts.withdraw : texts.decline}
      </Button>
      {installed && !awaitsSetup(installed) && (
        <a className="btn" href={paths.app(installed.metadata, 'configuration')}>
          {name}
          {texts.letIn}
        </a>
      )}
      {!isMember() && !installed && offer && (
        <Button unavailable={remove.unavailable} onClick={() => onInstall(request.package)}>
          {name}
          {t.add.install}
        </Button>
      )}
    </>
  );
  const obstacle = installed && (awaitsSetup(installed) ? texts.awaitsSetup : texts.isClosed);
  return (
    <Row
      icon={<MessageCircle className="i soft" aria-hidden="true" />}
      title={isMember() ? texts.own(title) : texts.of(request.displayName, title)}
      at={request.askedAt}
      actions={actions}
    >
      <p>{isMember() ? texts.waiting : (obstacle ?? offer?.spec.summary)}</p>
      {remove.error && <Failure title={t.app.menu.failed} error={remove.error} />}
    </Row>
  );
}
