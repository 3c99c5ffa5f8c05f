import { type ComponentProps, type ReactNode, useId } from 'react';
import './field.css';

export interface Words {
  label: ReactNode;
  hint?: ReactNode;
  problem?: string;
}

/** Connects a control with its label and its hint or problem. */
export function Labelled({ label, hint, problem, control }: Words & { control: (attributes: object) => ReactNode }) {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {control({
        id,
        className: 'input',
        'aria-invalid': problem ? true : undefined,
        'aria-describedby': `${id}-about`,
      })}
      <About id={`${id}-about`} hint={hint} problem={problem} />
    </div>
  );
}

function About({ id, hint, problem }: Omit<Words, 'label'> & { id: string }) {
  return (
    <p id={id} className={problem ? 'problem' : 'hint'} role={problem ? 'alert' : undefined}>
      {problem || hint}
    </p>
  );
}

export function Field({ label, hint, problem, ...rest }: Words & ComponentProps<'input'>) {
  return <Labelled {...{ label, hint, problem }} control={(attributes) => <input {...attributes} {...rest} />} />;
}

export function TextArea({ label, hint, problem, ...rest }: Words & ComponentProps<'textarea'>) {
  return <Labelled {...{ label, hint, problem }} control={(attributes) => <textarea {...attributes} {...rest} />} />;
}

export function Select({ label, hint, problem, ...rest }: Words & ComponentProps<'select'>) {
  return <Labelled {...{ label, hint, problem }} control={(attributes) => <select {...attributes} {...rest} />} />;
}

export function Tick({
  label,
  checked,
  onChange,
  ...about
}: Words & { checked: boolean; onChange: (isOn: boolean) => void }) {
  const id = useId();
  return (
    <div className="field">
      <label className="tick">
        <input
          type="checkbox"
          aria-describedby={id}
          checked={checked}
          onChange={({ target }) => onChange(target.checked)}
        />
        {label}
      </label>
      <About id={id} {...about} />
    </div>
  );
}

interface ChoiceProps<T extends string> {
  label: string;
  options: readonly { value: T; label: string }[];
  value: T;
  onChange: (value: T) => void;
}

/** A few options side by side, one of which is chosen. */
export function Choice<T extends string>({ label, options, value, onChange }: ChoiceProps<T>) {
  const name = useId();
  return (
    <fieldset className="choice">
      <legend className="sr">{label}</legend>
      {options.map((option) => (
        <label key={option.value}>
          <input type="radio" name={name} checked={option.value === value} onChange={() => onChange(option.value)} />
          {option.label}
        </label>
      ))}
    </fieldset>
  );
}
