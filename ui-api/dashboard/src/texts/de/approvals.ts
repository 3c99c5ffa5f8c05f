import type { Translation } from '../translation';

export const approvals: Translation['approvals'] = {
  keeps: (minutes, count) =>
    `${minutes} Minuten lang brauchst du es für bis zu ${count} weitere Genehmigungen nicht neu einzugeben.`,
  kept: (count) =>
    count === 1
      ? 'Das eingegebene Passwort gilt für diese Genehmigung und für keine weitere.'
      : `Das eingegebene Passwort gilt für diese Genehmigung und ${count - 1} weitere.`,
  forget: 'Jetzt vergessen',
  erasingAsks: 'Zum Löschen ist es immer nötig.',
  preparing:
    'Hearth bereitet das vor und bittet dich hier um deine Genehmigung. Wenn du das schließt, wartet sie auf der Startseite.',
  relay: 'Einem Relay erlauben, deinem Zuhause seine öffentliche Adresse zu leihen',
  ipv6: 'Den Zugang zu deinem Zuhause über IPv6 erlauben',
  unseenDisk: 'Apps und Freigaben können alles auf einer Festplatte erhalten, die Hearth gerade nicht sieht.',
  unseenBackups:
    'Alle Daten werden mit allen Konten und Passwörtern auf eine Festplatte gesichert, die Hearth gerade nicht sieht.',
  titles: {
    Container: (name) => `${name} besondere Rechte auf dem Server geben`,
    Folder: (name) => `Apps und Freigaben den vorhandenen Ordner ${name} nutzen lassen`,
    Exposure: (name) => `${name} ins Internet stellen`,
    RemoteAccess: () => 'Geräten den Zugang von unterwegs erlauben',
    BackupSpace: (name) => `Sicherungen von ${name} über das Internet annehmen`,
    Import: (name) => `Hearth ${name} für den Umzug lesen lassen`,
  },
};
