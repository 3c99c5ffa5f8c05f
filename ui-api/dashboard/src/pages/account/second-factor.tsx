import { type Account, addSecondFactor, proposeSecret, removeSecondFactor } from '../../api/account';
import { t } from '../../texts/texts';
import { Fact } from '../../ui/facts';
import { QrCode } from '../../ui/qr-code';
import { Failure, Loading } from '../../ui/states';
import { CodeField } from '../sign-in/credential-form';
import { ChangeButton } from './change-button';
import './second-factor.css';
import { useQuery } from '@tanstack/react-query';

const texts = t.account.secondFactor;

export function SecondFactor({ hasSecondFactor }: Account) {
  const action = hasSecondFactor ? (
    <ChangeButton
      needsPassword
      title={texts.title}
      verb={texts.remove}
      send={(value) => removeSecondFactor(value('currentPassword'))}
    >
      {() => <p>{texts.removeEffect}</p>}
    </ChangeButton>
  ) : (
    <ChangeButton
      needsPassword
      title={texts.title}
      verb={texts.add}
      send={(value) =>
        addSecondFactor({ secret: value('secret'), code: value('code'), currentPassword: value('currentPassword') })
      }
    >
      {(problem) => <NewSecret problem={problem('code')} />}
    </ChangeButton>
  );
  return (
    <Fact label={texts.title} note={texts.use} action={action}>
      {hasSecondFactor ? texts.isOn : t.account.none}
    </Fact>
  );
}

/** The secret stays the same while the person switches to their app and back. */
function NewSecret({ problem }: { problem?: string }) {
  const { data, error, refetch } = useQuery({
    queryKey: ['second-factor-secret'],
    queryFn: proposeSecret,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
  });
  if (error) return <Failure title={t.signIn.failed} error={error} onRetry={() => void refetch()} />;
  if (!data) return <Loading />;
  return (
    <>
      <p>{texts.scan}</p>
      <div className="secret-code">
        <QrCode text={data.url} label={texts.qrCode} />
      </div>
      <p className="small soft">
        <a href={data.url}>{texts.openApp}</a> {texts.orType} <code>{data.secret.match(/.{4}/g)?.join(' ')}</code>
      </p>
      <input type="hidden" name="secret" value={data.secret} />
      <CodeField problem={problem} />
    </>
  );
}
