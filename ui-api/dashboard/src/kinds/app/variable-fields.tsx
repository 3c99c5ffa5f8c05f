/** The environment of one service. */
import { useRef, useState } from 'react';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field, TextArea } from '../../ui/field';
import { removeVariable, type Service, setVariable, type Variable } from './compose-text';

const texts = t.configuration.parts;

interface VariableFieldsProps {
  /** The compose file. */
  text: string;
  service: Service;
  onChange: (text: string) => void;
}

export function VariableFields({ text, service, onChange }: VariableFieldsProps) {
  const [name, setName] = useState('');
  const [problem, setProblem] = useState<string>();
  const [added, setAdded] = useState<string>();
  const nameField = useRef<HTMLInputElement>(null);
  const { variables } = service;
  if (!variables) return <p className="small soft">{t.form.onlyAsText(texts.environment)}</p>;
  const add = () => {
    if (!/^[a-z_][\w.-]*$/i.test(name)) return setProblem(texts.badName);
    if (variables.some((variable) => variable.name === name)) return setProblem(texts.takenName);
    onChange(setVariable(text, service, name, ''));
    setAdded(name);
    setName('');
  };
  // A list may repeat a name, and the last one counts.
  const effective = [...new Map(variables.map((variable) => [variable.name, variable])).values()];
  return (
    <>
      <p className="hint">
        <b>{texts.environment}.</b> {texts.environmentHint}
      </p>
      {effective.map((variable) => (
        <div key={variable.name} className="item">
          <Value
            variable={variable}
            isNew={variable.name === added}
            onChange={(value) => onChange(setVariable(text, service, variable.name, value))}
          />
          <Button
            look="link"
            onClick={() => {
              onChange(removeVariable(text, service, variable));
              nameField.current?.focus();
            }}
          >
            {t.form.remove}
            <span className="sr"> {variable.name}</span>
          </Button>
        </div>
      ))}
      <div className="variable">
        <Field
          ref={nameField}
          label={texts.newName}
          problem={problem}
          spellCheck={false}
          autoCapitalize="characters"
          value={name}
          onKeyDown={({ key }) => key === 'Enter' && add()}
          onChange={({ target }) => {
            setName(target.value.trim());
            setProblem(undefined);
          }}
        />
        <Button aria-label={texts.addVariable} onClick={add}>
          {t.form.add}
        </Button>
      </div>
    </>
  );
}

interface ValueProps {
  variable: Variable;
  isNew: boolean;
  onChange: (value: string) => void;
}

/** A typed dollar sign stays one, unless the value already refers to a setting and is shown as the file has it. */
function Value({ variable: { name, value }, isNew, onChange }: ValueProps) {
  const refers = value.replaceAll('$$', '').includes('$');
  const [hasLines] = useState(value.includes('\n'));
  const shared = {
    label: name,
    hint: refers && texts.refers,
    value: refers ? value : value.split('$$').join('$'),
    spellCheck: false,
    autoCapitalize: 'none',
    autoFocus: isNew,
    onChange: ({ target }: { target: { value: string } }) =>
      onChange(refers ? target.value : target.value.split('$').join('$$')),
  };
  return hasLines ? <TextArea {...shared} rows={4} /> : <Field {...shared} />;
}
