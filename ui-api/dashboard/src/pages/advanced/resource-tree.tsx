import { NAMESPACED } from '../../api/generated/plurals';
import { useObjects } from '../../api/live';
import type { Resource } from '../../api/resources';
import { paths } from '../../paths';
import { t } from '../../texts/texts';

/** Images have no namespace, but Apps own them too. */
const KINDS = [...NAMESPACED, 'images'];

const owns = (owner: Resource, { metadata }: Resource) =>
  metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid);

/** An object below its owners, with everything that belongs to it. */
export function ResourceTree({ object }: { object: Resource }) {
  // biome-ignore lint/correctness/useHookAtTopLevel: the list of kinds never changes, nor does the number of hooks
  const all = KINDS.flatMap((plural) => useObjects<Resource>(plural).items);
  const owners = all.filter((other) => owns(other, object));
  if (owners.length === 0 && !all.some((other) => owns(object, other))) return null;
  return (
    <section className="tree">
      <h2>{t.advanced.tree}</h2>
      <Branches objects={owners.length > 0 ? owners : [object]} rest={all} current={object} />
    </section>
  );
}

function Branches({ objects, rest, current }: { objects: Resource[]; rest: Resource[]; current: Resource }) {
  if (objects.length === 0) return null;
  // Owner references may form a circle.
  const below = rest.filter((other) => !objects.includes(other));
  return (
    <ul>
      {objects.map((object) => (
        <li key={object.metadata.uid}>
          <div>
            <a
              href={paths.object(`${object.kind.toLowerCase()}s`, object.metadata)}
              aria-current={object === current && 'page'}
            >
              {object.kind} {object.metadata.name}
            </a>
            <span className="soft">{object.status?.summary}</span>
          </div>
          <Branches objects={below.filter((other) => owns(object, other))} rest={below} current={current} />
        </li>
      ))}
    </ul>
  );
}
