/** The context menu of entries. A list has only one, which exists while it is open. */
import { Menu } from '@mantine/core';
import { t } from '../../texts/texts';
import { type Action, isDeletion } from './actions';

/** The entry whose menu is open, and a point of the window. */
export interface MenuAnchor {
  path: string;
  x: number;
  y: number;
}

export function anchorBelow(path: string, element: Element): MenuAnchor {
  const { left, bottom } = element.getBoundingClientRect();
  return { path, x: left, y: bottom };
}

interface EntryMenuProps {
  anchor: MenuAnchor;
  /** The name of the entry, or the number of entries. */
  subject: string;
  actions: Action[];
  onClose: () => void;
}

export function EntryMenu({ anchor, subject, actions, onClose }: EntryMenuProps) {
  return (
    <Menu
      opened
      onClose={onClose}
      position="bottom-start"
      width={230}
      offset={2}
      returnFocus={false}
      hideDetached={false}
    >
      <Menu.Target>
        <span aria-hidden="true" style={{ position: 'fixed', left: anchor.x, top: anchor.y }} />
      </Menu.Target>
      {/* Windows asks for the browser's menu when the menu key is released, and by then the focus is here. */}
      <Menu.Dropdown aria-label={t.files.moreFor(subject)} onContextMenu={(event) => event.preventDefault()}>
        {actions.map((action) => (
          <Item key={action.name} action={action} />
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}

function Item({ action }: { action: Action }) {
  const { label, Icon, unavailable, run, link } = action;
  const leftSection = <Icon className="i" aria-hidden="true" />;
  return link ? (
    <Menu.Item component="a" {...link} leftSection={leftSection}>
      {label}
    </Menu.Item>
  ) : (
    <Menu.Item
      className={isDeletion(action) && !unavailable ? 'risky' : undefined}
      disabled={Boolean(unavailable)}
      title={unavailable || undefined}
      leftSection={leftSection}
      onClick={run}
    >
      {label}
    </Menu.Item>
  );
}
