/** On narrow screens the sidebar is a popover, which would otherwise stay open over the heading that was chosen. */
const sidebar = document.getElementById('sidebar') as HTMLElement;

sidebar.addEventListener('click', ({ target }) => {
  if (target instanceof HTMLAnchorElement) sidebar.togglePopover?.(false);
});

export {};
