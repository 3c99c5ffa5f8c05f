import { AUTHORITY_PATH } from '../../api/addresses';
import { t } from '../../texts/texts';
import { Fact, Facts } from '../../ui/facts';
import { QrCode } from '../../ui/qr-code';

const texts = t.pages.addresses.certificate;

/** How a device comes to trust the HTTPS addresses of the household. */
export function Certificate({ problem }: { problem?: string | null }) {
  return (
    <section className="address-section certificate">
      <h2>{texts.title}</h2>
      <p className="soft lead">{texts.lead}</p>
      {problem && <p className="lead">{texts.problem(problem)}</p>}
      {/* With `download`, Safari would save the file instead of offering to install it. */}
      <a className="btn" href={AUTHORITY_PATH} target="_self">
        {texts.download}
      </a>
      <details>
        <summary>{t.places.addresses.certificateSteps}</summary>
        <QrCode text={location.origin + AUTHORITY_PATH} label={texts.code} />
        <Facts>
          {Object.entries(texts.steps).map(([device, steps]) => (
            <Fact key={device} label={device}>
              {steps}
            </Fact>
          ))}
        </Facts>
      </details>
    </section>
  );
}
