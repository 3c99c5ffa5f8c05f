import { listedAs, obstacleOf, type Package, sourceOf } from '../../api/packages';
import { findKnownApp } from '../../lib/known-apps';
import { findByWords, keywordsOf } from '../../lib/search';
import { t } from '../../texts/texts';

/** Hearth's own packages come first, and those that cannot run here last. */
const rank = (item: Package) => (obstacleOf(item) ? 2 : sourceOf(item) ? 1 : 0);

/** Each app once, however many catalogues offer it. */
export function listPackages(packages: Package[]): Package[] {
  return packages.filter((item) => listedAs(item) === item.metadata.name).sort((a, b) => rank(a) - rank(b));
}

/** Other catalogues have apps whose name only contains a well-known one, such as Ghostfolio. */
export function keywordsOfPackage(item: Package): string {
  const { icon } = item.spec;
  const isKnown = !sourceOf(item) || findKnownApp(icon)?.id === icon.replaceAll('-', '');
  return isKnown ? keywordsOf(icon) : '';
}

export function searchPackages(packages: Package[], search: string): Package[] {
  return findByWords(packages, search, (item) => {
    const { title, summary, categories, description } = item.spec;
    const groups = categories.flatMap((name) => [name, t.add.categories[name]]);
    return [`${title} ${item.metadata.name}`, keywordsOfPackage(item), summary, groups.join(' '), description];
  });
}

export const matchesSearch = (texts: string[], search: string) => findByWords([texts], search, () => texts).length > 0;
