/** The fields of an SMTP server, for a notification channel and for the mail server of apps. */
import type { MailServer } from '../../api/resources';
import { t } from '../../texts/texts';
import { Field, Select } from '../../ui/field';
import { VERBATIM } from '../sign-in/credential-form';
import './notifications.css';

const texts = t.notifications.form;

type Server = Pick<MailServer['spec'], 'host' | 'port' | 'security' | 'from'>;

/** No component, because the form counts the problems that are shown while it renders its fields. */
export function serverFields(server: Server | undefined, problem: (field: string) => string | undefined) {
  const about = (field: keyof Server) => ({ name: field, label: texts[field], problem: problem(field) });
  return (
    <>
      <Field {...about('host')} {...VERBATIM} defaultValue={server?.host} />
      <div className="field-pair">
        <Select {...about('security')} defaultValue={server?.security}>
          {Object.entries(texts.securities).map(([value, label]) => (
            <option key={value} value={value}>
              {label}
            </option>
          ))}
        </Select>
        <Field {...about('port')} type="number" min={1} max={65_535} defaultValue={server?.port ?? undefined} />
      </div>
      <Field {...about('from')} {...VERBATIM} type="email" hint={texts.fromHint} defaultValue={server?.from} />
    </>
  );
}

export function readServer(value: (name: string) => string): Server {
  return {
    host: value('host').trim(),
    port: Number(value('port')) || undefined,
    security: value('security') as Server['security'],
    from: value('from').trim(),
  };
}
