import type { Translation } from '../translation';

export const issues: Translation['issues'] = {
  titled: (name, state) => `${name} ${state}`,
  others: (count) => (count === 1 ? 'noch 1' : `${count} weitere`),
  affects: (names) => `Das betrifft ${names}.`,
  help: { title: 'Hilfe holen', effect: 'Du kommst nicht weiter? Schicke eine Datei an jemanden, der helfen kann.' },
  began: 'Beginn:',
  exact: 'Die genaue Meldung',
  detail: 'Technische Angabe',
  crashed: (times) => `Die App hat ${times}-mal gestoppt.`,
  missingSecrets: (names) => `Zum Starten braucht die App ${names}.`,
  unknownImage: (image) => `Die Version ${image} gibt es nicht.`,
  tooLittleMemory: (size) => `${size} war zu wenig.`,
  pausedUntil: (time) => `Die Pause endet am ${time}.`,
  nextTry: (time) => `Hearth versucht es um ${time} von selbst wieder.`,
  secretLabel: (name) => `Passwort „${name}“`,
  makeSecret: 'Ein sicheres für mich erstellen',
  solved: (title) => `Gelöst: ${title}`,
  finished: (title) => `Fertig: ${title}`,
  snooze: { week: 'Eine Woche aufschieben', forever: 'Ignorieren, bis es schlimmer wird', wake: 'Wieder anzeigen' },
  snoozedUntil: (time) => `Aufgeschoben bis ${time}.`,
  ignored: 'Ignoriert, bis es schlimmer wird.',
  snoozeFailed: 'Das wurde nicht gespeichert',
  blocks: (requests) => `Bis das gelöst ist, geht dort Folgendes nicht: ${requests}.`,
  blocked: { Apps: 'Apps installieren und aktualisieren', Writes: 'Ordner erstellen', Users: 'Personen hinzufügen' },
  checks: {
    'new-version': 'Lies in den Einstellungen unter Updates, was neu ist, und installiere sie dort.',
    'own-update': 'Versuche es in den Einstellungen unter Updates erneut, oder warte auf die nächste Version.',
    'security-updates': 'Installiere sie in den Einstellungen unter Updates, oder lass Hearth das nachts tun.',
    'update-source': 'Prüfe die Internetverbindung und suche in den Einstellungen nach Updates.',
    restart: 'Starte ihn in den Einstellungen neu, wenn ihn niemand braucht.',
    'data-disk': 'Lösche dort Dateien, die niemand braucht, oder verschiebe sie auf eine größere Festplatte.',
    'disk-forecast': 'Sieh unter „Auslastung“ nach, welche App so viel schreibt, oder besorge eine größere Festplatte.',
    'recycle-bin':
      'Gib auf dieser Festplatte Speicherplatz frei. Wenn du eine der Dateien noch brauchst, stelle sie aus einer Sicherung wieder her.',
    drive: 'Sorge dafür, dass alles gesichert ist, und ersetze dann die Festplatte.',
    pool: 'Sorge dafür, dass alles gesichert ist. Schließe dann die fehlende Festplatte an oder ersetze sie.',
    memory: 'Sieh unter „Auslastung“ nach, welche Apps am meisten brauchen, und stoppe eine davon.',
  },
  approval: {
    button: 'Genehmigen',
    why: 'Das betrifft deinen ganzen Server, deshalb stellt Hearth sicher, dass du es selbst erlaubst.',
    password: 'Admin-Passwort',
    hint: 'Dein eigenes Passwort, wenn du diesen Server eingerichtet hast. Sonst frage die Person, die es getan hat.',
    failed: 'Es wurde nicht genehmigt',
  },
  fixes: {
    Approve: {
      title: () => 'Genehmigen',
      effect: () => 'Sieh dir an, worum es geht, und erlaube es mit deinem Passwort.',
    },
    AnswerAtHome: {
      title: () => 'Nur zu Hause',
      effect: () => 'Besucher aus dem Internet werden abgewiesen, auch du.',
    },
    AnswerEverybody: { title: () => 'Offen lassen', effect: () => 'Nichts ändert sich, und Hearth fragt nicht mehr.' },
    Retry: {
      title: () => 'Erneut versuchen',
      effect: () => 'Hearth versucht den fehlgeschlagenen Schritt jetzt noch einmal.',
    },
    RetryUpdate: {
      title: () => 'Erneut versuchen',
      effect: () => 'Hearth kopiert zuerst die Daten und setzt die App zurück, wenn es nicht klappt.',
    },
    MigrateDatabase: {
      title: () => 'Datenbank umwandeln',
      effect: () =>
        'Hearth kopiert die Daten, wandelt sie für die neue Version um und setzt die App zurück, wenn das nicht klappt.',
    },
    InstallAvailable: {
      title: () => 'Verfügbare Version installieren',
      effect: () => 'Hearth kopiert zuerst die Daten und setzt die App zurück, wenn das Update fehlschlägt.',
    },
    UseFoundData: {
      title: () => 'Daten der Festplatte verwenden',
      effect: () =>
        'Die wiederhergestellten Daten bleiben 7 Tage erhalten. Wurde die App nach der letzten Sicherung aktualisiert, aktualisiere sie zuerst erneut.',
    },
    KeepRestoredData: {
      title: () => 'Wiederhergestellte Daten behalten',
      effect: () => 'Die Daten von der Festplatte werden in 7 Tagen gelöscht.',
    },
    Dismiss: { title: () => 'Ausblenden', effect: () => 'Die Dateien bleiben ohne Sicherung, wo sie sind.' },
    UseKeptData: {
      title: () => 'Diese Daten verwenden',
      effect: (date) => `Die App läuft mit den Daten der App weiter, die am ${date} installiert wurde.`,
    },
    StartFresh: {
      title: () => 'Neu beginnen',
      effect: () => 'Die App startet leer. Die früheren Daten bleiben auf der Festplatte, werden aber nicht gesichert.',
    },
    SkipVersion: {
      title: () => 'Diese Version überspringen',
      effect: () => 'Die App bleibt, wie sie ist, bis eine neuere Version erscheint.',
    },
    SetSecret: {
      title: () => 'Festlegen',
      effect: (name) => `Gib ${name} ein oder lass Hearth ein sicheres Passwort erstellen.`,
    },
    MoreMemory: { title: (size) => `${size} geben`, effect: () => 'Die App startet einmal neu und behält ihre Daten.' },
    PutBack: { title: () => 'Zurücksetzen', effect: () => 'Hearth macht rückgängig, was von außen geändert wurde.' },
    Keep: { title: () => 'Änderung behalten', effect: () => 'Hearth behandelt die Änderung ab jetzt als deine.' },
    Resume: { title: () => 'Reparaturen fortsetzen', effect: () => 'Hearth holt alles nach, was warten musste.' },
    ReadLogs: { title: () => 'Protokoll lesen', effect: () => 'Sieh nach, was die App selbst geschrieben hat.' },
    Configure: {
      title: () => 'Ändern',
      effect: () => 'Die Konfiguration zeigt vor dem Speichern, was eine Änderung bewirkt.',
    },
  },
  missingDevice: (path) =>
    `Die App wartet auf ${path.startsWith('/dev/dri') ? 'einen Grafikchip' : `das Gerät ${path}`}. Schließe die Hardware an, oder entferne sie in der Konfiguration der App.`,
};
