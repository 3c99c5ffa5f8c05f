/** A user's links. An admin sees those of everybody, and decides whether links work on the internet. */
import { useState } from 'react';
import { type ShareLink, useLinkCheck, useLinks } from '../../api/links';
import { isMember } from '../../api/role';
import { useCurrentUser } from '../../api/session';
import { useUserNames } from '../../api/users';
import { LinksExposure } from '../../components/links-exposure';
import { useConnectionReason } from '../../components/use-action';
import { bytes, fullDate } from '../../lib/format';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Facts } from '../../ui/facts';
import { Empty, Forbidden, Loading } from '../../ui/states';
import { Time } from '../../ui/time';
import { AttachSheet, CopySheet, ExpirySheet, RevokeSheet, titleOf } from './link-dialogs';
import '../../ui/table.css';
import './link-list.css';

const texts = t.links;

const DIALOGS = { copy: CopySheet, edit: ExpirySheet, attach: AttachSheet, revoke: RevokeSheet };
type DialogName = keyof typeof DIALOGS;

const createdAt = ({ metadata }: ShareLink) => metadata.creationTimestamp ?? '';

export function LinkList() {
  const { items, isComplete, denial } = useLinks();
  const [open, setOpen] = useState<{ name: DialogName; link: ShareLink }>();
  const Dialog = open && DIALOGS[open.name];
  useLinkCheck();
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
                <span className="sr">{[texts.copy, texts.edit, texts.revoke].join(', ')}</span>
              </th>
            </tr>
          </thead>
          <tbody>
            {items
              .toSorted((a, b) => createdAt(b).localeCompare(createdAt(a)))
              .map((link) => (
                <LinkRow key={link.metadata.uid} link={link} onOpen={(name) => setOpen({ name, link })} />
              ))}
          </tbody>
        </table>
      )}
      {!isMember() && (
        <Facts>
          <LinksExposure />
        </Facts>
      )}
      {open && Dialog && <Dialog link={open.link} onClose={() => setOpen(undefined)} />}
    </>
  );
}

function LinkRow({ link, onOpen }: { link: ShareLink; onOpen: (dialog: DialogName) => void }) {
  const { metadata, spec, status } = link;
  const [names, unavailable] = [useUserNames(), useConnectionReason()];
  const { name: me, hasAccount } = useCurrentUser();
  const user = metadata.namespace ?? me;
  const isOwn = hasAccount && user === me;
  const state = status?.state ?? 'Active';
  const isEditable = state !== 'Disabled' && state !== 'Suspended';
  const canAttach = (isOwn || !hasAccount) && ['Missing', 'Replaced', 'Suspended'].includes(state);
  const button = (dialog: DialogName, label: string, fullLabel: (title: string) => string) => (
    <Button look="link" aria-label={fullLabel(titleOf(link))} unavailable={unavailable} onClick={() => onOpen(dialog)}>
      {label}
    </Button>
  );
  const end = spec.expiresAt ? fullDate(new Date(spec.expiresAt), false) : texts.forever;
  return (
    <tr>
      <th scope="row">
        <div>
          {titleOf(link)}
          {spec.path && <p className="small soft">{`${spec.share}/${spec.path}`}</p>}
          {user !== me && <p className="small soft">{texts.of(names.get(user) ?? user)}</p>}
        </div>
      </th>
      <td data-label={texts.purpose}>
        <div>
          {texts[spec.access ?? 'Download']}
          {state === 'Disabled' && (
            <p className="small">
              <a href={paths.restoreChecklist}>{t.restores.checklist.disabled}</a>
            </p>
          )}
          {texts.problems[state] && <p className="small">{texts.problems[state]}</p>}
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
      <td data-label={texts.ends}>{state === 'Expired' ? texts.expired : end}</td>
      <td>
        <div className="link-actions">
          {canAttach && button('attach', texts.attach, texts.attachAction)}
          {isOwn && isEditable && button('copy', texts.copy, texts.copyAction)}
          {(isOwn || !hasAccount) && isEditable && button('edit', texts.edit, texts.editAction)}
          {button('revoke', texts.revoke, texts.revokeAction)}
        </div>
      </td>
    </tr>
  );
}
