import { Link } from '@tanstack/react-router';
import { BookOpen, Search } from 'lucide-react';
import { canVisit, paths } from '../../paths';
import { t } from '../../texts/texts';
import { Logo } from './logo';
import { ADVANCED, HEALTH, HOME, PLACES, type Place } from './places';

interface RailProps {
  needed: number;
  person: string;
  onSearch: () => void;
}

export function Rail({ needed, person, onSearch }: RailProps) {
  return (
    <nav className="rail" aria-label={t.shell.navigation}>
      <Link className="home" to={paths.home} aria-label={t.shell.product}>
        <Logo />
        <span>{t.shell.product}</span>
      </Link>
      <button type="button" className="find" onClick={onSearch}>
        <Search className="i" aria-hidden="true" />
        <span>{t.shell.search}</span>
        <kbd>{t.languages.searchKeys}</kbd>
      </button>
      {PLACES.map((place) => (
        <PlaceLink key={place.path} place={place} needed={place === HEALTH ? needed : 0} />
      ))}
      <PlaceLink place={ADVANCED} className="last" />
      <a
        href={paths.manual()}
        target="_blank"
        rel="noreferrer"
        className={canVisit(ADVANCED.path) ? undefined : 'last'}
      >
        <BookOpen className="i" aria-hidden="true" />
        {t.shell.manual}
      </a>
      <Link to={paths.account}>
        <span className="person" aria-hidden="true">
          {person.charAt(0).toUpperCase()}
        </span>
        <span className="name">{person}</span>
      </Link>
    </nav>
  );
}

interface PlaceLinkProps {
  place: Place;
  needed?: number;
  className?: string;
}

export function PlaceLink({ place: { path, title, Icon }, needed = 0, className }: PlaceLinkProps) {
  if (!canVisit(path)) return null;
  return (
    <Link to={path} className={className} activeOptions={{ exact: path === HOME.path }}>
      <Icon className="i" aria-hidden="true" />
      {title}
      {needed > 0 && (
        <b className="count">
          <span aria-hidden="true">{needed}</span>
          <span className="sr">{t.shell.needsYou(needed)}</span>
        </b>
      )}
    </Link>
  );
}
