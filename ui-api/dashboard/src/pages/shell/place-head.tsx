import { Link } from '@tanstack/react-router';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import '../../ui/tabs.css';
import { findTab, hasManual, listTabs, type Place } from './places';

/** The name of a place and its tabs. The heading of a page is its sentence, which follows below. */
export function PlaceHead({ place, pathname }: { place: Place; pathname: string }) {
  const [tabs, current] = [listTabs(place), findTab(place, pathname)];
  return (
    <div className="place-head">
      <p className="place-name">{place.title}</p>
      {tabs.length > 0 && (
        <nav className="tabs" aria-label={t.places.tabs}>
          {tabs.map((tab) => (
            <Link
              key={tab.path}
              to={tab.path}
              activeOptions={{ exact: true }}
              aria-current={tab === current ? 'page' : undefined}
            >
              {tab.title}
            </Link>
          ))}
          {hasManual(place) && (
            <a href={paths.manual()} target="_blank" rel="noreferrer">
              {t.shell.manual}
            </a>
          )}
        </nav>
      )}
    </div>
  );
}
