import { paths } from '../../paths';
import { t } from '../../texts/texts';

export function RemoteLine({ className }: { className?: string }) {
  return (
    <section className={className}>
      <h2>{t.remote.title}</h2>
      <p className="soft">
        {t.remote.line} <a href={paths.remote}>{t.remote.open}</a>
      </p>
      <p>
        <a href={paths.phone}>{t.remote.guide}</a>
      </p>
    </section>
  );
}
