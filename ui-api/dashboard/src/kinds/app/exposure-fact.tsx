import type { App, Exposure, Route } from '../../api/resources';
import { isMember } from '../../api/role';
import { isHosted } from '../../api/sign-in';
import { ExposeButton, ExposureState } from '../../components/exposure';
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
  const isExposed = app.spec.exposure === 'Internet';
  // The home may also answer everybody, and then this is no question about one app.
  if (!isExposed && (isMember() || !(isHosted() ? route : route?.status?.atHomeOnly))) return null;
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
      withdraw={isExposed ? change('Home') : undefined}
      metadata={app.metadata}
    />
  );
  return (
    <Fact label={texts.title} action={button}>
      {isExposed ? (
        <ExposureState exposure={exposure} url={(route?.status?.exposed && app.status?.domainUrl) || undefined} />
      ) : isHosted() ? (
        texts.hosted.no
      ) : (
        texts.no
      )}
    </Fact>
  );
}
