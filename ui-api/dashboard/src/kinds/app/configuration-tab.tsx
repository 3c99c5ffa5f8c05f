import { useState } from 'react';
import type { Resource } from '../../api/resources';
import { ApprovalSheet, useApprovalIssue } from '../../components/approval-step';
import { FormOrText } from '../../components/editor/form-or-text';
import { Plan } from '../../components/editor/plan';
import { useDraft } from '../../components/editor/use-draft';
import { previewWords } from './effects';
import { SettingsForm } from './settings-form';
import { useExistingApp } from './use-app';

export default function ConfigurationTab() {
  const { app } = useExistingApp();
  const draft = useDraft(app as unknown as Resource, 'apps');
  const issue = useApprovalIssue({ kind: 'App', namespace: app.metadata.namespace, name: app.metadata.name });
  // Only a request that was saved here opens the sheet by itself.
  const [hasSaved, setSaved] = useState(false);
  if (draft.isSaving && !hasSaved) setSaved(true);
  const close = () => setSaved(false);
  return (
    <div className="work">
      <FormOrText kind="App" draft={draft}>
        {(form, spec) => <SettingsForm app={app} form={form} spec={spec} />}
      </FormOrText>
      <Plan draft={draft} {...previewWords(app)} />
      {hasSaved && <ApprovalSheet issue={issue} onClose={close} onApproved={close} />}
    </div>
  );
}
