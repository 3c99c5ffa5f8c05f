import { SheetButton } from '../../components/sheet-button';
import { Sheet } from '../../ui/sheet';
import { CredentialForm } from '../sign-in/credential-form';

interface RemoveButtonProps {
  label: string;
  title: string;
  /** One paragraph, or several. */
  effect: string | string[];
  remove: () => Promise<unknown>;
}

/** Asks before it ends a connection, which may be the reader's only way home. */
export function RemoveButton({ label, title, effect, remove }: RemoveButtonProps) {
  const sheet = (onClose: () => void) => (
    <Sheet isOpen onClose={onClose} title={title}>
      <CredentialForm button={label} send={() => remove().then(onClose)}>
        {() => [effect].flat().map((paragraph) => <p key={paragraph}>{paragraph}</p>)}
      </CredentialForm>
    </Sheet>
  );
  return (
    <SheetButton look="plain" sheet={sheet}>
      {label}
    </SheetButton>
  );
}
