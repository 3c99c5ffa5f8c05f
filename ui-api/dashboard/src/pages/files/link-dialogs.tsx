/** The dialogs for an existing share link: copy it again, change its expiry, attach it to another item, or revoke it. */
import { useState } from 'react';
import { nameOf } from '../../api/files';
import { attachLink, revokeLink, type ShareLink, setLinkExpiry, useRevealedLink } from '../../api/links';
import { ConfirmButtons } from '../../components/confirm-buttons';
import { useAction } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Field } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { Failure, Loading } from '../../ui/states';
import { currentLifetime, expiryOf, LinkLifetime } from './link-lifetime';
import { LinkUrl } from './link-sheet';

const texts = t.links;

interface DialogProps {
  link: ShareLink;
  onClose: () => void;
}

export const titleOf = ({ spec }: ShareLink) => nameOf(spec.path ?? '') || spec.share;

export function CopySheet({ link, onClose }: DialogProps) {
  const { data, error } = useRevealedLink(link);
  return (
    <Sheet isOpen onClose={onClose} title={texts.copyAction(titleOf(link))}>
      {error && <Failure title={texts.copyFailed} error={error} />}
      {!data && !error && <Loading />}
      {data && <LinkUrl link={data} onClose={onClose} />}
    </Sheet>
  );
}

export function ExpirySheet({ link, onClose }: DialogProps) {
  const current = currentLifetime(link.spec.expiresAt);
  const [lifetime, setLifetime] = useState<string>(current);
  const action = useAction(async () => {
    if (lifetime !== current) await setLinkExpiry(link, expiryOf(lifetime));
  }, onClose);
  return (
    <Sheet isOpen onClose={onClose} title={texts.editAction(titleOf(link))}>
      <LinkLifetime value={lifetime} expiresAt={link.spec.expiresAt} onChange={setLifetime} />
      <p className="small soft">{texts.editHint}</p>
      {action.error && <Failure title={texts.editFailed} error={action.error} />}
      <ConfirmButtons look="main" action={action} label={texts.save} onCancel={onClose} />
    </Sheet>
  );
}

export function AttachSheet({ link, onClose }: DialogProps) {
  const [location, setLocation] = useState([link.spec.share, link.spec.path].filter(Boolean).join('/'));
  const [share, ...names] = location.split('/').filter(Boolean);
  const action = useAction(() => attachLink(link, { share: share ?? '', path: names.join('/') }), onClose);
  return (
    <Sheet isOpen onClose={onClose} title={texts.attachAction(titleOf(link))}>
      <p>{texts.attachText}</p>
      <Field
        label={texts.item}
        hint={texts.attachHint}
        value={location}
        onChange={({ target }) => setLocation(target.value)}
      />
      {action.error && <Failure title={texts.attachFailed} error={action.error} />}
      <ConfirmButtons look="main" action={action} label={texts.attach} onCancel={onClose} />
    </Sheet>
  );
}

export function RevokeSheet({ link, onClose }: DialogProps) {
  const action = useAction(() => revokeLink(link), onClose);
  const title = texts.revokeAction(titleOf(link));
  return (
    <Sheet isOpen onClose={onClose} title={title}>
      {action.error && <Failure title={title} error={action.error} />}
      <p>{texts.revokeText}</p>
      <ConfirmButtons look="risk" action={action} label={texts.revoke} onCancel={onClose} />
    </Sheet>
  );
}
