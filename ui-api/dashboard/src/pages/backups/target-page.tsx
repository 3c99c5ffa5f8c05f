import { useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { useTargets } from '../../api/backup-targets';
import type { BackupTarget } from '../../api/resources';
import { useTitle } from '../../components/use-title';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Empty, Forbidden, Loading } from '../../ui/states';
import '../advanced/advanced.css';
import './backups.css';

/** The frame of the pages about the target that the address names. */
export function TargetPage({ title, children }: { title: string; children: (target: BackupTarget) => ReactNode }) {
  const { name } = useParams({ strict: false }) as { name: string };
  const { items, isComplete, denial } = useTargets();
  useTitle(title);
  if (denial) return <Forbidden denial={denial} />;
  if (!isComplete) return <Loading lines={6} />;
  const target = items.find(({ metadata }) => metadata.name === name);
  return (
    <div className="backups" key={target?.metadata.uid}>
      <p className="crumbs small">
        <a href={paths.backups}>{t.backups.title}</a>
      </p>
      {target ? children(target) : <Empty title={t.backups.target.notFound}>{t.shell.notFoundHint}</Empty>}
    </div>
  );
}
