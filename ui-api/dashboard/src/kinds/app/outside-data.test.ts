import { expect, test } from 'vitest';
import { missingVolumes, outsidePaths } from './outside-data';

test('offers a volume only for directories that have none', () => {
  const outsideData = [
    { path: '/app/notes.db' },
    { path: '/photos', isDirectory: true },
    { path: '/uploads', isDirectory: true },
  ];
  const app = {
    spec: { extraVolumes: [{ service: 'web', path: '/photos' }] },
    status: {
      services: [{ name: 'web', container: 'wiki-web', type: 'Service', summary: 'Ready', outsideData } as const],
    },
  };
  expect(outsidePaths(app).map(({ path }) => path)).toEqual(['/app/notes.db', '/photos', '/uploads']);
  expect(missingVolumes(app)).toEqual([{ service: 'web', path: '/uploads' }]);
});
