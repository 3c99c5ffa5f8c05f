import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { createElement } from 'react';
import { renderToString } from 'react-dom/server';
import { expect, test, vi } from 'vitest';
import { Button } from '../ui/button';
import { useRequest } from './use-request';

const settle = () => new Promise((resolve) => setTimeout(resolve));

let mutate = (_: unknown) => {};

function Page({ mutationFn }: { mutationFn: (value: unknown) => Promise<unknown> }) {
  ({ mutate } = useRequest({ mutationFn }));
  return null;
}

test('a request is not repeated while it is under way', async () => {
  const sent: unknown[] = [];
  const mutationFn = async (value: unknown) => {
    sent.push(value);
    throw new Error('refused');
  };
  renderToString(
    createElement(QueryClientProvider, { client: new QueryClient() }, createElement(Page, { mutationFn })),
  );
  for (const value of [undefined, undefined, { isOn: true }, { isOn: true }, { isOn: false }, { isOn: true }])
    mutate(value);
  await settle();
  mutate({ isOn: true });
  await settle();
  expect(sent).toEqual([undefined, { isOn: true }, { isOn: false }, { isOn: true }, { isOn: true }]);
});

test.each([
  [{ look: 'main' }, 1],
  [{ look: 'risk' }, 1],
  [{ type: 'submit' }, 1],
  [{ look: 'plain' }, 2],
] as const)('a double click on the button %o acts %i times', (props, count) => {
  const [onClick, preventDefault] = [vi.fn(), vi.fn()];
  const button = Button({ ...props, onClick, children: 'Restore' });
  for (const detail of [1, 2]) button.props.onClick({ detail, preventDefault });
  expect(onClick).toHaveBeenCalledTimes(count);
  expect(preventDefault).toHaveBeenCalledTimes(2 - count);
});
