import type { Translation } from '../translation';

export const issues: Translation['issues'] = {
  titled: (name, state) => `${name} ${state}`,
  others: (count) => (count === 1 ? 'noch 1' : `${count} weitere`),
  affects: (names) => `Betrifft ${names}.`,
  help: {
    title: 'Hilfe holen',
    effect:
      'Du kommst nicht weiter? Erstelle einen Bericht für ein Forum oder ein Diagnosepaket für jemanden, dem du vertraust.',
  },
  began: 'Beginn:',
  exact: 'Vollständige Meldung',
  detail: 'Technische Details',
  crashed: (times) => `Die App ist ${times}-mal abgestürzt.`,
  missingSecrets: (names) => `Zum Starten braucht die App ${names}.`,
  unknownImage: (image) => `Das Image ${image} gibt es nicht.`,
  tooLittleMemory: (size) => `Das Speicherlimit von ${size} war zu niedrig.`,
  pausedUntil: (time) => `Die Pause endet am ${time}.`,
  nextTry: (time) => `Nächster automatischer Versuch um ${time}.`,
  secretLabel: (name) => `Passwort „${name}“`,
  makeSecret: 'Passwort generieren',
  solved: (title) => `Behoben: ${title}`,
  finished: (title) => `Fertig: ${title}`,
  snooze: { week: 'Eine Woche aufschieben', forever: 'Ignorieren, bis es schlimmer wird', wake: 'Wieder anzeigen' },
  snoozedUntil: (time) => `Aufgeschoben bis ${time}.`,
  ignored: 'Ignoriert, bis es schlimmer wird.',
  snoozeFailed: 'Änderung nicht gespeichert',
  blocks: (requests) => `Bis zur Behebung gesperrt: ${requests}.`,
  blocked: { Apps: 'Apps installieren und aktualisieren', Writes: 'Ordner erstellen', Users: 'Benutzer hinzufügen' },
  checks: {
    'app-schedule':
      'Öffne den Tab Zeitpläne der App und lies das Log der letzten Ausführung. Behebe die Ursache und wähle dann „Jetzt ausführen“.',
    'app-update':
      'Öffne den Tab Updates der App. Wenn ein Update sein Zeitfenster immer wieder verpasst, verschiebe das Zeitfenster auf eine Zeit, in der der Server läuft.',
    pruning:
      'Behebe die Ursache und starte dann eine Sicherung. Wenn das Ziel das Löschen verweigert, markiere es als Append-only.',
    'restore-test':
      'Lass den Server eingeschaltet und das Sicherungsziel verbunden, bis ein Wiederherstellungstest abgeschlossen ist.',
    scrub: 'Lass den Server eingeschaltet, bis die Prüfung abgeschlossen ist.',
    'system-update':
      'Installiere die Updates jetzt oder verschiebe das Update-Zeitfenster auf eine Zeit, in der der Server läuft und keine Sicherung stattfindet.',
    'update-check': 'Suche unter Einstellungen > Updates nach Updates.',
    'new-version': 'Lies in den Einstellungen unter Updates, was neu ist, und installiere sie dort.',
    'own-update': 'Versuche es in den Einstellungen unter Updates erneut, oder warte auf die nächste Version.',
    'docker-update': 'Installiere es in den Einstellungen unter Updates, wenn niemand die Apps nutzt.',
    'snap-docker': 'Sichere die Container und Volumes des Docker-Snaps und entferne das Snap.',
    'security-updates': 'Installiere sie in den Einstellungen unter Updates, oder lass Hearth das nachts tun.',
    'update-source': 'Prüfe die Internetverbindung und suche in den Einstellungen nach Updates.',
    restart: 'Starte ihn in den Einstellungen neu, wenn ihn niemand braucht.',
    'data-disk': 'Lösche dort Dateien, die niemand braucht, oder verschiebe sie auf eine größere Festplatte.',
    'disk-forecast': 'Sieh unter „Auslastung“ nach, welche App so viel schreibt, oder besorge eine größere Festplatte.',
    'smb-block':
      'Wenn du das Gerät kennst, aktualisiere sein gespeichertes Passwort und entsperre es bei den freigegebenen Ordnern. Entferne es andernfalls aus deinem Netzwerk.',
    'recycle-bin':
      'Gib auf dieser Festplatte Speicherplatz frei. Wenn du eine der Dateien noch brauchst, stelle sie aus einer Sicherung wieder her.',
    drive: 'Sorge dafür, dass alles gesichert ist, und ersetze dann die Festplatte.',
    pool: 'Sorge dafür, dass alles gesichert ist. Schließe dann die fehlende Festplatte an oder ersetze sie.',
    memory: 'Sieh unter „Auslastung“ nach, welche Apps am meisten brauchen, und stoppe eine davon.',
  },
  approval: {
    button: 'Genehmigen',
    why: 'Das betrifft den ganzen Server, daher musst du deine Identität bestätigen.',
    password: 'Genehmigungspasswort',
    hint: 'Dein eigenes Passwort, wenn du diesen Server eingerichtet hast. Sonst frage die Person, die es getan hat.',
    failed: 'Genehmigung fehlgeschlagen',
  },
  fixes: {
    Approve: {
      title: () => 'Genehmigen',
      effect: () => 'Prüfe die Anfrage und bestätige sie mit dem Genehmigungspasswort.',
    },
    Mount: { title: () => 'Einbinden', effect: () => 'Ihre Apps und Ordner sind dann wieder verfügbar.' },
    AllowLan: { title: () => 'Erlauben', effect: () => 'Zugriff erlaubt' },
    BlockLan: { title: () => 'Blockieren', effect: () => 'Zugriff gesperrt' },
    AnswerAtHome: {
      title: () => 'Auf lokales Netzwerk beschränken',
      effect: () => 'Blockiert Verbindungen aus dem Internet, auch deine eigenen.',
    },
    DeclareProxy: {
      title: (address) => `${address} vertrauen`,
      effect: () =>
        'Nur wenn du diesen Proxy selbst betreibst. Hearth glaubt dann den Client-IP-Adressen, die er meldet, und das Gerät selbst gilt nicht mehr als lokal.',
    },
    AnswerEverybody: {
      title: () => 'Für das Internet offen lassen',
      effect: () => 'Nichts ändert sich, und Hearth fragt nicht mehr.',
    },
    Retry: {
      title: () => 'Erneut versuchen',
      effect: () => 'Hearth versucht den fehlgeschlagenen Schritt jetzt noch einmal.',
    },
    RetryUpdate: {
      title: () => 'Erneut versuchen',
      effect: () => 'Hearth kopiert zuerst die Daten und setzt die App zurück, wenn es nicht klappt.',
    },
    MigrateDatabase: {
      title: () => 'Datenbank migrieren',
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
        'Die wiederhergestellten Daten bleiben erhalten, bis du sie verwirfst. Wurde die App nach der letzten Sicherung aktualisiert, aktualisiere sie zuerst erneut.',
    },
    KeepRestoredData: {
      title: () => 'Wiederhergestellte Daten behalten',
      effect: () => 'Die Daten von der Festplatte werden in 7 Tagen gelöscht.',
    },
    Dismiss: { title: () => 'Ausblenden', effect: () => 'Die Dateien bleiben ohne Sicherung, wo sie sind.' },
    ReviewSnapshots: {
      title: () => 'Snapshots ansehen',
      effect: () => 'Kehre zu den ersetzten Daten zurück oder verwirf sie.',
    },
    KeepFiles: {
      title: () => 'Behalten',
      effect: () => 'Die Dateien bleiben erhalten, und du wirst nicht noch einmal erinnert.',
    },
    KeepSnapshot: {
      title: () => 'Behalten',
      effect: () => 'Der Snapshot bleibt erhalten, und du wirst nicht noch einmal erinnert.',
    },
    DismissUnlistedFiles: {
      title: () => 'Ausblenden',
      effect: () => 'Die Dateien bleiben, wo sie sind.',
    },
    UseKeptData: {
      title: () => 'Diese Daten verwenden',
      effect: (date) => `Die App läuft mit den Daten der App weiter, die am ${date} installiert wurde.`,
    },
    StartFresh: {
      title: () => 'Neu beginnen',
      effect: () => 'Die App startet leer. Die früheren Daten bleiben auf der Festplatte, werden aber nicht gesichert.',
    },
    AcceptDataChange: {
      title: () => 'Trotzdem anwenden',
      effect: () => 'Die App startet möglicherweise ohne einen Teil ihrer Daten. Diese bleiben auf der Festplatte.',
    },
    ReviewRollback: {
      title: () => 'Rollback prüfen',
      effect: () => 'Zeigt den Rollback, der die konfigurierte Version mit ihren Daten wiederherstellt.',
    },
    UpdateNow: {
      title: () => 'Jetzt aktualisieren',
      effect: () => 'Installiert die wartenden Updates, mit denselben Neustarts wie im Update-Zeitfenster.',
    },
    InstallOvernight: { title: () => 'Nachts installieren', effect: () => 'Hearth startet nicht von selbst neu.' },
    InstallManually: {
      title: () => 'Manuell installieren',
      effect: () => 'Du wirst benachrichtigt, wenn ein Update eine Woche wartet.',
    },
    MoveWindow: { title: () => 'Zeitfenster ändern', effect: () => 'Wähle eine Zeit, in der der Server läuft.' },
    SkipVersion: {
      title: () => 'Diese Version überspringen',
      effect: () => 'Die App bleibt, wie sie ist, bis eine neuere Version erscheint.',
    },
    SetSecret: {
      title: () => 'Passwort festlegen',
      effect: (name) => `Gib ${name} ein oder lass Hearth ein sicheres Passwort erstellen.`,
    },
    CreateSubfolder: {
      title: (name) => `Leeren Ordner ${name} anlegen`,
      effect: () =>
        'Die App startet ohne die bisherigen Dateien. Wurde der Ordner versehentlich gelöscht, stelle ihn stattdessen aus dem Papierkorb oder einem Backup wieder her.',
    },
    UsePort: {
      title: (port) => `Port ${port} verwenden`,
      effect: (port) => `Die App lauscht auf Port ${port}. Diesen Port verwenden?`,
    },
    MoreMemory: {
      title: (size) => `Auf ${size} erhöhen`,
      effect: () => 'Die App startet einmal neu und behält ihre Daten.',
    },
    PutBack: { title: () => 'Zurücksetzen', effect: () => 'Hearth macht rückgängig, was von außen geändert wurde.' },
    Keep: { title: () => 'Änderung behalten', effect: () => 'Die Änderung wird Teil des Soll-Zustands.' },
    Resume: {
      title: () => 'Auto-Reparatur fortsetzen',
      effect: () => 'Hearth wendet alle ausstehenden Änderungen an.',
    },
    ReadLogs: { title: () => 'Protokoll anzeigen', effect: () => 'Suche in der Ausgabe der App nach Fehlern.' },
    Configure: {
      title: () => 'Konfiguration bearbeiten',
      effect: () => 'Die Konfiguration zeigt vor dem Speichern, was eine Änderung bewirkt.',
    },
  },
  missingDevice: (path) =>
    `Die App wartet auf ${path.startsWith('/dev/dri') ? 'eine GPU' : `das Gerät ${path}`}. Schließe die Hardware an, oder entferne sie in der Konfiguration der App.`,
};
