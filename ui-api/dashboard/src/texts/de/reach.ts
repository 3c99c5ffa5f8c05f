import type { Translation } from '../translation';

export const reach: Translation['reach'] = {
  title: 'Zugriffsregeln',
  lead: 'Geräte in deinem LAN oder im VPN dieses Servers gelten als lokal.',
  label: 'Zugriff auf Dashboard, Apps und freigegebene Ordner',
  options: {
    Home: 'Nur lokales Netzwerk',
    Everybody: 'Von überall, auch aus dem Internet',
    Undecided: 'Von überall (noch nicht bestätigt)',
  },
  networks: {
    label: 'Weitere lokale Netzwerke',
    hint: 'Zum Beispiel 203.0.113.0/24. Unter „Aktivität“ steht die Adresse eines abgewiesenen Besuchers.',
  },
  proxies: {
    label: 'Tunnel und Proxys',
    hint: 'IP-Adressen, die Besucher an diesen Server weiterleiten. Ihre Verbindungen gelten nicht als lokal. Trage dieses Gerät nicht ein.',
  },
  trustedProxies: {
    label: 'Vertrauenswürdige Reverse Proxys',
    hint: 'Die IP-Adressen deines Reverse Proxys. Hearth vertraut den gemeldeten Client-Adressen und blockiert Clients, die nicht lokal sind.',
  },
  proxyUrl: {
    label: 'Dashboard-URL am Reverse Proxy',
    hint: 'Zum Beispiel https://hearth.example.org. Einladungen und die Anmeldung in Apps verwenden sie, und Apps starten eventuell neu.',
  },
  hostNames: {
    label: 'Weitere Hostnamen des Dashboards',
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
  strangers: {
    title: 'Netzwerkzugriff',
    sentences: {
      none: 'Der Zugriff aus dem Internet ist gesperrt.',
      some: 'Der Zugriff aus dem Internet ist gesperrt, mit Ausnahmen.',
      everybody: 'Hearth sperrt den Zugriff aus dem Internet nicht.',
      unknown: 'Hearth kann die Zugriffssperre gerade nicht bestätigen.',
    },
    details: {
      none: 'Das Dashboard, die Apps und die freigegebenen Ordner sind nur im lokalen Netzwerk erreichbar.',
      some: 'Alles andere in Hearth ist nur im lokalen Netzwerk erreichbar.',
      everybody:
        'Das Dashboard, die Apps und die freigegebenen Ordner sind für alle erreichbar, die dein Router durchlässt.',
      unknown:
        'Der Zugriff ist auf das lokale Netzwerk beschränkt. Wenn das so bleibt, steht der Grund unter „Zustand“.',
    },
    exposed: (names) => `Öffentlich: ${names}.`,
    ports: (names) => `Alle, die dein Router durchlässt, erreichen die Ports von ${names}.`,
    hostNetwork: (names) =>
      `Das Host-Netzwerk ist für ${names} aktiv. Hearth sperrt einen neu geöffneten Port innerhalb einer Minute, temporäre oder gemeinsam genutzte UDP-Ports jedoch nicht.`,
    remote: 'Geräte in deinem VPN gelten als lokal.',
    relay: 'Besucher über dein Relay gelten nicht als lokal.',
    ipv6: 'Die IPv6-Adresse des Servers ist veröffentlicht, und dort gelten dieselben Regeln.',
    networks: (networks) => `Weitere lokale Netzwerke: ${networks}.`,
    friends: 'Freunde mit einem Code erreichen den Platz für ihre Backups.',
    limits:
      'Das gilt nicht für andere Dienste auf dem Server, etwa SSH. Verbindungen über einen Tunnel oder Proxy gelten als lokal, bis du ihn in den Zugriffsregeln einträgst.',
    hosted:
      'Dies ist ein VPS, also können ihn alle im Internet erreichen. Auf der Seite jeder App steht, ob die Anmeldung von Hearth sie schützt.',
    change: 'Zugriffsregeln bearbeiten',
  },
  openPort: 'Auch für alle im Internet, wenn dein Router den Port weiterleitet',
};
