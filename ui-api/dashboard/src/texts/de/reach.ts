import type { Translation } from '../translation';

export const reach: Translation['reach'] = {
  title: 'Wer dein Zuhause erreichen kann',
  lead: 'Geräte in deinem eigenen Netzwerk und in einem VPN dieses Servers gelten als zu Hause.',
  label: 'Dashboard, Apps und freigegebene Ordner antworten',
  options: { Home: 'Nur zu Hause', Everybody: 'Allen, auch aus dem Internet', Undecided: 'Vorerst allen' },
  networks: {
    label: 'Weitere Netzwerke, die als zu Hause gelten',
    hint: 'Zum Beispiel 203.0.113.0/24. Unter „Aktivität“ steht die Adresse eines abgewiesenen Besuchers.',
  },
  proxies: {
    label: 'Tunnel und Proxys',
    hint: 'Die Adressen, von denen sie Besucher weiterreichen. Diese gelten dann nicht als zu Hause. Trage dieses Gerät nicht ein.',
  },
  hostNames: {
    label: 'Weitere Namen des Dashboards',
    hint: 'Namen, die dein Router oder DNS zu diesem Server leitet. Einladungen verwenden den ersten.',
  },
  underscoreHeaders: {
    label: 'Anfrage-Header mit Unterstrich',
    hint: 'Apps bekommen nur die hier genannten, und dann nicht denselben Namen mit Bindestrich.',
  },
  separated: 'Trenne mehrere durch Kommas.',
  save: 'Speichern',
  saved: 'Gespeichert.',
  failed: 'Das konnte nicht gespeichert werden.',
  openPort: 'Auch für alle im Internet, wenn dein Router den Port weiterleitet',
};
