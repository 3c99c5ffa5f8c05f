import type { FilePlace } from '../../api/files';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import type { OpenFolder } from './use-folders';

const texts = t.files;

/** Links to the folders above a place. Entries can be dropped on those that have a `path`. */
export function Breadcrumbs({ folder, place }: { folder: OpenFolder; place: FilePlace }) {
  const names = place.path.split('/').filter(Boolean);
  const steps: { title: string; href: string; path?: string }[] = [
    ...(folder.isOfApp ? [] : [{ title: texts.title, href: paths.files }]),
    { title: folder.title, href: paths.folder({ share: place.share, path: '' }), path: '' },
    ...(place.trash ? [{ title: texts.trash, href: paths.folder({ ...place, path: '' }) }] : []),
    ...names.map((title, index) => {
      const path = names.slice(0, index + 1).join('/');
      return { title, href: paths.folder({ ...place, path }), path };
    }),
  ];
  return (
    <nav aria-label={texts.breadcrumbs}>
      <ol className="file-crumbs small">
        {steps.slice(0, -1).map(({ title, href, path }) => (
          <li key={href}>
            <a href={href} data-drop-path={path}>
              {title}
            </a>
          </li>
        ))}
      </ol>
    </nav>
  );
}
