import { isFromOtherCatalog, usePackageOf, usePackages } from '../../api/packages';
import type { App } from '../../api/resources';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Fact } from '../../ui/facts';

/** Leads from an installed app to its description and links. */
export function AboutFact({ app }: { app: App }) {
  const item = usePackageOf(app);
  const { isSuccess } = usePackages(isFromOtherCatalog(app));
  if (!item) {
    const isWithdrawn = isSuccess && isFromOtherCatalog(app);
    return isWithdrawn ? <Fact label={t.add.about.label}>{t.add.about.withdrawn}</Fact> : null;
  }
  return (
    <Fact label={t.add.about.label} note={<a href={paths.package(item.metadata.name)}>{t.add.about.readMore}</a>}>
      {item.spec.summary}
    </Fact>
  );
}
