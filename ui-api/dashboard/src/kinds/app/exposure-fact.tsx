import type { App, Exposure, Route } from '../../api/resources';
import { isMember } from '../../api/role';
import { isHosted } from '../../api/sign-in';
import { ExposeButton, ExposureState, WithdrawButton } from '../../components/exposure';
import { t } from '../../texts/texts';
import { Fact } from '../../ui/facts';
import { patchApp } from './actions';
import { appName, awaitsSetup } from './status';
import { useParts } from './use-app';

const texts = t.exposure;

export function ExposureFact({ app }: { app: App }) {
  const [exposure] = useParts<Exposure>(app, 'exposures').items;
  const route = useParts<Route>(app, 'routes').items.find(({ metadata }) => metadata.name === app.metadata.name);
  const change = (exposure: App['spec']['exposure']) => () => patchApp(app, { spec: { exposure } });
  if (app.spec.exposure === 'Internet') {
    return (
      <Fact label={texts.title} action={<WithdrawButton withdraw={change('Home')} />}>
        <ExposureState exposure={exposure} url={(route?.status?.exposed && app.status?.domainUrl) || undefined} />
      </Fact>
    );
  }
  // The home may also answer everybody, and then this is no question about one app.
  if (isMember() || !(isHosted() ? route : route?.status?.atHomeOnly)) return null;
  const { who = 'Everyone', publicPaths = [] } = app.spec.access ?? {};
  const paths = publicPaths.length > 0 ? [t.access.publicPaths(publicPaths)] : [];
  const button = (
    <ExposeButton
      name={appName(app)}
      warnings={[
        texts.warnings.app,
        ...(who === 'Everyone' ? [texts.warnings.open] : [texts.warnings.signIn, ...paths]),
      ]}
      obstacle={awaitsSetup(app) ? texts.needsSetup : undefined}
      expose={change('Internet')}
    />
  );
  return (
    <Fact label={texts.title} action={button}>
      {isHosted() ? texts.hosted.no : texts.no}
    </Fact>
  );
}
