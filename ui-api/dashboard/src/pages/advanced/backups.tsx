import { useQuery } from '@tanstack/react-query';
import { downloadBackup, loadCopies } from '../../api/backups';
import { bytes } from '../../lib/format';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Empty, Failure, Loading } from '../../ui/states';
import { Time } from '../../ui/time';
import { DownloadButton } from './download-button';
import { UpkeepPage } from './upkeep-page';

const texts = t.ownBackup;

export default function OwnBackupPage() {
  return (
    <UpkeepPage texts={texts}>
      <p className="lead">
        <a href={paths.backups}>{t.backups.open}</a>
      </p>
      <DownloadButton label={texts.download} download={downloadBackup} />
      <section>
        <h2>{texts.restore}</h2>
        <p className="soft lead">{texts.restoreText}</p>
        <a
          href={`${paths.manual('backup/configuration-database')}#restore-the-database`}
          target="_blank"
          rel="noreferrer"
        >
          {texts.restoreLink}
        </a>
      </section>
      <section>
        <h2>{texts.copies}</h2>
        <p className="soft lead">{texts.copiesText}</p>
        <Copies />
      </section>
    </UpkeepPage>
  );
}

function Copies() {
  const { data, error, refetch } = useQuery({ queryKey: ['copies'], queryFn: loadCopies });
  if (error) return <Failure title={t.shell.loadFailed(texts.copies)} error={error} onRetry={() => void refetch()} />;
  if (!data) return <Loading />;
  if (data.length === 0) return <Empty title={texts.noCopies} />;
  const { made, size, file } = texts.columns;
  return (
    <table className="table">
      <thead>
        <tr>
          {[made, size, file].map((title) => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {data.map((copy) => (
          <tr key={copy.path}>
            <td data-label={made}>
              <Time at={copy.time} />
            </td>
            <td data-label={size}>{bytes(copy.bytes)}</td>
            <td data-label={file}>
              <code>{copy.path}</code>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
