import { lazy, Suspense } from 'react';
import { usesOidc } from '../../api/oidc';
import type { App } from '../../api/resources';
import { SheetButton } from '../../components/sheet-button';
import { t } from '../../texts/texts';
import { Fact } from '../../ui/facts';

const OidcSheet = lazy(() => import('./oidc-sheet'));

const texts = t.oidc;

export function OidcFact({ app }: { app: App }) {
  const isOn = usesOidc(app);
  const sheet = (onClose: () => void) => (
    <Suspense>
      <OidcSheet app={app} onClose={onClose} />
    </Suspense>
  );
  const action = (
    <SheetButton look="link" sheet={sheet}>
      {isOn ? texts.show : texts.setUp}
      <span className="sr"> {texts.label}</span>
    </SheetButton>
  );
  return (
    <Fact label={texts.label} note={isOn ? texts.onNote : texts.offNote} action={action}>
      {isOn ? texts.on : texts.off}
    </Fact>
  );
}
