import { itemOf, useTargets } from '../../api/backup-targets';
import type { FileShare } from '../../api/files';
import type { BackupTarget } from '../../api/resources';
import { paths } from '../../paths';
import { t } from '../../texts/texts';

const successTime = ({ status }: BackupTarget) => Date.parse(status?.lastSuccess?.time ?? '') || 0;

/** For admins. Leads to the newest backups of the Share's Folder, or to the page that sets backups up. */
export function BackupsLink({ folder, path }: { folder: FileShare; path: string }) {
  const [name = '', ...steps] = `${folder.folder}/${path}`.split('/').filter(Boolean);
  const item = itemOf('folder', { namespace: folder.namespace, name });
  const connected = useTargets()
    .items.filter(({ status }) => status?.repositoryId)
    .sort((a, b) => successTime(b) - successTime(a));
  const source = connected.find(({ spec }) => !spec.exclude?.includes(item)) ?? connected[0];
  return (
    <a href={source ? paths.restore(source.metadata.name, item, steps.join('/')) : paths.backups}>
      {t.versions.openBackups}
    </a>
  );
}
