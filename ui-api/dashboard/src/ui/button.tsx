import type { ComponentProps, ReactNode } from 'react';
import './button.css';

interface ButtonProps extends ComponentProps<'button'> {
  look?: 'main' | 'plain' | 'risk' | 'link' | 'more';
  /** Why it cannot be used now. It stays reachable with the keyboard, so that the reason can be read. */
  unavailable?: string | false;
  children: ReactNode;
}

export function Button({ look, unavailable, onClick, className = '', ...rest }: ButtonProps) {
  const isOwnClass = look === 'link' || look === 'more';
  // The second click of a double click can come after the response, or hit the button of the next step.
  const actsOnce = look === 'main' || look === 'risk' || rest.type === 'submit';
  return (
    <button
      type="button"
      {...rest}
      className={`${isOwnClass ? look : `btn ${look ?? ''}`} ${className}`.trim()}
      aria-disabled={unavailable ? true : undefined}
      title={unavailable || rest.title}
      onClick={(event) => (unavailable || (actsOnce && event.detail > 1) ? event.preventDefault() : onClick?.(event))}
    />
  );
}
