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
  trustedProxies: {
    label: 'Dein eigener Reverse Proxy',
    hint: 'Die Adressen, von denen er sich verbindet. Hearth glaubt, was er über seine Besucher meldet, und weist ab, wer nicht zu Hause ist.',
  },
  proxyUrl: {
    label: 'Adresse des Dashboards an deinem Proxy',
    hint: 'Zum Beispiel https://hearth.example.org. Einladungen und die Anmeldung in Apps verwenden sie, und Apps starten eventuell neu.',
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
  strangers: {
    title: 'Schutz vor Fremden',
    sentences: {
      none: 'Hearth hält Fremde aus dem Internet fern.',
      some: 'Hearth hält Fremde aus dem Internet fern, mit Ausnahmen.',
      everybody: 'Hearth hält Fremde aus dem Internet nicht fern.',
      unknown: 'Hearth kann gerade nicht bestätigen, dass Fremde ferngehalten werden.',
    },
    details: {
      none: 'Das Dashboard, die Apps und die freigegebenen Ordner antworten nur zu Hause.',
      some: 'Alles andere in Hearth antwortet nur zu Hause.',
      everybody: 'Das Dashboard, die Apps und die freigegebenen Ordner antworten allen, die dein Router durchlässt.',
      unknown:
        'Es ist so eingestellt, dass es nur zu Hause antwortet. Wenn das so bleibt, steht der Grund unter „Zustand“.',
    },
    exposed: (names) => `Ins Internet gestellt: ${names}.`,
    ports: (names) => `Alle, die dein Router durchlässt, erreichen die Ports von ${names}.`,
    remote: 'Geräte in deinem privaten Netzwerk für unterwegs gelten als zu Hause.',
    relay: 'Besucher, die über dein Relay kommen, gelten nicht als zu Hause.',
    ipv6: 'Die IPv6-Adresse des Servers ist veröffentlicht, und dort gelten dieselben Regeln.',
    networks: (networks) => `Als zu Hause gilt außerdem: ${networks}.`,
    friends: 'Freunde mit einem Code erreichen den Platz für ihre Backups.',
    limits:
      'Das gilt nicht für andere Programme auf dem Rechner, etwa SSH. Besucher, die durch einen Tunnel oder Proxy kommen, wirken wie zu Hause, bis du ihn einträgst.',
    hosted:
      'Dies ist ein gemieteter Server, also können ihn alle im Internet erreichen. Auf der Seite jeder App steht, ob die Anmeldung von Hearth sie schützt.',
    change: 'Festlegen, wer dein Zuhause erreichen kann',
  },
  openPort: 'Auch für alle im Internet, wenn dein Router den Port weiterleitet',
};
