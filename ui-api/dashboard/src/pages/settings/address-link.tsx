import { paths } from '../../paths';
import { t } from '../../texts/texts';

/** This page at another address. Without a fixed address, only the name is known in advance. */
export function AddressLink({ host }: { host?: string }) {
  const url = `${location.protocol}//${host || 'hearth.local'}${location.port && `:${location.port}`}${paths.settings}`;
  return (
    <p>
      <a href={url} target="_blank" rel="noreferrer">
        {url}
      </a>
    </p>
  );
}

/** What a person must know before the address changes, because this tab cannot say it afterwards. */
export function NextSteps({ host }: { host?: string }) {
  return (
    <>
      <p>{t.settings.network.nextSteps}</p>
      <AddressLink host={host} />
    </>
  );
}
