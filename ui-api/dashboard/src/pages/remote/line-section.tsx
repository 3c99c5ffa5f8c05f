/** What kind of line the home has, and which ways to it work there. For admins. */

import { type Line, useLine } from '../../api/line';
import { useConnectionReason } from '../../components/use-action';
import { useRequest } from '../../components/use-request';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { Failure } from '../../ui/states';
import { CredentialForm, VERBATIM } from '../sign-in/credential-form';

const texts = t.line;
const MARKS = { Yes: 'ready', No: 'stopped', Unknown: 'wait' } as const;

export function LineSection() {
  const { line, check } = useLine();
  const { mutate, isPending, error } = useRequest({ mutationFn: () => check() });
  const unavailable = useConnectionReason();
  return (
    <section className="remote-section" aria-label={texts.title}>
      <h2>{texts.title}</h2>
      <p role={line || isPending ? 'status' : undefined} className={line ? undefined : 'soft'}>
        {isPending ? <Mark name="busy">{texts.checking}</Mark> : line ? `${line.message}.` : texts.lead}
      </p>
      {error && <Failure title={texts.failed} error={error} />}
      {line && !isPending && (
        <>
          {line.needsRouterAddress && <RouterAddressForm />}
          <Ways line={line} />
        </>
      )}
      <div className="acts">
        <Button unavailable={unavailable || (isPending && texts.checking)} onClick={() => mutate()}>
          {line ? texts.checkAgain : texts.check}
        </Button>
        <a className="btn plain" href={paths.manual('network/cgnat')} target="_blank" rel="noreferrer">
          {texts.manual}
        </a>
      </div>
    </section>
  );
}

function Ways({ line }: { line: Line }) {
  return line.ways.map(({ way, works, message }) => (
    <div key={way}>
      <Mark name={MARKS[works]}>
        {texts.verdict(texts.ways[way], way === line.proposed ? texts.proposed : texts.works[works])}
      </Mark>
      <p className="soft">{message}.</p>
    </div>
  ));
}

/** For a line with `needsRouterAddress`. Its answer replaces that of `useLine`. */
export function RouterAddressForm() {
  const { check } = useLine();
  // A form is sent only once, and the answer may leave the question open.
  const { mutateAsync, data } = useRequest({ mutationFn: async (address: string) => check(address).then(Date.now) });
  return (
    <CredentialForm
      key={data}
      button={texts.compare}
      busy={texts.checking}
      send={(value) => mutateAsync(value('routerAddress').trim())}
    >
      {(problem) => (
        <Field
          {...VERBATIM}
          name="routerAddress"
          autoComplete="off"
          label={texts.routerAddress}
          hint={texts.routerAddressHint}
          problem={problem('routerAddress')}
        />
      )}
    </CredentialForm>
  );
}
