import { useBlocker } from '@tanstack/react-router';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Sheet } from '../../ui/sheet';

const always = () => true;

/** While it is on the page, leaving the page asks first. Its own words say that the draft is kept. */
export function UnsavedGuard({ words }: { words?: { text: string; leave: string } }) {
  const { status, proceed, reset } = useBlocker({ shouldBlockFn: always, withResolver: true });
  if (status !== 'blocked') return null;
  const texts = { ...t.configuration.unsaved, ...words };
  return (
    <Sheet isOpen onClose={reset} title={texts.title} subtitle={texts.text}>
      <div className="acts">
        <Button look="main" onClick={reset}>
          {texts.stay}
        </Button>
        <Button look="plain" onClick={proceed}>
          {texts.leave}
        </Button>
      </div>
    </Sheet>
  );
}
