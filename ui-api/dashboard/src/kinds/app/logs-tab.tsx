import { useDebouncedCallback } from '@mantine/hooks';
import { useLocation, useNavigate } from '@tanstack/react-router';
import { Download } from 'lucide-react';
import { useEffect, useState } from 'react';
import { openedBundle } from '../../api/bundle';
import { loadLog } from '../../api/logs';
import { useRequest } from '../../components/use-request';
import { mergeLines, sortableTime } from '../../lib/log-lines';
import { saveFile } from '../../lib/save-file';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure, Loading } from '../../ui/states';
import { LogLines } from './log-lines';
import { useExistingApp } from './use-app';
import { type LogView, useLogs } from './use-logs';
import '../../ui/field.css';
import './logs.css';

const { logs: texts } = t.details;
const TYPING_PAUSE = 250;

type Selection = Partial<Record<'part' | 'search' | 'at', string>>;

/** `?part=db&search=error&at=2030-01-01T09:14:00Z`, so that a place in a log can be linked. */
function useSelection() {
  const query: Record<string, unknown> = useLocation().search;
  const navigate = useNavigate();
  const [part = '', search = '', time = ''] = ['part', 'search', 'at'].map((name) => String(query[name] ?? ''));
  const select = (change: Selection) => {
    const entries = Object.entries({ part, search, at: time, ...change }).filter(([, value]) => value);
    void navigate({ to: '.', search: Object.fromEntries(entries), replace: true, resetScroll: false });
  };
  return { part, search, at: sortableTime(time) ?? sortableTime(new Date(time).toJSON() ?? ''), select };
}

export default function LogsTab() {
  const { metadata, status } = useExistingApp().app;
  const { part, search, at, select } = useSelection();
  const [wantsToFollow, setWantsToFollow] = useState(true);
  const [isWrapped, setWrapped] = useState(true);
  const all = (status?.services ?? []).map(({ name, container }) => ({
    namespace: metadata.namespace ?? '',
    container,
    part: name,
  }));
  const chosen = all.find((source) => source.part === part);
  const view = { sources: chosen ? [chosen] : all, search, at };
  const canFollow = !at && !openedBundle();
  const { page, error, retry } = useLogs(view, canFollow && wantsToFollow);
  const download = useRequest({ mutationFn: () => saveLog(metadata.name, view) });
  return (
    <>
      <div className="log-tools">
        {all.length > 1 && (
          <PartSelect parts={all.map(({ part }) => part)} value={part} onChange={(part) => select({ part })} />
        )}
        <SettledInput type="search" label={texts.search} value={search} onChange={(search) => select({ search })} />
        <SettledInput
          type="datetime-local"
          label={texts.goTo}
          value={at ? localTime(at) : ''}
          onChange={(time) => select({ at: new Date(time).toJSON() ?? '' })}
        />
        {at && <Button onClick={() => select({ at: '' })}>{texts.latest}</Button>}
        {canFollow && <Tick label={texts.follow} isOn={wantsToFollow} onChange={setWantsToFollow} />}
        <Tick label={texts.wrap} isOn={isWrapped} onChange={setWrapped} />
      </div>
      {error && <Failure title={t.shell.loadFailed(texts.what)} error={error} onRetry={retry} />}
      {!page && !error && <Loading lines={8} />}
      {page && (
        <LogLines
          page={page}
          isWrapped={isWrapped}
          hasParts={view.sources.length > 1}
          onGoTo={(at) => select({ at })}
        />
      )}
      <div className="log-foot small soft">
        <span role="status" aria-live={search ? 'polite' : 'off'}>
          {page && texts.lines(page.lines.length)}
        </span>
        <Button look="link" unavailable={download.isPending && t.support.preparing} onClick={() => download.mutate()}>
          <Download className="i" aria-hidden="true" /> {search ? texts.downloadMatches : texts.download}
        </Button>
      </div>
      {download.error && <Failure title={t.support.downloadFailed} error={download.error} />}
    </>
  );
}

interface InputProps {
  value: string;
  onChange: (value: string) => void;
}

function PartSelect({ parts, value, onChange }: InputProps & { parts: string[] }) {
  return (
    <select className="input" aria-label={texts.part} value={value} onChange={(event) => onChange(event.target.value)}>
      <option value="">{texts.all}</option>
      {parts.map((name) => (
        <option key={name} value={name}>
          {name}
        </option>
      ))}
    </select>
  );
}

/** Reports its value when the typing pauses, because each one makes the server read the log. */
function SettledInput({ type, label, value, onChange }: InputProps & { type: string; label: string }) {
  const [typed, setTyped] = useState(value);
  const report = useDebouncedCallback(onChange, TYPING_PAUSE);
  useEffect(() => setTyped(value), [value]);
  return (
    <label className={`log-${type}`}>
      <span className={type === 'search' ? 'sr' : 'soft'}>{label}</span>
      <input
        className="input"
        type={type}
        placeholder={label}
        maxLength={200}
        value={typed}
        onChange={({ target }) => {
          setTyped(target.value);
          report(target.value);
        }}
      />
    </label>
  );
}

function Tick({ label, isOn, onChange }: { label: string; isOn: boolean; onChange: (isOn: boolean) => void }) {
  return (
    <label className="tick">
      <input type="checkbox" checked={isOn} onChange={(event) => onChange(event.target.checked)} />
      {label}
    </label>
  );
}

/** `2030-01-01T09:14` in the time zone of the browser. */
function localTime(at: string): string {
  const date = new Date(at);
  return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}

/** All lines that the server has, not only those on the screen. */
async function saveLog(name: string, { sources, search }: LogView): Promise<void> {
  const logs = await Promise.all(sources.map(async (source) => (await loadLog(source, { search })) ?? []));
  const text = mergeLines(logs).map(({ at, part, text }) => `${at} ${part} ${text}\n`);
  saveFile(new Blob([text.join('')], { type: 'text/plain' }), `${name}.log`);
}
