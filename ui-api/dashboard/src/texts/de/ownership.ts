import type { Translation } from '../translation';

export const ownership: Translation['ownership'] = {
  inFolder: (file) => `${file} im Manifest-Ordner`,
  inGit: (file, source) => `${file} in der Git-Quelle ${source}`,
  managedBy: (origin) => `Verwaltet durch ${origin}.`,
  objectManagedBy: (name, origin) => `${name} wird durch ${origin} verwaltet.`,
  editThere: 'Nimm dauerhafte Änderungen in dieser Datei vor.',
  willBeReverted: 'Diese Änderung wird rückgängig gemacht',
  reverted: (fields) => `Hearth macht direkte Änderungen rückgängig an: ${fields}. Bearbeite stattdessen die Datei.`,
  recreated: 'Hearth erstellt die Ressource nach dem Löschen neu. Entferne sie stattdessen aus der Datei.',
  overridden: 'Deine Einschränkung gilt als Override, bis die Datei übereinstimmt oder ein Admin den Override aufhebt.',
  continueAnyway: 'Trotzdem fortfahren',
  cancel: 'Abbrechen',
  canceled: (file) => `Es wurde nichts geändert. Bearbeite stattdessen ${file}.`,
  overrides: 'Overrides',
  override: (name, description) => `${name}: ${description}`,
  holds: (origin) => `Hat Vorrang vor ${origin}, bis die Datei übereinstimmt.`,
  setBy: (name) => `Gesetzt von ${name},`,
  clear: 'Override aufheben',
  clearEffect: (origin) =>
    `Hearth wendet ${origin} wieder an. Das kann eine App starten, Benutzern den Zugriff zurückgeben oder eine gelöschte Ressource neu erstellen.`,
  clearFailed: 'Der Override konnte nicht aufgehoben werden',
  version: {
    differs: (declared, running) => `Die Datei legt ${declared} fest, aber ${running} ist installiert`,
    rollBack: (declared) => `Rollback auf ${declared}`,
    waiting: 'Diese Änderungen warten auf die zurückgehaltene Version:',
    rollbackHint:
      'Die frühere Version funktioniert mit den aktuellen Daten möglicherweise nicht. Ein Rollback stellt die Daten von vor dem Update wieder her.',
    retryHint: (running) =>
      `Die festgelegte Version wird zurückgehalten. Versuche es erneut oder lege ${running} in der Datei fest.`,
  },
};
