/** Data that an app's services have outside their volumes. Pure. */
import type { App } from '../../api/resources';

type Subject = {
  spec: Pick<App['spec'], 'extraVolumes'>;
  status?: Pick<NonNullable<App['status']>, 'services'> | null;
};

export function outsidePaths({ status }: Subject) {
  return (status?.services ?? []).flatMap(({ name, outsideData }) =>
    (outsideData ?? []).map(({ path, isDirectory }) => ({ service: name, path, isDirectory: isDirectory === true })),
  );
}

/** The directories that can get a volume, and do not have one in the spec yet. */
export function missingVolumes(app: Subject) {
  const declared = app.spec.extraVolumes ?? [];
  return outsidePaths(app)
    .filter((it) => it.isDirectory && !declared.some(({ service, path }) => service === it.service && path === it.path))
    .map(({ service, path }) => ({ service, path }));
}
