import type { Translation } from '../translation';

const count = (value: number) => value.toLocaleString('de-DE');

export const safety: Translation['safety'] = {
  unknown: 'Hearth weiß gerade nicht, ob deine Daten gesichert sind.',
  itemUnknown: 'Sicherung gerade nicht bekannt',
  sentences: {
    Safe: 'Alles ist gesichert.',
    UnknownHardware: 'Hearth kann nicht erkennen, ob die Sicherung auf einer anderen Festplatte liegt.',
    Overdue: 'Eine Sicherung ist überfällig.',
    Changed: 'Ungewöhnlich viele Dateien sind geändert oder verschwunden.',
    Pending: 'Noch hat nicht alles seine erste Sicherung.',
    SameHardware: 'Daten und ihre Sicherung liegen auf derselben Festplatte.',
    TestFailed: 'Eine Sicherung ließ sich im Test nicht wiederherstellen.',
    Unusable: 'Ein Ort für Sicherungen funktioniert nicht.',
    Missing: 'Eine Sicherung fehlt.',
    Damaged: 'Eine Sicherung ist beschädigt.',
    NoBackup: 'Nicht alles ist gesichert.',
  },
  ratings: {
    Safe: 'Gesichert',
    UnknownHardware: 'Sicherung vielleicht auf derselben Festplatte',
    Overdue: 'Sicherung überfällig',
    Changed: 'Die meisten Dateien geändert oder verschwunden',
    Pending: 'Wartet auf die erste Sicherung',
    SameHardware: 'Sicherung auf derselben Festplatte',
    TestFailed: 'Test der Wiederherstellung fehlgeschlagen',
    Unusable: 'Ort der Sicherung funktioniert nicht',
    Missing: 'Sicherung fehlt',
    Damaged: 'Sicherung beschädigt',
    NoBackup: 'Nicht gesichert',
    Excluded: 'Von den Sicherungen ausgenommen',
  },
  backedUp: (ago) => `Gesichert ${ago}`,
  pair: (label, value) => `${label}: ${value}`,
  listTitle: 'Was sich wiederherstellen ließe',
  dataOn: (drives) => `Daten auf: ${drives}`,
  onNas: {
    notRequested: 'Diese Dateien lagen schon auf dem NAS. Hearth sichert sie nur, wenn du das möchtest.',
    requested: 'Diese Dateien lagen schon auf dem NAS, und du hast ihre Sicherung gewählt.',
    include: 'Auch sichern',
    leaveOut: 'Ausnehmen',
  },
  noDrive: 'Die Festplatte ist nicht zu finden',
  drive: 'Festplatte',
  unplugged: 'Nicht angeschlossen. Schließe es vor der nächsten Sicherung an.',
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
        'Fällt sie aus, ist beides verloren. Verschiebe die Daten, oder füge einen Sicherungsort auf einer anderen Festplatte hinzu.',
    },
    'backup-hardware': {
      title: 'Hearth kann nicht erkennen, ob die Sicherung auf einer anderen Festplatte liegt',
      advice: 'Prüfe das selbst, oder füge eine USB-Festplatte oder einen anderen Computer als Sicherungsort hinzu.',
    },
    'backup-missing': {
      title: 'Eine Sicherung fehlt',
      advice:
        'Schließe die Festplatte mit den Sicherungen an. Ist sie verloren, füge einen weiteren Sicherungsort hinzu.',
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
    partHint: 'Auf dieser Festplatte liegen Sicherungen. Sie schützen die Dateien nicht, die dort landen.',
    warning: 'Die einzige Sicherung dieser Daten läge auf derselben Festplatte',
    warningHint:
      'Fällt sie aus, verlierst du die Daten samt ihrer Sicherung. Wähle eine andere Festplatte, oder füge zuerst einen Sicherungsort auf einer anderen Festplatte hinzu.',
    unknown: 'Hearth weiß gerade nicht, welche Festplatten Sicherungen enthalten.',
    moveAnyway: 'Trotzdem verschieben',
  },
  findings: {
    unusable: (place) => `Die Sicherungen auf ${place} lassen sich nicht öffnen`,
    unusableHint: 'Keine davon zählt, bis sie sich wieder öffnen lassen.',
    damagedFiles: 'Diese Dateien lassen sich aus manchen Sicherungen nicht wiederherstellen:',
    allDamaged: 'Hearth kann nicht erkennen, welche Dateien betroffen sind, deshalb zählt dort keine Sicherung.',
    repair: 'Reparieren',
    repairHint: 'Die Reparatur entfernt die beschädigten Teile und sichert die Dateien neu, die du noch hast.',
    cannotRepair:
      'Dieser Ort lässt kein Löschen zu, deshalb kann Hearth ihn nicht reparieren. Füge einen weiteren Ort hinzu.',
    vanishedHint: 'Hearth hat sie nicht entfernt. Finde heraus, wer oder was es war, bevor du das akzeptierst.',
    futureDated: (date) =>
      `Sie trägt das Datum ${date}. Die Uhr geht jetzt nach oder ging damals vor. Prüfe die Uhr, und akzeptiere dies, wenn sie jetzt stimmt.`,
    accept: 'Akzeptieren',
    changed: (files, before) => `${count(files)} von ${count(before)} Dateien sind geändert oder verschwunden.`,
    keptHint:
      'Prüfe, ob sich deine Dateien noch öffnen lassen. Hearth behält die Sicherung von davor, bis du antwortest.',
    look: 'Behaltene Sicherung ansehen',
    restore: 'Behaltene Sicherung wiederherstellen',
    intended: 'Das war Absicht',
    expected: 'Das passiert hier ständig',
  },
  settings: {
    limit: 'Upload-Grenze in Mbit/s',
    limitHint: 'Ohne Angabe gibt es keine Grenze. Mit einer Grenze bleibt dein Internet während der Sicherung nutzbar.',
    expected: 'Wo sich ständig die meisten Dateien ändern',
    expectedHint:
      'Hearth warnt, wenn sich die meisten Dateien auf einmal ändern oder verschwinden, außer bei dem, was du hier ankreuzt.',
  },
};
