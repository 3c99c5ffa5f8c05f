/** The image, version and variables of each service of an app's compose file, as fields. */
import { useState } from 'react';
import { catalogName } from '../../api/packages';
import type { App } from '../../api/resources';
import type { Form } from '../../components/form/form';
import { shortImage } from '../../lib/images';
import { t } from '../../texts/texts';
import { Field } from '../../ui/field';
import { listServices, type Service, setImage, splitReference } from './compose-text';
import { VariableFields } from './variable-fields';

const texts = t.configuration.parts;
const COMPOSE = ['spec', 'compose'];

export default function PartFields({ app, form }: { app: App; form: Form }) {
  const text = String(form.get(COMPOSE) ?? '');
  const services = listServices(text);
  const isOwn = catalogName(app) === undefined;
  // An update replaces the file of an app of the Store. Its image is only shown to repair a download.
  const isRepair = app.status?.reason?.startsWith('Image') === true;
  if (services.length === 0 || !(isOwn || isRepair)) return null;
  const onChange = (next: string) => form.set(COMPOSE, next);
  const saved = listServices(app.spec.compose ?? '');
  /** The image that runs instead of the saved one, until the user enters another. */
  const runningImage = ({ name, image }: Service) =>
    saved.some((service) => service.name === name && service.image?.reference === image?.reference)
      ? app.status?.heldVersion?.runningImages?.[name]
      : undefined;
  return (
    <>
      <h2>{texts.title}</h2>
      {services.map((service) => (
        <fieldset key={service.name} className="field group">
          <legend className={services.length > 1 ? undefined : 'sr'}>{service.name}</legend>
          <div className="members">
            {service.image ? (
              <ImageFields
                reference={service.image.reference}
                running={runningImage(service)}
                onChange={(reference) => onChange(setImage(text, service, reference))}
              />
            ) : (
              <p className="small soft">{t.form.onlyAsText(texts.image)}</p>
            )}
            {isOwn && <VariableFields text={text} service={service} onChange={onChange} />}
          </div>
        </fieldset>
      ))}
    </>
  );
}

type Image = ReturnType<typeof splitReference>;

/** A name that is pasted with its version wins. The digest of the old version is dropped. */
const join = ({ name, version }: Image) => (version && !splitReference(name).version ? `${name}:${version}` : name);

interface ImageFieldsProps {
  reference: string;
  running: string | undefined;
  onChange: (reference: string) => void;
}

function ImageFields({ reference, running, onChange }: ImageFieldsProps) {
  // A half-typed name, such as `server:5000`, must not be split.
  const [typed, setTyped] = useState<Image>();
  const image = typed && join(typed) === reference ? typed : splitReference(running ?? reference);
  const hint = running ? t.ownership.version.differs(shortImage(reference), shortImage(running)) : texts.versionHint;
  const field = (part: keyof Image) => ({
    value: image[part],
    spellCheck: false,
    autoCapitalize: 'none',
    onBlur: () => setTyped(undefined),
    onChange: ({ target }: { target: { value: string } }) => {
      const next = { ...image, [part]: target.value.trim() };
      setTyped(next);
      onChange(join(next));
    },
  });
  return (
    <>
      <Field label={texts.image} hint={texts.imageHint} {...field('name')} />
      <Field label={texts.version} hint={hint} placeholder="latest" {...field('version')} />
    </>
  );
}
