import { capitalise } from '../../../lib/field-name';
import { plainMessage } from '../../../lib/plain-message';
import { Mark } from '../../../ui/mark';
import { Sentence } from '../../../ui/sentence';

export function Obstacle({ title, message }: { title: string; message: string }) {
  return (
    <div>
      <Mark name="flaw">{title}</Mark>
      <p className="small soft">
        <Sentence>{capitalise(plainMessage(message))}</Sentence>
      </p>
    </div>
  );
}
