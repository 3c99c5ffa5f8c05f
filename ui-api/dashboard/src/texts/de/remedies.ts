import type { Translation } from '../translation';

export const remedies: Translation['remedies'] = {
  places: {
    changes: 'Vergleiche die letzten Änderungen an der App und ihren Dateien und mache sie rückgängig.',
    registry: 'Melde dich bei der Registry an, wenn das Image privat ist.',
    startup: 'Gib der App mehr Zeit zum Starten.',
    updateLogs: 'Sieh nach, was die neue Version vor dem Rollback protokolliert hat.',
    waitingUpdate: 'Prüfe und installiere das wartende Update.',
    usage: 'Sieh nach, welche Apps die meisten Ressourcen belegen.',
    store: 'Starte den Import erneut.',
    notifications: 'Bearbeite den Kanal und sende eine Testbenachrichtigung.',
    restart: 'Starte den Server neu, wenn das Problem bestehen bleibt.',
  },
  port: {
    one: (ports) => `Die App lauscht auf Port ${ports}. Diesen Port verwenden?`,
    several: (ports) => `Die App lauscht auf den Ports ${ports}. Welchen soll Hearth verwenden?`,
  },
  fileEdit: {
    edited: (file) => `hat ${file} bearbeitet`,
    created: (file) => `hat ${file} erstellt`,
    uploaded: (file) => `hat ${file} hochgeladen`,
    deleted: (file) => `hat ${file} gelöscht`,
    moved: (file, target) => `hat ${file} nach ${target} verschoben`,
    what: 'Die Datei',
    compared: 'Vorherige Version im Vergleich zur aktuellen Datei:',
    older: 'Hearth bewahrt nur die Version vor der letzten Bearbeitung einer Datei auf.',
    noPrevious: 'Von dieser Datei gibt es keine vorherige Version.',
    same: 'Die Datei entspricht bereits ihrer vorherigen Version.',
    open: 'Im Editor öffnen',
    revert: 'Zurücksetzen',
    title: (file) => `${file} zurücksetzen?`,
    text: 'Die Datei wird wie folgt geändert. Du kannst das danach unter „Änderungen“ rückgängig machen.',
    andRestart: 'Zurücksetzen und neu starten',
    failed: 'Die Datei konnte nicht zurückgesetzt werden',
  },
  updateLogs: {
    view: 'Update-Logs anzeigen',
    title: 'Logs des fehlgeschlagenen Updates',
    hint: 'Die letzten Zeilen jedes Dienstes vor dem Rollback. Sie bleiben bis zum nächsten Update erhalten.',
  },
  approvalPassword: {
    own: 'Beim Zurücksetzen deines Anmeldepassworts bleibt dein Genehmigungspasswort unverändert. Gib dein bisheriges Passwort ein oder lege mit diesem Befehl auf dem Server ein neues Genehmigungspasswort fest:',
    other:
      'Beim Zurücksetzen des Passworts bleibt das Genehmigungspasswort dieses Admins unverändert. Ein vergessenes Genehmigungspasswort ersetzt du mit diesem Befehl auf dem Server:',
  },
  hideProgress: 'Fortschritt ausblenden',
};
