import { type ChangeEvent, useRef } from 'react';
import { downloadSupportBundle } from '../../api/backups';
import { openBundle, openedBundle } from '../../api/bundle';
import type { Bundle } from '../../api/bundle/archive';
import { useRequest } from '../../components/use-request';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure } from '../../ui/states';
import { DownloadButton } from './download-button';
import { SupportReport } from './support-report';
import { UpkeepPage } from './upkeep-page';

const texts = t.support;

export default function SupportPage() {
  const bundle = openedBundle();
  if (bundle) return <AboutBundle bundle={bundle} />;
  return (
    <UpkeepPage texts={texts}>
      <DownloadButton label={texts.download} download={downloadSupportBundle} />
      <SupportReport />
      <OpenSection />
    </UpkeepPage>
  );
}

function AboutBundle({ bundle: { version, missing, ownLogs, read } }: { bundle: Bundle }) {
  return (
    <UpkeepPage texts={{ title: texts.title, sentence: texts.opened, lead: texts.openedLead(version) }}>
      {missing.length > 0 && (
        <section>
          <h2>{texts.missing}</h2>
          <ul>
            {missing.map(({ name, reason }) => (
              <li key={name}>
                <code>{name}</code>
                <p className="small soft">{reason}</p>
              </li>
            ))}
          </ul>
        </section>
      )}
      {ownLogs.length > 0 && (
        <section>
          <h2>{texts.ownLogs}</h2>
          {ownLogs.map((name) => (
            <details key={name}>
              <summary>{name}</summary>
              <pre>{read(name)}</pre>
            </details>
          ))}
        </section>
      )}
      <OpenSection />
    </UpkeepPage>
  );
}

function OpenSection() {
  const input = useRef<HTMLInputElement>(null);
  const { mutate, error } = useRequest({ mutationFn: (file: File) => openBundle(file, paths.home) });
  const open = ({ target }: ChangeEvent<HTMLInputElement>) => {
    if (target.files?.[0]) mutate(target.files[0]);
    // Otherwise the same file could not be chosen again.
    target.value = '';
  };
  return (
    <section>
      <h2>{texts.look}</h2>
      <p className="soft lead">{texts.openText}</p>
      {error && <Failure title={texts.openFailed} error={error} />}
      <Button onClick={() => input.current?.click()}>{texts.open}</Button>
      <input ref={input} type="file" hidden onChange={open} />
    </section>
  );
}
