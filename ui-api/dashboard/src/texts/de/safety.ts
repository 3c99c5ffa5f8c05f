import type { Translation } from '../translation';

const count = (value: number) => value.toLocaleString('de-DE');

export const safety: Translation['safety'] = {
  unknown: 'Der Sicherungsstatus ist derzeit nicht verfügbar.',
  itemUnknown: 'Sicherungsstatus unbekannt',
  sentences: {
    Safe: 'Alles ist gesichert.',
    OutsideVolumes: 'Einige App-Daten liegen außerhalb der Volumes und werden nicht gesichert.',
    UnknownHardware: 'Hearth kann nicht erkennen, ob die Sicherung auf einer anderen Festplatte liegt.',
    Overdue: 'Eine Sicherung ist überfällig.',
    Changed: 'Ungewöhnlich viele Dateien sind geändert oder verschwunden.',
    Pending: 'Einige Elemente warten auf ihre erste Sicherung.',
    Undecided: 'Ein NAS-Ordner wird nicht gesichert.',
    SameHardware: 'Daten und ihre Sicherung liegen auf derselben Festplatte.',
    TestFailed: 'Ein Wiederherstellungstest ist fehlgeschlagen.',
    Unusable: 'Ein Sicherungsziel funktioniert nicht.',
    Disconnected: 'Eine Sicherungsfestplatte ist nicht angeschlossen.',
    Missing: 'Eine Sicherung fehlt.',
    Damaged: 'Eine Sicherung ist beschädigt.',
    NoBackup: 'Nicht alles ist gesichert.',
  },
  ratings: {
    Safe: 'Gesichert',
    OutsideVolumes: 'Einige Daten nicht gesichert',
    UnknownHardware: 'Sicherung vielleicht auf derselben Festplatte',
    Overdue: 'Sicherung überfällig',
    Changed: 'Viele Dateien geändert oder verschwunden',
    Pending: 'Wartet auf die erste Sicherung',
    Undecided: 'Nicht gesichert, Entscheidung nötig',
    SameHardware: 'Sicherung auf derselben Festplatte',
    TestFailed: 'Wiederherstellungstest fehlgeschlagen',
    Unusable: 'Sicherungsziel funktioniert nicht',
    Disconnected: 'Sicherungsfestplatte nicht angeschlossen',
    Missing: 'Sicherung fehlt',
    Damaged: 'Sicherung beschädigt',
    NoBackup: 'Nicht gesichert',
    Excluded: 'Von Sicherungen ausgeschlossen',
  },
  backedUp: (ago) => `Gesichert ${ago}`,
  pair: (label, value) => `${label}: ${value}`,
  listTitle: 'Inhalt der Sicherungen',
  dataOn: (drives) => `Originaldaten auf: ${drives}`,
  onNas: {
    question: 'Diesen NAS-Ordner sichern?',
    undecided:
      'Apps oder Benutzer können in diesem Ordner auf dem NAS Dateien speichern, und Hearth sichert ihn nicht. Beim Mitsichern werden auch die vorhandenen Dateien gesichert. Achte deshalb auf genug Platz im Sicherungsziel. Schließe ihn aus, wenn das NAS eigene Sicherungen hat.',
    later: 'Später entscheiden',
    notRequested: 'Diese Dateien lagen schon auf dem NAS. Hearth sichert sie nur, wenn du das möchtest.',
    requested: 'Diese Dateien lagen schon auf dem NAS, und du hast ihre Sicherung gewählt.',
    include: 'Mitsichern',
    leaveOut: 'Ausschließen',
  },
  noDrive: 'Festplatte nicht gefunden',
  drive: 'Festplatte',
  unplugged: 'Nicht angeschlossen. Schließe die Festplatte vor der nächsten Sicherung an.',
  size: 'Größe',
  hardware: {
    Unknown: (name) => `Unbekannte Festplatte (${name})`,
    Virtual: (name) => `Virtuelle Festplatte (${name})`,
  },
  see: 'Sieh nach, was wo gesichert ist.',
  checks: {
    'backup-drive': {
      title: 'Daten und ihre einzige Sicherung liegen auf derselben Festplatte',
      advice:
        'Fällt sie aus, ist beides verloren. Verschiebe die Daten, oder füge ein Sicherungsziel auf einer anderen Festplatte hinzu.',
    },
    'backup-undecided': {
      title: 'Ein NAS-Ordner wird nicht gesichert',
      advice:
        'Apps oder Benutzer können dort Dateien speichern. Entscheide auf der Seite Sicherungen, ob der Ordner mitgesichert oder ausgeschlossen wird.',
    },
    'backup-hardware': {
      title: 'Hearth kann nicht erkennen, ob die Sicherung auf einer anderen Festplatte liegt',
      advice: 'Prüfe das selbst, oder füge eine USB-Festplatte oder einen anderen Computer als Sicherungsziel hinzu.',
    },
    'outside-volumes': {
      title: 'Eine App speichert Daten außerhalb ihrer Volumes',
      advice:
        'Diese Dateien fehlen in den Sicherungen. Auf der Seite der App siehst du, wo sie liegen, und kannst ein Datenverzeichnis hinzufügen.',
    },
    'backup-disconnected': {
      advice:
        'Schließe die Festplatte mit den Sicherungen an. Ist sie verloren, füge ein weiteres Sicherungsziel hinzu.',
    },
    'backup-missing': {
      title: 'Eine Sicherung fehlt',
      advice:
        'Schließe die Festplatte mit den Sicherungen an. Ist sie verloren, füge ein weiteres Sicherungsziel hinzu.',
    },
    'backup-overdue': {
      title: 'Eine Sicherung ist überfällig',
      advice: 'Schließe die Festplatte für die Sicherungen an, falls sie fehlt, und sichere jetzt.',
    },
  },
  disks: {
    choose: 'Wähle eine Festplatte',
    withBackups: (disk) => `${disk} (enthält Sicherungen)`,
    holds: (places) => `Auf dieser Festplatte liegen deine Sicherungen: ${places}`,
    partHint: 'Diese Festplatte enthält Sicherungen. Sie schützen keine Dateien, die auf derselben Festplatte liegen.',
    warning: 'Die einzige Sicherung dieser Daten läge auf derselben Festplatte',
    warningHint:
      'Fällt sie aus, verlierst du die Daten samt ihrer Sicherung. Wähle eine andere Festplatte, oder füge zuerst ein Sicherungsziel auf einer anderen Festplatte hinzu.',
    unknown: 'Hearth weiß gerade nicht, welche Festplatten Sicherungen enthalten.',
    moveAnyway: 'Trotzdem verschieben',
  },
  findings: {
    unusable: (place) => `Die Sicherungen auf ${place} lassen sich nicht öffnen`,
    unusableHint: 'Diese Sicherungen schützen deine Daten erst wieder, wenn sie sich öffnen lassen.',
    damagedFiles: 'Diese Dateien lassen sich aus manchen Sicherungen nicht wiederherstellen:',
    allDamaged:
      'Hearth kann nicht erkennen, welche Dateien betroffen sind. Daher gelten alle Sicherungen auf diesem Ziel als beschädigt.',
    repair: 'Reparieren',
    repairHint: 'Die Reparatur entfernt die beschädigten Teile und sichert die Dateien neu, die du noch hast.',
    cannotRepair:
      'Dieses Ziel ist append-only, daher kann Hearth es nicht reparieren. Füge ein weiteres Sicherungsziel hinzu.',
    vanishedHint: 'Hearth hat sie nicht entfernt. Finde heraus, wer oder was es war, bevor du das akzeptierst.',
    futureDated: (date) =>
      `Sie trägt das Datum ${date}. Die Uhr geht jetzt nach oder ging damals vor. Prüfe die Uhr, und akzeptiere dies, wenn sie jetzt stimmt.`,
    accept: 'Akzeptieren',
    changed: (files, before) => `${count(files)} von ${count(before)} Dateien sind geändert oder verschwunden.`,
    keptHint:
      'Prüfe, ob sich deine Dateien noch öffnen lassen. Hearth behält die Sicherung von davor, bis du antwortest.',
    look: 'Aufbewahrte Sicherung ansehen',
    restore: 'Aufbewahrte Sicherung wiederherstellen',
    intended: 'Als beabsichtigt markieren',
    expected: 'Hierfür nicht mehr warnen',
  },
  settings: {
    limit: 'Upload-Limit (Mbit/s)',
    limitHint:
      'Für unbegrenzt leer lassen. Mit einem Limit bleibt deine Internetverbindung während der Sicherung nutzbar.',
    expected: 'Warnung bei Massenänderungen',
    expectedHint:
      'Hearth warnt, wenn sich viele Dateien einer App oder eines Ordners auf einmal ändern oder verschwinden. Wähle aus, wofür nicht gewarnt werden soll.',
  },
};
