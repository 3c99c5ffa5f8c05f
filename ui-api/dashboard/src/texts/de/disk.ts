import type { Translation } from '../translation';

export const disk: Translation['disk'] = {
  title: 'Was den Platz belegt',
  what: 'Die Größen',
  measure: 'Messen',
  again: 'Erneut messen',
  measuring: 'Wird gemessen',
  free: (free, total) => `${free} von ${total} sind frei.`,
  freeable: (size) => `Kopien und entfernte Apps belegen ${size}. Dieser Platz lässt sich frei machen.`,
  byPerson: (sizes) => `Nach Person: ${sizes}.`,
  atLeast: (size) => `mindestens ${size}`,
  columns: { name: 'Was', size: 'Größe', remedy: 'So schaffst du Platz' },
  kinds: {
    AppData: { title: (name) => `Daten von ${name}`, remedy: 'Dateien in der App löschen oder die App entfernen' },
    Snapshots: { title: (name) => `Kopien von ${name} aus der Zeit vor Updates`, remedy: 'Kopien löschen' },
    RemovedApp: {
      title: (name) => `Daten der entfernten App ${name}`,
      remedy: 'Zurückholen und dann mit den Daten entfernen',
    },
    BackupCopy: {
      title: (name) => `Kopie von ${name} für Sicherungen`,
      remedy: 'Die nächste Sicherung entfernt sie, wenn der Platz knapp ist',
    },
    Folder: { title: (name) => `Ordner ${name}`, remedy: 'Verbinden, Dateien löschen und den Papierkorb leeren' },
  },
  other: 'Das System, die Programme der Apps und Hearth',
  showAll: 'Alle Größen anzeigen',
};
