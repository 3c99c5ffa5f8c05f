import type { Translation } from '../translation';

const number = (count: number) => count.toLocaleString('de-DE');

export const restores: Translation['restores'] = {
  thisServer: (name) => `dieser Server (${name})`,
  otherServer: (name) => `ein anderer Server (${name})`,
  from: (time, maker) => `Aus der Sicherung vom ${time}, die ${maker} erstellt hat`,
  passedOver: (count, cause) =>
    `${count === 1 ? 'Eine neuere Sicherung wird' : `${number(count)} neuere Sicherungen werden`} übersprungen: ${cause}`,
  causes: {
    Empty: 'leer',
    OtherInstallation: 'von einem anderen Server',
    OtherObject: 'von einer anderen App oder einem anderen Ordner dieses Namens',
    AfterMassChange: 'erstellt, nachdem viele Dateien geändert oder verschwunden waren',
    Damaged: 'beschädigt',
    FutureDated: 'in die Zukunft datiert; prüfe die Uhr',
    Incomplete: 'viele Dateien fehlen',
  },
  changes: (added, changed, removed) =>
    `${number(added)} neu, ${number(changed)} geändert, ${number(removed)} entfernt`,
  keptFiles: {
    size: (count, size) => `${count === 1 ? '1 ersetzte Datei belegt' : `${count} ersetzte Dateien belegen`} ${size}.`,
    keep: 'Dateien behalten',
    discard: 'Ersetzte Dateien löschen',
    discarding: 'Ersetzte Dateien werden gelöscht…',
    title: 'Ersetzte Dateien löschen?',
    effect:
      'Dadurch werden die Dateien endgültig gelöscht, die diese Wiederherstellung mit „before-restore“ im Namen behalten hat. Sie können die einzige Kopie von Änderungen nach der Sicherung sein. Seither bearbeitete oder umbenannte Dateien bleiben erhalten.',
  },
  flaws: {
    isDamaged: 'Beschädigt',
    isIncomplete: 'Unvollständig',
    isFutureDated: 'In die Zukunft datiert; prüfe die Uhr',
    isHeld: 'Aufbewahrt: letzte Sicherung, bevor sich viele Dateien änderten',
  },
  recommended: 'Empfohlen',
  diskAbsent: (disk, items) =>
    `Die Festplatte ${disk} wird für ${items} benötigt, ist aber nicht angeschlossen. Schließe sie an oder markiere sie als verloren.`,
  diskUnapproved: (disk, items) => `Genehmige die Festplatte ${disk}. Danach geht es mit ${items} weiter.`,
  diskNotReady: (disk, items) =>
    `Die Festplatte ${disk} ist nicht bereit und muss vielleicht entsperrt werden. Danach geht es mit ${items} weiter.`,
  waitsForFolder: (items) => `Mit ${items} geht es weiter, sobald die Ordner bereit sind.`,
  waiting: 'Die übrigen Elemente warten auf eine Festplatte oder einen Ordner.',
  seeHome: 'Details auf der Startseite.',
  seeDisks: 'Festplatten ansehen',
  checklist: {
    title: 'Checkliste nach der Wiederherstellung',
    lead: 'Dieser Server wurde aus einer Sicherung wiederhergestellt. Jede Aufgabe verschwindet, sobald sie erledigt ist.',
    empty: 'Nach der Wiederherstellung ist nichts mehr zu tun.',
    restored: 'Dieser Server wurde aus einer Sicherung wiederhergestellt.',
    left: (count) => `${count === 1 ? '1 Punkt ist' : `${number(count)} Punkte sind`} noch offen.`,
    onlyNotes: 'Sieh nach, was sich geändert hat.',
    open: 'Checkliste öffnen',
    tasks: 'Zu erledigen',
    view: 'Ansehen',
    devices: 'Deaktivierte VPN-Geräte',
    links: 'Deaktivierte Freigabelinks',
    disabled: 'Nach Wiederherstellung deaktiviert',
    disabledHint:
      'Einige wurden vielleicht nach der Sicherung widerrufen. Aktiviere nur die, die weiterhin Zugriff haben sollen.',
    owned: (name, owner) => `${name} (${owner})`,
    lastSeen: (date) => `Zuletzt verbunden: ${date}`,
    expires: (date) => `Läuft ab: ${date}`,
    onlyOwner: (owner) => `Nur ${owner} kann diesen Link wieder aktivieren`,
    selectFirst: 'Wähle mindestens einen Eintrag aus.',
    notAllowed: 'Einige der ausgewählten Einträge kannst du nicht aktivieren.',
    enable: 'Wieder aktivieren',
    enableEffect: 'Diese funktionieren wieder wie zuvor:',
    remove: 'Löschen',
    removeEffect: 'Diese werden gelöscht:',
    notes: 'Gut zu wissen',
    dismiss: 'Checkliste ausblenden',
    dismissEffect:
      'Aufgaben und Hinweise werden nicht mehr angezeigt. Offene Probleme bleiben auf der Startseite, deaktivierte Geräte und Links bleiben hier aufgelistet.',
  },
  lost: {
    open: 'Als verloren markieren',
    title: (disk) => `Neuen Speicherort für die Daten von ${disk} wählen`,
    effect: (items) =>
      `Hearth entfernt diese Festplatte aus der Konfiguration und stellt ${items} am neuen Speicherort wieder her.`,
    place: 'Neuer Speicherort',
    hint: 'Eine neue Festplatte fügst du zuerst unter „Festplatten“ hinzu. Wählst du ein NAS, kommen Apps auf die Systemfestplatte.',
    otherParts: 'Übrige Festplatten des Speicherpools',
    confirm: 'Dort wiederherstellen',
  },
  awaiting: {
    title: (name) => `${name} wartet auf die Wiederherstellung der Dateien`,
    text: 'Bis dahin gibt es davon keine neue Sicherung, damit keine leere die gute verdeckt.',
    restore: 'Sicherung wählen',
    giveUp: 'Nicht wiederherstellen',
    question: (name) => `${name} ohne Wiederherstellung behalten?`,
    effect:
      'Apps, die diese Dateien verwenden, starten ohne sie. Ab jetzt wird wieder gesichert. Die Sicherungen mit den früheren Dateien können dann verfallen.',
  },
};
