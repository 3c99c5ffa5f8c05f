import { Menu } from '@mantine/core';

import { BookOpen, CircleUser, Ellipsis } from 'lucide-react';
import { canVisit, paths } from '../../paths';
import { t } from '../../texts/texts';
import {
  ACTIVITY,
  ADDRESSES,
  ADVANCED,
  BACKUPS,
  FILES,
  HEALTH,
  HOME,
  PEOPLE,
  SETTINGS,
  STORE,
  UPDATES,
} from './places';
import { PlaceLink } from './rail';

export function PhoneBar({ needed, person }: { needed: number; person: string }) {
  const third = canVisit(HEALTH.path) ? HEALTH : FILES;
  return (
    <nav className="bar" aria-label={t.shell.navigation}>
      <PlaceLink place={HOME} />
      <PlaceLink place={STORE} />
      <PlaceLink place={third} needed={third === HEALTH ? needed : 0} />
      <Menu position="top-end" width={220}>
        <Menu.Target>
          <button type="button">
            <Ellipsis className="i" aria-hidden="true" />
            {t.shell.more}
          </button>
        </Menu.Target>
        <Menu.Dropdown>
          {[UPDATES, FILES, PEOPLE, ADDRESSES, BACKUPS, ACTIVITY, SETTINGS, ADVANCED]
            .filter((place) => place !== third && canVisit(place.path))
            .map(({ path, title, Icon }) => (
              <Menu.Item key={path} component="a" href={path} leftSection={<Icon className="i" />}>
                {title}
              </Menu.Item>
            ))}
          <Menu.Item component="a" href={paths.manual()} target="_blank" leftSection={<BookOpen className="i" />}>
            {t.shell.manual}
          </Menu.Item>
          <Menu.Item component="a" href={paths.account} leftSection={<CircleUser className="i" />}>
            <span className="name">{person}</span>
          </Menu.Item>
        </Menu.Dropdown>
      </Menu>
    </nav>
  );
}
