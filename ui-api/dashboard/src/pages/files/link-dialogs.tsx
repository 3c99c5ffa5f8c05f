/** The dialogs for an existing share link: copy it again, change its expiry, attach it to another item, or revoke it. */
import { useState } from 'react';
import { nameOf } from '../../api/files';
import { attachLink, revokeLink, type ShareLink, setLinkExpiry, useRevealedLink } from '../../api/links';
import { useAction } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { Failure, Loading } from '../../ui/states';
import { DEFAULT_LIFETIME, expiryOf, LinkLifetime } from './link-lifetime';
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
  const [lifetime, setLifetime] = useState(DEFAULT_LIFETIME);
  const { run, unavailable, error } = useAction(() => setLinkExpiry(link, expiryOf(lifetime)), onClose);
  return (
    <Sheet isOpen onClose={onClose} title={texts.editAction(titleOf(link))}>
      <LinkLifetime value={lifetime} onChange={setLifetime} />
      <p className="small soft">{texts.editHint}</p>
      {error && <Failure title={texts.editFailed} error={error} />}
      <div className="acts">
        <Button look="main" unavailable={unavailable} onClick={() => run()}>
          {texts.save}
        </Button>
        <Button look="plain" onClick={onClose}>
          {t.shell.keepIt}
        </Button>
      </div>
    </Sheet>
  );
}

export function AttachSheet({ link, onClose }: DialogProps) {
  const [location, setLocation] = useState([link.spec.share, link.spec.path].filter(Boolean).join('/'));
  const [share, ...names] = location.split('/').filter(Boolean);
  const { run, unavailable, error } = useAction(
    () => attachLink(link, { share: share ?? '', path: names.join('/') }),
    onClose,
  );
  return (
    <Sheet isOpen onClose={onClose} title={texts.attachAction(titleOf(link))}>
      <p>{texts.attachText}</p>
      <Field
        label={texts.item}
        hint={texts.attachHint}
        value={location}
        onChange={({ target }) => setLocation(target.value)}
      />
      {error && <Failure title={texts.attachFailed} error={error} />}
      <div className="acts">
        <Button look="main" unavailable={unavailable} onClick={() => run()}>
          {texts.attach}
        </Button>
        <Button look="plain" onClick={onClose}>
          {t.shell.keepIt}
        </Button>
      </div>
    </Sheet>
  );
}

export function RevokeSheet({ link, onClose }: DialogProps) {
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
