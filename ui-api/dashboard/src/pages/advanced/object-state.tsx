import type { Resource } from '../../api/resources';
import { EventFeed } from '../../components/event-feed';
import { t } from '../../texts/texts';
import { Mark, type MarkName } from '../../ui/mark';
import { Sentence } from '../../ui/sentence';
import { Time } from '../../ui/time';
import { ResourceTree } from './resource-tree';
import '../../ui/table.css';

const texts = t.advanced;
const MARKS: Record<string, MarkName> = { True: 'ready', False: 'fault', Unknown: 'wait' };

export function ObjectState({ object }: { object: Resource }) {
  const { metadata, status } = object;
  return (
    <div className="two">
      <div>
        {status?.message && (
          <p>
            <Sentence>{status.message}</Sentence>
          </p>
        )}
        <section>
          <h2>{texts.conditions}</h2>
          {!status?.conditions?.length && <p className="soft">{texts.noState}</p>}
          <table className="table">
            <tbody>
              {status?.conditions?.map(({ type, status: value, reason, message, lastTransitionTime }) => (
                <tr key={type}>
                  <th scope="row">
                    <Mark name={MARKS[value] ?? 'wait'}>{type}</Mark>
                  </th>
                  <td data-label="">
                    {reason}
                    {message && <p className="small soft">{message}</p>}
                  </td>
                  <td data-label="" className="small faint">
                    <Time at={lastTransitionTime ?? ''} />
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </section>
        <ResourceTree object={object} />
      </div>
      <aside>
        <h2>{texts.events}</h2>
        <EventFeed
          namespace={metadata.namespace ?? 'system'}
          textOf={({ involvedObject, message }) =>
            involvedObject.kind === object.kind && involvedObject.name === metadata.name ? message : undefined
          }
        />
      </aside>
    </div>
  );
}
