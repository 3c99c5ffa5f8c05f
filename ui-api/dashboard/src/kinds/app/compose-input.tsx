import { type DragEvent, useRef, useState } from 'react';
import type { PlanRequest } from '../../api/plan';
import { decodeText } from '../../lib/decode-text';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';

const texts = t.add.own;

const textOf = async (file: File) => decodeText(new Uint8Array(await file.arrayBuffer()));

interface ComposeInputProps {
  action: string;
  /** Gets nothing when the text changes, since its plan is out of date then. */
  onPlan: (source?: PlanRequest) => void;
}

/** A compose file by paste, by file or by drop. A link alone is loaded by the server. */
export function ComposeInput({ action, onPlan }: ComposeInputProps) {
  const [text, setText] = useState('');
  const [isDropping, setDropping] = useState(false);
  const chooser = useRef<HTMLInputElement>(null);
  const read = async (list: FileList | null) => {
    const chosen = Array.from(list ?? []);
    const file = chosen.find(({ name }) => /compose(\.ya?ml|\.json)$/.test(name)) ?? chosen[0];
    if (!file) return;
    const others = chosen.filter((other) => other !== file).map(async (other) => [other.name, await textOf(other)]);
    const compose = await textOf(file);
    setText(compose);
    onPlan({ compose, file: file.name, files: Object.fromEntries(await Promise.all(others)) });
  };
  const drop = (event: DragEvent) => {
    event.preventDefault();
    setDropping(false);
    void read(event.dataTransfer.files);
  };
  const isLink = /^https?:\/\/\S+$/.test(text.trim());
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: dropping is a shortcut; the button does the same
    <div
      className={isDropping ? 'own dropping' : 'own'}
      onDragOver={(event) => {
        event.preventDefault();
        setDropping(true);
      }}
      onDragLeave={() => setDropping(false)}
      onDrop={drop}
    >
      <textarea
        className="input"
        aria-label={texts.label}
        placeholder={texts.placeholder}
        spellCheck={false}
        value={text}
        onChange={(event) => {
          setText(event.target.value);
          onPlan();
        }}
      />
      <div className="acts">
        <Button
          unavailable={!text.trim() && texts.empty}
          onClick={() => onPlan(isLink ? { url: text.trim() } : { compose: text })}
        >
          {action}
        </Button>
        <Button look="plain" onClick={() => chooser.current?.click()}>
          {texts.choose}
        </Button>
        <input ref={chooser} type="file" hidden multiple onChange={(event) => void read(event.target.files)} />
      </div>
    </div>
  );
}
