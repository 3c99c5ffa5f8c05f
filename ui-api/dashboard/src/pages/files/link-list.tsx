/** A person's links. An admin sees those of everybody, and decides whether links work on the internet. */
import { useState } from 'react';
import { nameOf } from '../../api/files';
import { revokeLink, type ShareLink, useLinks } from '../../api/links';
import { usePeopleNames } from '../../api/people';
import { isMember } from '../../api/role';
import { usePerson } from '../../api/session';
import { LinksExposure } from '../../components/links-exposure';
import { useAction, useConnectionReason } from '../../components/use-action';
import { useNow } from '../../lib/clock';
import { bytes, fullDate } from '../../lib/format';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Facts } from '../../ui/facts';
import { Sheet } from '../../ui/sheet';
import { Empty, Failure, Forbidden, Loading } from '../../ui/states';
import { Time } from '../../ui/time';
import '../../ui/table.css';

const texts = t.links;

const titleOf = ({ spec }: ShareLink) => nameOf(spec.path ?? '') || spec.share;
const createdAt = ({ metadata }: ShareLink) => metadata.creationTimestamp ?? '';

export function LinkList() {
  const { items, isComplete, denial } = useLinks();
  const [revoked, setRevoked] = useState<ShareLink>();
  if (denial) return <Forbidden />;
  return (
    <>
      {!isComplete && <Loading />}
      {isComplete && items.length === 0 && <Empty title={texts.empty}>{texts.emptyHint}</Empty>}
      {items.length > 0 && (
        <table className="table">
          <thead>
            <tr>
              {[texts.item, texts.purpose, texts.visits, texts.ends].map((title) => (
                <th key={title} scope="col">
                  {title}
                </th>
              ))}
              <th scope="col">
                <span className="sr">{texts.revoke}</span>
              </th>
            </tr>
          </thead>
          <tbody>
            {items
              .toSorted((a, b) => createdAt(b).localeCompare(createdAt(a)))
              .map((link) => (
                <LinkRow key={link.metadata.uid} link={link} onRevoke={() => setRevoked(link)} />
              ))}
          </tbody>
        </table>
      )}
      {!isMember() && (
        <Facts>
          <LinksExposure />
        </Facts>
      )}
      {revoked && <RevokeSheet link={revoked} onClose={() => setRevoked(undefined)} />}
    </>
  );
}

function LinkRow({ link, onRevoke }: { link: ShareLink; onRevoke: () => void }) {
  const { metadata, spec, status } = link;
  const [names, me, now, unavailable] = [usePeopleNames(), usePerson().name, useNow(), useConnectionReason()];
  const person = metadata.namespace ?? me;
  const end = spec.expiresAt ? new Date(spec.expiresAt) : undefined;
  const endOrExpired = end && (end <= now ? texts.expired : fullDate(end, false));
  return (
    <tr>
      <th scope="row">
        <div>
          {titleOf(link)}
          {spec.path && <p className="small soft">{`${spec.share}/${spec.path}`}</p>}
          {person !== me && <p className="small soft">{texts.of(names.get(person) ?? person)}</p>}
        </div>
      </th>
      <td data-label={texts.purpose}>
        <div>
          {texts[spec.access ?? 'Download']}
          {spec.disabled && (
            <p className="small">
              <a href={paths.restoreChecklist}>{t.restores.checklist.disabled}</a>
            </p>
          )}
          {spec.hasPassword && <p className="small soft">{texts.withPassword}</p>}
          {spec.access === 'Upload' && (
            <p className="small soft">{texts.received(bytes(status?.receivedBytes ?? 0), bytes(spec.maxBytes ?? 0))}</p>
          )}
        </div>
      </td>
      <td data-label={texts.visits}>
        <div>
          {status?.visits ?? 0}
          <p className="small soft">{status?.lastVisitAt && <Time at={status.lastVisitAt} />}</p>
        </div>
      </td>
      <td data-label={texts.ends}>{endOrExpired ?? texts.forever}</td>
      <td>
        <div>
          <Button
            look="link"
            aria-label={texts.revokeAction(titleOf(link))}
            unavailable={unavailable}
            onClick={onRevoke}
          >
            {texts.revoke}
          </Button>
        </div>
      </td>
    </tr>
  );
}

function RevokeSheet({ link, onClose }: { link: ShareLink; onClose: () => void }) {
  const { run, unavailable, error } = useAction(() => revokeLink(link), onClose);
  const action = texts.revokeAction(titleOf(link));
  return (
    <Sheet isOpen onClose={onClose} title={action}>
      {error && <Failure title={action} error={error} />}
      <p>{texts.revokeText}</p>
      <div className="acts">
        <Button look="risk" unavailable={unavailable} onClick={() => run()}>
          {texts.revoke}
        </Button>
        <Button look="plain" onClick={onClose}>
          {t.shell.keepIt}
        </Button>
      </div>
    </Sheet>
  );
}
