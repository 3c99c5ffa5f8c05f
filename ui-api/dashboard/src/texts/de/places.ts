import type { Translation } from '../translation';

export const places: Translation['places'] = {
  tabs: 'Teile dieses Bereichs',
  storage: 'Speicher',
  overview: 'Übersicht',
  server: 'Server',
  allFiles: 'Alle Dateien',
  links: 'Links',
  linksPage: { sentence: 'Ein Link funktioniert ohne Konto.', lead: 'Widerrufst du ihn, gilt er sofort nicht mehr.' },
  home: {
    issues: 'Ansehen, was dich braucht',
    requests: (count) => (count === 1 ? 'Eine Anfrage nach einer App' : `${count} Anfragen nach Apps`),
    updates: 'Updates ansehen',
    noBackup: 'Deine Daten sind nicht gesichert',
  },
  addresses: { ofApps: 'Adressen der Apps', certificateSteps: 'So installierst du es auf jedem Gerät' },
  findings: (count) => (count === 1 ? 'Eine Prüfung hat etwas gefunden.' : `${count} Prüfungen haben etwas gefunden.`),
};
