import { useIntersection } from '@mantine/hooks';
import { type Package, usePicture } from '../../api/packages';
import { PackagePicture } from '../../kinds/app/picture';
import { t } from '../../texts/texts';

/** Only an icon on the screen is requested, because the server may have to download it. */
export function PackageIcon({ item }: { item: Package }) {
  const { ref, entry } = useIntersection();
  return (
    <span className="stone" ref={item.spec.iconUrl ? ref : undefined}>
      <PackagePicture item={item} name={item.spec.icon} isSeen={entry?.isIntersecting === true} />
    </span>
  );
}

export function Screenshot({ item, index }: { item: Package; index: number }) {
  const url = usePicture(item, index, true);
  return url ? <img className="screenshot" src={url} alt={t.add.about.screenshot(index + 1)} /> : null;
}
