/** Fields for any part of any kind, made from its schema. The server checks what is entered. */
import { Plus } from 'lucide-react';
import { type ReactNode, useId, useState } from 'react';
import type { Schema } from '../../api/schema';
import { sentenceCase } from '../../lib/format';
import type { FieldWords } from '../../texts/en/form';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field, Select, TextArea, Tick } from '../../ui/field';
import { type Form, listAt, type Path } from './form';
import './form.css';

interface SchemaFieldProps {
  form: Form;
  schema: Schema;
  path: Path;
  isRequired?: boolean;
}

const texts = t.form;
/** What a new item of a list starts with, where the server's default only exists for older files. */
const NEW_ITEMS: Record<string, object> = { 'spec.permissions.ports': { reach: 'Home' } };
const namesOf = (path: Path) => path.filter((part) => typeof part === 'string');

function wordsOf({ form, schema, path }: SchemaFieldProps): FieldWords {
  const [names, last] = [namesOf(path), path.at(-1)];
  const words = form.words?.[names.join('.')] ?? {
    label: sentenceCase(names.at(-1) ?? ''),
    hint: schema.description?.replaceAll('`', ''),
  };
  return typeof last === 'number' ? { label: texts.item(words.item ?? words.label, last + 1) } : words;
}

export function SchemaField(props: SchemaFieldProps) {
  const { items, properties } = props.schema;
  if (items) return <List {...props} items={items} />;
  if (!properties) return <Value {...props} />;
  return (
    <Group {...props}>
      <SchemaFields {...props} />
    </Group>
  );
}

/** The fields of an object: required ones first, groups last. */
export function SchemaFields({ form, schema: { properties = {}, required = [] }, path }: SchemaFieldProps) {
  const rank = ([name, field]: [string, Schema]) =>
    required.includes(name) ? 0 : field.items || field.properties ? 2 : 1;
  return Object.entries(properties)
    .sort((a, b) => rank(a) - rank(b))
    .map(([name, schema]) => (
      <SchemaField key={name} form={form} schema={schema} path={[...path, name]} isRequired={required.includes(name)} />
    ));
}

function Group({ children, ...props }: SchemaFieldProps & { children: ReactNode }) {
  const { label, hint } = wordsOf(props);
  const problem = props.form.problemAt(props.path);
  return (
    <fieldset className="field group">
      <legend>{label}</legend>
      {(problem ?? hint) && <p className={problem ? 'problem' : 'hint'}>{problem ?? hint}</p>}
      <div className={props.schema.items ? 'items' : 'members'}>{children}</div>
    </fieldset>
  );
}

function List({ items, ...props }: SchemaFieldProps & { items: Schema }) {
  const { form, path } = props;
  const paths = listAt(form, path).map((_, index) => [...path, index]);
  const { label, item } = wordsOf(props);
  return (
    <Group {...props}>
      {paths.map((itemPath) => (
        <div key={itemPath.join()} className="item">
          <SchemaField form={form} schema={items} path={itemPath} />
          <Button look="link" onClick={() => form.set(itemPath, undefined)}>
            {texts.remove}
            <span className="sr"> {wordsOf({ ...props, path: itemPath }).label}</span>
          </Button>
        </div>
      ))}
      <Button
        look="link"
        onClick={() =>
          form.set([...path, paths.length], items.properties ? { ...NEW_ITEMS[namesOf(path).join('.')] } : '')
        }
      >
        <Plus className="i" aria-hidden="true" />
        {texts.add}
        <span className="sr"> {item ?? label}</span>
      </Button>
    </Group>
  );
}

function Value(props: SchemaFieldProps) {
  const { form, schema, path, isRequired } = props;
  const { label, hint, options } = wordsOf(props);
  const shared = { label, hint, problem: form.problemAt(path) };
  const value = form.get(path) ?? schema.default;
  if (schema.type === 'object') return <p className="small soft">{texts.onlyAsText(label)}</p>;
  const isBoolean = schema.type === 'boolean';
  // A boolean with named options is a list, so that it can also be left unset.
  if (isBoolean && !options) {
    const off = isRequired || schema.default !== undefined ? false : undefined;
    return <Tick {...shared} checked={value === true} onChange={(isOn) => form.set(path, isOn || off)} />;
  }
  const names = schema.enum?.filter(Boolean) ?? (options && Object.keys(options));
  if (!names) return <TypedValue {...props} />;
  return (
    <Select
      {...shared}
      value={String(value ?? '')}
      onChange={({ target }) =>
        form.set(path, isBoolean && target.value ? target.value === 'true' : target.value || undefined)
      }
    >
      {schema.default === undefined && <option value="">{isRequired ? texts.choose : texts.automatic}</option>}
      {names.map((name) => (
        <option key={name} value={name}>
          {options?.[name] ?? name}
        </option>
      ))}
    </Select>
  );
}

function TypedValue(props: SchemaFieldProps) {
  const { form, schema, path, isRequired } = props;
  const { label, hint } = wordsOf(props);
  const value = String(form.get(path) ?? '');
  const list = useId();
  const suggestions = form.suggestions?.[namesOf(path).join('.')];
  const isNumber = schema.type === 'integer' || schema.type === 'number';
  // An item stays in its list while it is empty.
  const empty = typeof path.at(-1) === 'number' ? '' : undefined;
  const onChange = ({ target: { value: text } }: { target: { value: string } }) =>
    form.set(path, text === '' ? empty : isNumber ? Number(text) : text);
  const placeholder = schema.default?.toString() ?? (isRequired ? texts.required : undefined);
  const shared = { label, hint, problem: form.problemAt(path), value, placeholder, onChange, spellCheck: false };
  // A schema does not say which texts have several lines, and a one-line field would join them.
  const [hasLines, setHasLines] = useState(false);
  if (!hasLines && value.includes('\n')) setHasLines(true);
  if (hasLines) return <TextArea {...shared} rows={10} />;
  if (isNumber) return <Field {...shared} type="number" />;
  return (
    <>
      <Field
        {...shared}
        autoCapitalize="none"
        list={suggestions && list}
        onPaste={(event) => {
          const pasted = event.clipboardData.getData('text');
          if (!pasted.trim().includes('\n')) return;
          event.preventDefault();
          form.set(path, pasted);
        }}
      />
      {suggestions && (
        <datalist id={list}>
          {suggestions.map((text) => (
            <option key={text} value={text} />
          ))}
        </datalist>
      )}
    </>
  );
}
