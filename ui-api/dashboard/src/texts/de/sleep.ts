import type { Translation } from '../translation';

export const sleep: Translation['sleep'] = {
  asleep: (time) => `Sie schläft. Zeit seit der letzten Nutzung: ${time}.`,
  awake: (time) => `Sie ist wach und schläft nach ${time} ohne Nutzung ein.`,
  keptAwake: (users, time) => `Wach gehalten durch ${users}. Sie schläft nach ${time} ohne Nutzung ein.`,
  pending: (time) => `Sie wird nach ${time} ohne Nutzung einschlafen. Das gilt noch nicht.`,
  states: {
    Never: 'Sie schläft nie.',
    SystemDrive: 'Sie schläft nicht, weil das System oder die Daten von Hearth auf derselben Festplatte liegen.',
    Unsupported: 'Sie schläft nicht, weil sie weder über SATA noch über USB angeschlossen ist.',
    ProgramMissing: 'Sie schläft nicht, weil das Programm hd-idle nicht installiert ist.',
    ForeignProgram: 'Dein eigenes hd-idle entscheidet, wann sie schläft.',
  },
  app: (name) => `die App ${name}`,
  share: (name) => `den freigegebenen Ordner ${name}`,
  someShare: 'einen freigegebenen Ordner',
  hearth: 'Hearth (Sicherung, Verschieben oder Dateien)',
  minutes: (count) => `${count} Minuten`,
  change: 'Einschlafzeit',
  title: 'Wann soll sie einschlafen?',
  lead: 'Eine schlafende Festplatte ist still und braucht einige Sekunden zum Aufwachen. Sehr häufiges Anlaufen nutzt sie ab.',
  after: 'Zeit ohne Nutzung',
  never: 'Nie',
  save: 'Zeit festlegen',
};
