/** The settings that users change most. Everything else is in the text. */

import { lazy, Suspense, useState } from 'react';
import type { Access } from '../../api/app-access';
import { useObjects } from '../../api/live';
import { usePackageOf } from '../../api/packages';
import { type App, DISPLAY_NAME } from '../../api/resources';
import { isMember } from '../../api/role';
import { type Schema, schemaAt } from '../../api/schema';
import { FocusTarget } from '../../components/focus-target';
import { type Form, listAt } from '../../components/form/form';
import { SchemaField } from '../../components/form/schema-field';
import { cores, fieldValue } from '../../lib/format';
import { t } from '../../texts/texts';
import { Field, Select } from '../../ui/field';
import { AccessFields } from './access';
import { LanField } from './lan';
import { PasswordsButton } from './passwords';
import { Answer } from './plan-questions';
import { RequestedGrants } from './requested-grants';
import { appName } from './status';

const PartFields = lazy(() => import('./part-fields'));
const FolderGrants = lazy(() => import('./folder-grants'));
const OwnFolder = lazy(() => import('./own-folder'));
const UpdateSettings = lazy(() => import('./updates/settings'));

const texts = t.configuration.form;
const NAME = ['metadata', 'annotations', DISPLAY_NAME];
const ACCESS = ['spec', 'access'];
const GRANTS = ['ports', 'devices', 'apps', 'capabilities', 'hostNetwork', 'mail'];
const LIMITS = [
  {
    name: 'memoryLimit',
    label: texts.memory,
    options: ['512Mi', '1Gi', '2Gi', '4Gi', '8Gi', '16Gi'],
    nameOf: fieldValue,
  },
  { name: 'cpuLimit', label: texts.processor, options: ['1', '2', '4', '8'], nameOf: cores },
  { name: 'processLimit', label: texts.processes, options: [512, 4096, 16384], nameOf: String },
];

const useNames = (plural: string) => [...new Set(useObjects(plural).items.map(({ metadata }) => metadata.name))];

export function SettingsForm({ app, form, spec }: { app: App; form: Form; spec: Schema }) {
  const suggestions = {
    'spec.permissions.apps': useNames('apps').filter((name) => name !== app.metadata.name),
  };
  const access = (form.get(ACCESS) as Access | undefined) ?? app.spec.access;
  // What is granted is never out of sight, and neither is what keeps an app from working.
  const isGranted = GRANTS.some((name) => [form.get(['spec', 'permissions', name])].flat().some(Boolean));
  const [isOpen, setOpen] = useState(
    isGranted || ['Failed', 'Degraded', 'NeedsYou'].includes(app.status?.summary ?? ''),
  );
  const worded = { ...form, words: t.form.app, suggestions };
  const field = (...path: string[]) => (
    <SchemaField key={path.join()} form={worded} schema={schemaAt(spec, path) ?? {}} path={['spec', ...path]} />
  );
  return (
    <>
      <Field
        label={texts.name}
        hint={texts.nameHint}
        maxLength={40}
        placeholder={appName({ metadata: { name: app.metadata.name } })}
        value={String(form.get(NAME) ?? '')}
        onChange={({ target }) => form.set(NAME, target.value)}
      />
      <Suspense>
        <PartFields app={app} form={form} />
      </Suspense>
      <Values app={app} form={form} />
      <h2>{t.access.title}</h2>
      <AccessFields
        app={app}
        value={access}
        problem={form.problemAt([...ACCESS, 'people'])}
        onChange={(value) => form.set(ACCESS, value)}
      />
      {access && access.who !== 'Everyone' && field('access', 'publicPaths')}
      <h2>{texts.permissions}</h2>
      {field('permissions', 'internet')}
      {isMember() ? (
        <>
          <Suspense>
            <OwnFolder form={form} />
          </Suspense>
          <p className="small soft">{t.access.askAdmin}</p>
        </>
      ) : (
        <>
          <LanField app={app} form={form} />
          <RequestedGrants app={app} form={form} />
          <Suspense>
            <FolderGrants app={app} form={form} />
          </Suspense>
        </>
      )}
      <Suspense>
        <UpdateSettings app={app} form={form} />
      </Suspense>
      <details className="rare-settings" open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>{texts.more}</summary>
        <div>
          {!isMember() && (
            <>
              {GRANTS.map((name) => field('permissions', name))}
              <h2>{texts.addresses}</h2>
              {field('mainPort')}
              {field('webPort')}
              {field('hostNames')}
            </>
          )}
          <h2>{texts.limits}</h2>
          {LIMITS.map((limit) => (
            <Limit key={limit.name} form={form} {...limit} />
          ))}
          <FocusTarget name="startup">{field('healthDeadlineSeconds')}</FocusTarget>
          {field('migrationDeadlineSeconds')}
          <h2>{texts.care}</h2>
          {field('backup', 'mode')}
          {field('dataPolicy')}
          {field('driftPolicy')}
        </div>
      </details>
    </>
  );
}

/** The answers from the installation, with the questions of the package if it is in the catalog. */
function Values({ app, form }: { app: App; form: Form }) {
  const questions = usePackageOf(app)?.spec.questions ?? [];
  const paths = listAt(form, ['spec', 'values']).map((_, index) => ['spec', 'values', index]);
  const plain = paths.filter((path) => !form.get([...path, 'valueFrom']));
  if (paths.length === 0) return null;
  return (
    <>
      <h2>{texts.own}</h2>
      {plain.map((path) => {
        const [name, value] = [String(form.get([...path, 'name'])), [...path, 'value']];
        return (
          <Answer
            key={name}
            question={questions.find((question) => question.name === name) ?? { title: name, type: 'Text' }}
            value={String(form.get(value) ?? '')}
            problem={form.problemAt(value)}
            onChange={(text) => form.set(value, text)}
          />
        );
      })}
      {plain.length < paths.length && (
        <p>
          <PasswordsButton app={app} />
        </p>
      )}
    </>
  );
}

function Limit({ form, name, label, options, nameOf }: { form: Form } & (typeof LIMITS)[number]) {
  const path = ['spec', 'resources', name];
  const value = form.get(path);
  const all = [...new Set([...options, value])].filter(Boolean);
  return (
    <Select
      label={label}
      problem={form.problemAt(path)}
      value={String(value ?? '')}
      onChange={({ target }) =>
        form.set(
          path,
          all.find((limit) => String(limit) === target.value),
        )
      }
    >
      <option value="">{t.form.automatic}</option>
      {all.map(String).map((limit) => (
        <option key={limit} value={limit}>
          {nameOf(limit)}
        </option>
      ))}
    </Select>
  );
}
