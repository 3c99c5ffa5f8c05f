import { type ComponentProps, type ReactNode, useState } from 'react';
import { Button } from '../ui/button';
import { useConnectionReason } from './use-action';

interface SheetButtonProps extends ComponentProps<typeof Button> {
  sheet: (onClose: () => void) => ReactNode;
}

/** Opens a sheet that needs the server. The sheet exists only while it is open. */
export function SheetButton({ sheet, ...button }: SheetButtonProps) {
  const unavailable = useConnectionReason();
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button {...button} unavailable={unavailable} onClick={() => setOpen(true)} />
      {isOpen && sheet(() => setOpen(false))}
    </>
  );
}
