import type { Translation } from '../translation';

export const support: Translation['support'] = {
  title: 'Diagnosepaket',
  summary: 'Zeige dein Zuhause jemandem, der dir hilft, oder sieh dir ein anderes an.',
  sentence: 'Hol dir Hilfe, ohne jemanden hereinzulassen.',
  lead: 'Ein Diagnosepaket ist eine Datei, die zeigt, wie es deinem Zuhause geht. Hearth schickt sie nirgendwohin: Du gibst sie weiter.',
  facts: [
    {
      label: 'Enthalten',
      text: 'Einstellungen und Status aller Apps, wer was geändert hat, die Prüfungen und die letzten 300 Zeilen jedes Protokolls.',
    },
    {
      label: 'Ausgenommen',
      text: 'Passwörter, Schlüssel und Tokens, auch wo ein Protokoll sie wiederholt. Deine Fotos, Dokumente und alle anderen Daten der Apps.',
    },
    {
      label: 'Weiterhin lesbar',
      text: 'Namen, Adressen und was Apps sonst in ihre Protokolle schreiben. Öffne die Datei unten, um zu sehen, was andere sehen werden.',
    },
  ],
  download: 'Diagnosepaket herunterladen',
  preparing: 'Die Datei wird vorbereitet',
  downloadFailed: 'Die Datei wurde nicht heruntergeladen',
  look: 'In eines hineinsehen',
  open: 'Diagnosepaket öffnen',
  openText:
    'Diese Seiten zeigen dann jenes Zuhause, wie es war, nur in diesem Tab. Die Datei bleibt in deinem Browser.',
  openFailed: 'Das Diagnosepaket ließ sich nicht öffnen',
  strip: (host, person, time) =>
    `Diagnosepaket von ${host || 'einem anderen Zuhause'}, erstellt von ${person || 'dessen Admin'} am ${time}. Nur zum Lesen.`,
  close: 'Diagnosepaket schließen',
  reader: 'Hilfe',
  readOnly: 'Ein Diagnosepaket lässt sich nicht ändern',
  noStore: 'Schließe das Diagnosepaket, um deinem eigenen Zuhause Apps hinzuzufügen.',
  notContained: 'Das ist im Diagnosepaket nicht enthalten.',
  opened: 'Du siehst ein Diagnosepaket.',
  openedLead: (version) =>
    `Es stammt von Hearth ${version}. Zeitangaben beziehen sich auf den Moment, in dem es erstellt wurde.`,
  missing: 'Konnte nicht gesammelt werden',
  problems: {
    noBundle: 'Diese Datei ist kein Diagnosepaket. Dessen Name beginnt mit hearth-support und endet auf .tar.',
    isBackup:
      'Diese Datei ist eine Sicherung und enthält jedes Passwort. Gib sie nicht weiter, sondern verwende ein Diagnosepaket.',
    otherFormat:
      'Es stammt von einer anderen Version von Hearth. Lies es mit „hearth support open“ aus dieser Version.',
    incomplete: 'Die Datei ist unvollständig. Lass sie dir noch einmal schicken.',
    tooLarge: (limit) => `Die Datei ist größer als ${limit}. Lies sie mit „hearth support open“.`,
    replaced: 'Dieser Browser hat die Datei nicht mehr. Schließe das Diagnosepaket und öffne es erneut.',
  },
};

export const ownBackup: Translation['ownBackup'] = {
  title: 'Sicherung von Hearth selbst',
  summary: 'Eine Datei mit allen Einstellungen, aber ohne die Daten der Apps.',
  sentence: 'Diese Sicherung enthält nur die Einstellungen von Hearth.',
  lead: 'Um Fotos, Dateien und alles andere zu schützen, nutze die Seite „Sicherungen“. Dort werden auch die Einstellungen gesichert.',
  facts: [
    {
      label: 'Enthalten',
      text: 'Alle Einstellungen, Zertifikate und Passwörter der Apps, unverschlüsselt. Bewahre die Datei so sicher auf wie einen Schlüssel.',
    },
    {
      label: 'Ausgenommen',
      text: 'Die eigenen Passwörter der Personen sowie Fotos, Dokumente und alle anderen Daten der Apps.',
    },
  ],
  download: 'Sicherung herunterladen',
  copies: 'Sicherheitskopien auf dem Server',
  copiesText:
    'Hearth erstellt sie von selbst. Sie helfen nach einem Versehen, aber nicht, wenn die Festplatte ausfällt.',
  noCopies: 'Es gibt noch keine Kopie',
  columns: { made: 'Erstellt', size: 'Größe', file: 'Datei' },
  restore: 'So holst du eine zurück',
  restoreText:
    'Dafür sind ein paar Befehle auf dem Server nötig. Die jetzigen Einstellungen werden beiseitegelegt, und nichts wird gelöscht.',
  restoreLink: 'Schritte im Handbuch öffnen',
};

export const tokens: Translation['tokens'] = {
  title: 'Tokens',
  summary: 'Lass ein Skript oder die Befehlszeile Hearth nutzen.',
  sentence: 'Mit Tokens können Programme Hearth nutzen.',
  lead: 'Gib jedem Programm oder Gerät ein eigenes, damit du genau dieses widerrufen kannst. Tokens, die du erstellst, enden mit deinem Konto.',
  sessions: 'Ansehen, wo du angemeldet bist',
  empty: 'Es gibt noch keine Tokens',
  create: 'Neues Token',
  name: 'Name',
  nameHint: 'Wofür es ist, zum Beispiel anna-laptop. Kleinbuchstaben, Ziffern und Bindestriche.',
  nameTaken: 'Ein anderes Token hat diesen Namen. Wähle einen anderen.',
  role: 'Es darf',
  roles: { Viewer: 'Nur ansehen', Member: 'Apps verwalten', Admin: 'Alles tun' },
  namespaces: 'In diesen Namensräumen',
  namespacesHint: 'Gemeinsame Apps liegen in household. Trenne mehrere durch Kommas oder schreibe * für alle.',
  everywhere: 'alle Namensräume',
  lifetime: 'Gültigkeit',
  lifetimes: { '30': '30 Tage', '365': 'Ein Jahr', '': 'Unbegrenzt' },
  ends: 'Endet',
  ended: 'Abgelaufen',
  lastUsed: 'Zuletzt verwendet',
  never: 'Nie',
  action: 'Token erstellen',
  createFailed: 'Das Token wurde nicht erstellt',
  created: (name) => `Kopiere jetzt das Token ${name}`,
  shownOnce: 'Hearth kann es nicht noch einmal anzeigen. Wenn du es verlierst, widerrufe es und erstelle ein neues.',
  saved: 'Ich habe es aufbewahrt',
  revoke: 'Widerrufen',
  revokeTitle: (name) => `${name} widerrufen?`,
  revokeText:
    'Alles, was es verwendet, wird sofort ausgesperrt. Was damit eingerichtet wurde, bleibt. Das lässt sich nicht rückgängig machen.',
  revokeAction: (name) => `${name} widerrufen`,
};
