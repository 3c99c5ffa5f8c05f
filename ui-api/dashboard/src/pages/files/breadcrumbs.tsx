import type { FilePlace } from '../../api/files';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import type { OpenFolder } from './use-folders';

const texts = t.files;

/** Links to the folders above a place. */
export function Breadcrumbs({ folder, place }: { folder: OpenFolder; place: FilePlace }) {
  const names = place.path.split('/').filter(Boolean);
  const steps = [
    ...(folder.isOfApp ? [] : [{ title: texts.title, href: paths.files }]),
    { title: folder.title, href: paths.folder({ share: place.share, path: '' }) },
    ...(place.trash ? [{ title: texts.trash, href: paths.folder({ ...place, path: '' }) }] : []),
    ...names.map((title, index) => ({
      title,
      href: paths.folder({ ...place, path: names.slice(0, index + 1).join('/') }),
    })),
  ];
  return (
    <nav aria-label={texts.breadcrumbs}>
      <ol className="file-crumbs small">
        {steps.slice(0, -1).map(({ title, href }) => (
          <li key={href}>
            <a href={href}>{title}</a>
          </li>
        ))}
      </ol>
    </nav>
  );
}
