import type { Translation } from '../translation';

export const reasons: Translation['reasons'] = {
  Applying: { state: 'wird eingerichtet', advice: 'Keine Aktion nötig. Hearth fährt automatisch fort.' },
  Pulling: { state: 'wird heruntergeladen', advice: 'Keine Aktion nötig. Große Apps brauchen einige Minuten.' },
  Starting: { state: 'startet', advice: 'Keine Aktion nötig. Der erste Start kann einige Minuten dauern.' },
  DependencyNotReady: {
    state: 'wartet auf eine Abhängigkeit',
    advice: 'Es geht automatisch weiter, sobald die Abhängigkeit bereit ist.',
  },
  WaitingForInstallSlot: {
    state: 'wartet auf andere Apps',
    advice:
      'Hearth richtet nur wenige Apps gleichzeitig ein. Wenn eine der anderen hängt, stoppe sie auf der Startseite.',
  },
  Removing: { state: 'wird entfernt', advice: 'Keine Aktion nötig. Hearth fährt automatisch fort.' },
  DeviceMissing: {
    state: 'wartet auf ein Gerät',
    title: (name) => `Schließe das Gerät für ${name} an`,
    advice: 'Schließe das Gerät am Server an. Hearth erkennt es und startet die App.',
  },
  DiskMissing: {
    state: 'wartet auf eine Festplatte',
    title: (name) => `Schließe die Festplatte ${name} an`,
    advice: 'Schließe die Festplatte an und prüfe Kabel und Stromversorgung. Hearth erkennt sie automatisch.',
  },
  DiskEjected: {
    state: 'wartet auf eine ausgeworfene Festplatte',
    title: (name) => `Die Festplatte ${name} ist ausgeworfen`,
    advice: 'Schließe die Festplatte bei Bedarf an und binde sie ein.',
  },
  DiskRemoved: {
    state: 'wartet auf eine entfernte Festplatte',
    title: (name) => `Füge die Festplatte ${name} hinzu`,
    advice:
      'Füge die Festplatte unter demselben Namen hinzu. Ist sie verloren, stelle die Daten aus einer Sicherung wieder her.',
  },
  NasUnreachable: {
    state: 'wartet auf ein NAS',
    title: (name) => `Das NAS für ${name} antwortet nicht`,
    advice: 'Schalte das NAS ein und prüfe das Netzwerkkabel. Hearth verbindet sich automatisch.',
  },
  NasSignInRefused: {
    state: 'kann sich nicht am NAS anmelden',
    title: (name) => `Das NAS lehnt die Zugangsdaten für ${name} ab`,
    advice:
      'Gib Benutzername und Passwort unter „Speicher“ neu ein. Hearth versucht es nur einmal pro Stunde, damit das NAS das Konto nicht sperrt.',
  },
  NasShareMissing: {
    state: 'wird vom NAS nicht freigegeben',
    title: (name) => `Das NAS gibt ${name} nicht frei`,
    advice:
      'Gib den Ordner auf dem NAS frei, auch für diesen Rechner. Ist sein Name falsch, entferne die Festplatte und füge sie neu hinzu.',
  },
  NasProtocolTooOld: {
    state: 'liegt auf einem NAS mit altem Protokoll',
    title: (name) => `Das NAS für ${name} nutzt ein altes Protokoll`,
    advice: 'Schalte in den Einstellungen des NAS SMB 2.1, NFS 3 oder neuer ein. Hearth macht dann weiter.',
  },
  NasClientMissing: {
    state: 'lässt sich auf diesem Rechner nicht einbinden',
    title: (name) => `Dieser Rechner kann ${name} noch nicht einbinden`,
    advice: 'Unter „Speicher“ steht, was diesem Rechner fehlt.',
  },
  DiskUnusable: {
    state: 'wartet auf eine Festplatte, die sich nicht einbinden lässt',
    title: (name) => `Die Festplatte ${name} lässt sich nicht einbinden`,
    advice: 'Sie jetzt einzubinden, könnte ihren Dateien schaden. Unter „Speicher“ steht, was zu tun ist.',
  },
  DiskLocked: {
    state: 'wartet auf eine gesperrte Festplatte',
    title: (name) => `Entsperre die Festplatte ${name}`,
    advice: 'Gib unter „Speicher“ ihre Passphrase oder ihren Wiederherstellungsschlüssel ein.',
  },
  DiskKeyUnconfirmed: {
    state: 'hat einen Schlüssel, den du aufbewahren musst',
    title: (name) => `Bewahre den Wiederherstellungsschlüssel der Festplatte ${name} auf`,
    advice: 'Drucke und bestätige ihn unter „Speicher“, bevor der Server neu startet.',
  },
  MirrorDegraded: {
    state: 'hat eine Festplatte verloren',
    title: (name) => `Im RAID 1 ${name} fehlt eine Festplatte`,
    advice:
      'Die Dateien sind nicht mehr gespiegelt. Schließe die Festplatte wieder an oder ersetze sie unter „Speicher“.',
  },
  FileSystemDamaged: {
    state: 'hat ein beschädigtes Dateisystem',
    title: (name) => `Das Dateisystem der Festplatte ${name} ist beschädigt`,
    advice: 'Sichere, was noch lesbar ist. Wähle dann unter „Speicher“ „Prüfen und reparieren“.',
  },
  DiskCheckFailed: {
    state: 'konnte die Festplatte nicht reparieren',
    title: () => 'Die Prüfung konnte die Festplatte nicht reparieren',
    advice: 'Sieh dir das Ergebnis unter „Speicher“ an und wiederhole die Prüfung.',
  },
  MirrorFailing: {
    state: 'hat eine Festplatte mit Fehlern',
    title: (name) => `Eine Festplatte im RAID 1 ${name} hat Fehler`,
    advice:
      'Von manchen Dateien gibt es vielleicht nur eine Kopie. Mache eine Sicherung und prüfe die Kabel. Hearth repariert das RAID einmal am Tag; bleibt es dabei, ersetze die Festplatte.',
  },
  MirrorDamaged: {
    state: 'hat beschädigte Dateien',
    title: (name) => `Das RAID 1 ${name} hat beschädigte Dateien`,
    advice:
      'Einige Dateien sind auf beiden Festplatten beschädigt. Stelle sie aus einer Sicherung wieder her und prüfe die Festplatten.',
  },
  DnsRecordWrong: {
    state: 'zeigt nicht auf diesen Server',
    title: () => 'Die DNS-Einträge deiner Domain zeigen nicht auf diesen Server',
    advice: 'Details und nächste Schritte stehen unter „Netzwerk“. Die .local-Hostnamen funktionieren weiter.',
  },
  CertificateFailed: {
    state: 'braucht ein neues Zertifikat',
    title: () => 'Deine Domain braucht ein neues Zertifikat',
    advice:
      'Browser lehnen ihre Adressen ab, sobald das Zertifikat abgelaufen ist. Unter „Netzwerk“ steht, was zu tun ist.',
  },
  RemoteAccessBlocked: {
    state: 'ist von außen nicht erreichbar',
    title: () => 'Der Fernzugriff funktioniert nicht',
    advice: 'Unter „Fernzugriff“ steht, was zu tun ist. Der lokale Zugriff funktioniert weiter.',
  },
  RelayAway: {
    state: 'erreicht das Relay nicht',
    title: () => 'Dein Relay ist nicht erreichbar',
    advice:
      'Prüfe, ob der VPS läuft und deine Internetverbindung steht. Das Relay verbindet sich automatisch neu. Der lokale Zugriff funktioniert weiter.',
  },
  TailscaleNeedsSignIn: {
    state: 'braucht deine Anmeldung',
    title: () => 'Melde dich bei Tailscale an',
    advice: 'Unter „Fernzugriff“ steht, was zu tun ist. Dort findest du auch den Link zum Anmelden.',
  },
  DeviceNotPaired: {
    state: 'muss neu hinzugefügt werden',
    title: (name) => `Das Gerät ${name} muss neu hinzugefügt werden`,
    advice: 'Entferne es unter „Fernzugriff“ und füge es wieder hinzu.',
  },
  DomainUnreachable: {
    state: 'funktioniert im lokalen Netzwerk nicht',
    title: () => 'Deine Domain funktioniert im lokalen Netzwerk nicht',
    advice: 'Details und nächste Schritte stehen unter „Netzwerk“. Die .local-Hostnamen funktionieren weiter.',
  },
  ExposureBlocked: {
    state: 'ist aus dem Internet nicht erreichbar',
    title: (name) => `${name} ist aus dem Internet nicht erreichbar`,
    advice: 'Der lokale Zugriff funktioniert weiter. Unter „Netzwerk“ steht, woran es liegt.',
  },
  ImportFailed: {
    state: 'konnte nicht importiert werden',
    title: (name) => `${name} konnte nicht importiert werden`,
    advice: 'Das Original behält seine Daten. Lies das Protokoll der App und versuche es im App Store erneut.',
  },
  EraseFailed: {
    state: 'konnte nicht gelöscht werden',
    title: (name) => `Das Löschen der Festplatte für ${name} ist fehlgeschlagen`,
    advice:
      'Hearth versucht es nicht automatisch erneut. Sieh dir die Festplatte unter „Speicher“ an und beginne von vorn.',
  },
  FolderMissing: {
    state: 'wartet auf einen freigegebenen Ordner',
    title: (name) => `Schließe die Festplatte mit den Dateien von ${name} an`,
    advice: 'Schließe die Festplatte an, auf der der Ordner liegt. Hearth erkennt sie und macht weiter.',
  },
  StepFailed: {
    state: 'hatte ein Problem',
    title: (name) => `Ein Vorgang für ${name} ist fehlgeschlagen`,
    advice:
      'Hearth versucht es automatisch erneut. Wenn es weiter fehlschlägt, steht in der vollständigen Meldung, woran es liegt.',
  },
  StepHadNoEffect: {
    state: 'hatte ein Problem',
    title: (name) => `Ein Vorgang für ${name} hatte keine Wirkung`,
    advice: 'Hearth versucht es automatisch erneut. Wenn das nicht hilft, starte den Server neu.',
  },
  Stalled: { state: 'kommt nicht voran', advice: 'Prüfe die Festplatten und die Internetverbindung des Servers.' },
  BackendUnavailable: {
    state: 'kann gerade nicht geprüft werden',
    title: (name) => `Hearth kann ${name} gerade nicht prüfen`,
    advice: 'Hearth ändert nichts, bis es wieder prüfen kann. Wenn das so bleibt, starte den Server neu.',
  },
  ImagePullFailed: {
    state: 'konnte nicht heruntergeladen werden',
    advice:
      'Prüfe die Internetverbindung des Servers und den Image-Namen in der Konfiguration. Hinterlege für ein privates Image Registry-Zugangsdaten im Tab „Konfiguration“ der App.',
  },
  ImageUnknown: {
    state: 'konnte nicht heruntergeladen werden',
    advice: 'Wähle in der Konfiguration eine andere Version.',
  },
  ImageGone: {
    state: 'braucht ein Image, das es nicht mehr gibt',
    title: (name) => `Das Image von ${name} ist nicht mehr verfügbar`,
    advice:
      'Installiere eine verfügbare Version, oder ändere das Image in der Konfiguration. Die Daten sind unverändert.',
  },
  ImageUnsupported: {
    state: 'hat ein Image, das Docker nicht verwenden kann',
    title: (name) => `Docker kann das Image von ${name} nicht verwenden`,
    advice:
      'Hearth versucht es nach einem Docker-Update erneut. Du kannst es auch jetzt erneut versuchen oder in der Konfiguration ein anderes Image wählen.',
  },
  ImageNotPresent: {
    state: 'hat kein Image auf diesem Server',
    title: (name) => `Lade das Image von ${name}`,
    advice:
      'Die App ist so eingestellt, dass sie nie heruntergeladen wird. Lade ihr Image auf den Server oder erlaube den Download.',
  },
  HealthCheckFailing: {
    state: 'antwortet nicht',
    advice: 'Die App läuft, aber ihr Healthcheck schlägt fehl. Die Ursache steht meist im Protokoll.',
  },
  HealthDeadlineExceeded: {
    state: 'braucht zu lange zum Starten',
    advice: 'Sieh ins Protokoll. Wenn die App nur langsam ist, gib ihr in der Konfiguration mehr Zeit.',
  },
  WrongPort: {
    state: 'lauscht auf einem anderen Port',
    advice: 'Die App antwortet nicht auf dem konfigurierten Port. Wechsle zu dem Port, auf dem sie lauscht.',
  },
  LoopbackOnly: {
    state: 'nimmt nur Verbindungen aus dem eigenen Container an',
    advice:
      'Die App lauscht nur auf 127.0.0.1. Stelle sie auf 0.0.0.0 um, meist mit einer Variablen wie HOST oder einer Option wie --host.',
  },
  AppUnavailable: {
    state: 'ist nicht verfügbar',
    advice:
      'Im Protokoll steht meist, warum. Wenn die App an einem anderen Port lauscht, ändere den Port in ihrer Konfiguration.',
  },
  JobFailed: {
    state: 'konnte nicht initialisiert werden',
    advice: 'Im Protokoll steht, was schiefgegangen ist. Behebe das und versuche es erneut.',
  },
  Restarting: {
    state: 'hat gestoppt und startet wieder',
    advice: 'Wenn das wieder passiert, steht meist im Protokoll, warum.',
  },
  CrashLoopBackOff: {
    state: 'stürzt immer wieder ab',
    advice:
      'Die Ursache steht meist im Protokoll. Begannen die Abstürze nach einer Änderung, setze sie unter „Änderungen“ zurück.',
  },
  OutOfMemory: {
    state: 'hatte zu wenig Arbeitsspeicher',
    title: (name) => `Gib ${name} mehr Arbeitsspeicher`,
    advice: 'Die App hat ihr Speicherlimit erreicht. Erhöhe das Limit.',
  },
  Drifted: {
    state: 'wurde außerhalb von Hearth geändert',
    advice: 'Vergleiche Soll- und Ist-Zustand. Die Änderung bleibt bestehen, bis du entscheidest.',
  },
  ConflictingWriters: {
    state: 'wird von einem anderen Programm geändert',
    title: (name) => `Ein anderes Programm ändert ${name} immer wieder`,
    advice: 'Schalte andere Programme aus, die auf diesem Server Apps verwalten, etwa solche für automatische Updates.',
  },
  Paused: {
    state: 'wartet auf die pausierte Auto-Reparatur',
    title: (name) => `Setze die Auto-Reparatur für ${name} fort`,
    advice: 'Setze die Auto-Reparatur fort oder warte, bis die Pause endet.',
  },
  AgentUnavailable: {
    state: 'wartet auf eine Antwort des Rechners',
    title: () => 'Hearth kann am Rechner nichts ändern',
    advice:
      'Apps laufen weiter. Meist ist das nach einer Minute automatisch vorbei. Wenn nicht, starte den Server neu.',
  },
  AgentRefused: {
    state: 'wurde vom Rechner nicht angenommen',
    advice:
      'Der Rechner behält, was er hat. Wenn du Hearth aus einer Sicherung wiederhergestellt hast, führe auf dem Server „sudo hearth agent adopt“ aus.',
  },
  ApprovalRequired: {
    state: 'wartet auf eine Genehmigung',
    advice: 'Es geht um weitreichenden Zugriff auf den Server. Ein Admin muss das zuerst genehmigen.',
  },
  NotManaged: {
    state: 'hat einen Namenskonflikt',
    title: (name) => `Der Name von ${name} ist auf dem Server schon vergeben`,
    advice:
      'Hearth rührt nie an, was es nicht selbst erstellt hat. Entferne das andere vom Server oder richte dies unter einem anderen Namen ein.',
  },
  DataMissing: {
    state: 'findet die eigenen Daten nicht',
    title: (name) => `Schließe die Festplatte mit den Daten von ${name} an`,
    advice:
      'Schließe die Festplatte an oder stelle die Daten aus einer Sicherung wieder her. Hearth startet die App nicht ohne ihre Daten.',
  },
  KeptDataFound: {
    state: 'wartet auf deine Entscheidung',
    title: (name) => `Entscheide, ob ${name} die früheren Daten verwendet`,
    advice:
      'Eine gelöschte App mit diesem Namen hat Daten hinterlassen. Hearth startet die neue App erst, wenn du diese Daten übernimmst oder neu beginnst.',
  },
  DataNotWritable: {
    state: 'kann keine Daten speichern',
    advice: 'Die Daten gehören einem anderen Konto. Führe auf dem Server den Befehl aus der vollständigen Meldung aus.',
  },
  UnsafePath: {
    state: 'hat einen Symlink oder eine Datei statt eines Ordners',
    title: (name) => `Ein Ordner von ${name} ist kein echtes Verzeichnis`,
    advice: 'Ersetze auf dem Server den Symlink aus der vollständigen Meldung durch einen echten Ordner.',
  },
  SandboxWeakened: {
    state: 'bekäme mehr Zugriff als vorgesehen',
    title: (name) => `${name} bekäme mehr Zugriff als vorgesehen`,
    advice: 'Entferne auf dem Server die Docker-Einstellung aus der vollständigen Meldung und versuche es dann erneut.',
  },
  Interrupted: {
    state: 'wurde unterbrochen',
    title: (name) => `Ein Vorgang für ${name} wurde unterbrochen`,
    advice:
      'Eine Wiederholung kann riskant sein. Prüfe, wie weit der Vorgang gekommen ist, und versuche es dann erneut.',
  },
  NameConflict: {
    state: 'braucht einen anderen Namen',
    title: (name) => `Wähle einen anderen Namen für ${name}`,
    advice: 'Dieser Name ist schon vergeben. Benenne eines der beiden Elemente um.',
  },
  PortUnavailable: {
    state: 'kann einen Port nicht nutzen',
    title: (name) => `Ein Port für ${name} ist nicht verfügbar`,
    advice: 'Wähle einen anderen Port, stoppe das Programm, das ihn belegt, oder erlaube ihn in der Firewall.',
  },
  SecretNotFound: {
    state: 'braucht ein Passwort',
    title: (name) => `Lege ein Passwort für ${name} fest`,
    advice: 'Der Start ist erst möglich, wenn das Passwort festgelegt ist.',
  },
  BackupTargetUnavailable: {
    state: 'kann nicht für Sicherungen genutzt werden',
    title: (name) => `Hearth kann nicht auf ${name} sichern`,
    advice:
      'Schließe die Festplatte an oder prüfe den Server, sein Passwort und seinen freien Platz. Hearth versucht es automatisch erneut.',
  },
  BackupKeyRequired: {
    state: 'braucht den Wiederherstellungsschlüssel',
    title: (name) => `Gib den Wiederherstellungsschlüssel für die Sicherungen auf ${name} ein`,
    advice:
      'Dieses Ziel enthält schon Sicherungen. Gib ihren Wiederherstellungsschlüssel ein oder wähle ein leeres Ziel.',
  },
  BackupKeyUnconfirmed: {
    state: 'hat einen Schlüssel, den du aufbewahren musst',
    title: (name) => `Bewahre den Wiederherstellungsschlüssel für die Sicherungen auf ${name} auf`,
    advice:
      'Wenn dieser Server verloren geht, kann ohne ihn niemand die Sicherungen öffnen. Drucke ihn aus oder zeige, dass du ihn noch hast.',
  },
  BackupFailed: {
    state: 'hat eine fehlgeschlagene Sicherung',
    title: () => 'Eine Sicherung oder ihr Test ist fehlgeschlagen',
    advice:
      'Unter „Sicherungen“ stehen die Ursache und die letzte vollständige Sicherung. Behebe die Ursache und sichere dann erneut.',
  },
  BackupOverdue: {
    state: 'hat keine aktuelle Sicherung',
    title: (name) => `Die Sicherung auf ${name} ist überfällig`,
    advice: 'Sichere jetzt und prüfe, ob der Server zur geplanten Zeit eingeschaltet ist.',
  },
  BackupDamaged: {
    state: 'hat beschädigte Sicherungen',
    title: (name) => `Sicherungen auf ${name} sind beschädigt`,
    advice:
      'Repariere sie unter „Sicherungen“ und prüfe die Festplatte. Bis dahin lassen sich manche Dateien nicht wiederherstellen.',
  },
  BackupsVanished: {
    state: 'hat Sicherungen verloren',
    title: (name) => `Sicherungen sind von ${name} verschwunden`,
    advice:
      'Hearth hat sie nicht entfernt. Finde heraus, wer oder was es war, und akzeptiere es dann unter „Sicherungen“.',
  },
  BackupDatedInFuture: {
    state: 'hat eine Sicherung mit künftigem Datum',
    title: (name) => `Eine Sicherung auf ${name} ist in die Zukunft datiert`,
    advice: 'Prüfe die Uhr des Servers. Wenn sie jetzt stimmt, akzeptiere das Datum unter „Sicherungen“.',
  },
  FilesChanged: {
    state: 'hat viele geänderte Dateien',
    title: (name) => `Viele Dateien von ${name} sind geändert oder verschwunden`,
    advice:
      'Prüfe, ob sich deine Dateien noch öffnen lassen. Hearth behält die Sicherung von davor, bis du unter „Sicherungen“ antwortest.',
  },
  RestoreNeedsDisk: {
    state: 'wartet auf eine Festplatte',
    title: () => 'Die Wiederherstellung braucht eine Festplatte',
    advice: 'Schließe die Festplatte an, oder gib unter Sicherungen an, wohin ihre Daten sollen.',
  },
  RestoreFailed: {
    state: 'konnte nicht wiederhergestellt werden',
    title: () => 'Eine Wiederherstellung ist fehlgeschlagen',
    advice:
      'Unter „Sicherungen“ steht die Ursache. Behebe sie und wiederhole die Wiederherstellung, oder verwirf diesen Versuch.',
  },
  InvalidSpec: {
    state: 'hat einen Fehler in der Konfiguration',
    title: (name) => `Korrigiere die Konfiguration von ${name}`,
    advice: 'Korrigiere die Einstellung, die in der vollständigen Meldung steht.',
  },
  DiskFull: {
    state: 'hat kaum noch Platz',
    title: () => 'Schaffe Platz auf der Festplatte',
    advice:
      'Die Festplatte ist fast voll. Lösche Dateien oder entferne eine App, die du nicht nutzt, mitsamt ihren Daten.',
  },
  ObserveOnly: {
    state: 'wartet auf deine Genehmigung',
    title: () => 'Hearth wartet auf deine Genehmigung',
    advice:
      'Die Konfigurationsdatenbank ist vielleicht älter als deine Apps, daher ändert Hearth nichts. Führe auf dem Server „hearth configuration status“ aus, um zu vergleichen und zu genehmigen.',
  },
  DockerUnavailable: {
    state: 'kann gerade nicht geprüft werden',
    title: () => 'Docker antwortet nicht',
    advice: 'Wenn das so bleibt, starte den Server neu oder führe dort „systemctl start docker“ aus.',
  },
  ProxyDown: {
    state: 'ist nicht erreichbar',
    title: () => 'Apps sind unter ihren URLs nicht erreichbar',
    advice: 'Der Reverse Proxy von Hearth funktioniert nicht. Wenn das so bleibt, starte den Server neu.',
  },
  NamesUnavailable: {
    state: 'ist per Hostname nicht erreichbar',
    title: () => 'Andere Geräte finden Apps nicht per Hostname',
    advice: '.local-Hostnamen benötigen Avahi (mDNS). Installiere und starte avahi-daemon auf dem Server.',
  },
  SambaUnavailable: {
    state: 'ist per SMB nicht erreichbar',
    title: () => 'Zum Freigeben von Ordnern wird Samba gebraucht',
    advice:
      'Deine Dateien sind sicher. Installiere samba und samba-vfs-modules auf dem Server und starte smbd. Hearth macht dann weiter.',
  },
  SambaNotAnswering: {
    state: 'ist per SMB nicht erreichbar',
    title: () => 'Samba (SMB-Freigaben) antwortet nicht',
    advice:
      'Deine Dateien sind sicher. Der Server ist vielleicht stark ausgelastet, und Hearth versucht es weiter. Wenn das so bleibt, starte den Server neu.',
  },
  ServerPaused: {
    state: 'ist pausiert',
    title: () => 'Die Auto-Reparatur ist für den ganzen Server pausiert',
    advice: 'Apps laufen weiter, aber bis zum Ende der Pause wird nichts eingerichtet oder repariert.',
  },
  GitSuspended: {
    state: 'ist ausgesetzt',
    title: (name) => `Das Git-Repository ${name} ist ausgesetzt`,
    advice:
      'Setze es in den Git-Einstellungen fort und übernimm seine Objekte, sobald deine Apps wiederhergestellt sind.',
  },
  GitFetchFailed: {
    state: 'kann nicht abgerufen werden',
    title: (name) => `Das Git-Repository ${name} kann nicht abgerufen werden`,
    advice:
      'Prüfe die URL und die Zugangsdaten in den Git-Einstellungen. Der zuletzt angewendete Commit gilt weiter, und Hearth versucht es erneut.',
  },
  CommitRejected: {
    state: 'hat einen Commit, der nicht angewendet werden kann',
    title: (name) => `Ein Commit im Git-Repository ${name} kann nicht angewendet werden`,
    advice:
      'Die Git-Einstellungen zeigen die Probleme. Pushe eine Korrektur oder übernimm die bereits vorhandenen Objekte.',
  },
  RemovalPending: {
    state: 'wartet auf deine Bestätigung zum Löschen',
    title: (name) => `Bestätige die Löschungen aus dem Git-Repository ${name}`,
    advice:
      'Ein Commit hat viele Objekte auf einmal entfernt. Mach ihn rückgängig oder bestätige das Löschen in den Git-Einstellungen.',
  },
  DeliveryFailed: {
    state: 'bekommt keine Benachrichtigungen',
    title: (name) => `Benachrichtigungen an ${name} kommen nicht an`,
    advice:
      'Hearth versucht es weiter und meldet die noch offenen Probleme, sobald es durchkommt. Prüfe Adresse und Passwort.',
  },
  UpdateRolledBack: {
    state: 'konnte nicht aktualisiert werden',
    title: (name) => `Das Update von ${name} ist fehlgeschlagen`,
    advice: 'Hearth hat die App auf die frühere Version und deren Daten zurückgesetzt. Du kannst sie weiter nutzen.',
  },
  FilesLeftBehind: {
    state: 'hat Dateien im früheren Verzeichnis',
    title: (name) => `Dateien von ${name} sind im früheren Verzeichnis geblieben`,
    advice:
      'Verschiebe die Dateien in den Ordner, oder stelle den Pfad zurück. Blende dies aus, wenn du sie nicht mehr brauchst.',
  },
  NewerDataFound: {
    state: 'hat vielleicht neuere Daten',
    title: (name) => `${name} hat vielleicht neuere Daten als die Sicherung`,
    advice:
      'Die App läuft mit der Sicherung. Die Daten, die noch auf ihrer Festplatte lagen, bleiben erhalten, bis du dich entscheidest.',
  },
  ReplacedDataKept: {
    state: 'hat ersetzte Daten',
    title: (name) => `${name} hat noch Daten von vor einem Rollback oder einer Wiederherstellung`,
    advice:
      'Unter „Updates“ der App kannst du zu diesen Daten zurückkehren oder sie verwerfen. Hearth bewahrt sie auf, bis du dich entscheidest.',
  },
  ReplacedFilesKept: {
    state: 'hat ersetzte Dateien',
    title: (name) => `${name} hat noch Daten von vor einem Rollback oder einer Wiederherstellung`,
    advice:
      'Auf der Seite der Sicherungen kannst du diese Dateien löschen. Hearth bewahrt sie auf, bis du dich entscheidest.',
  },
  FilesUnlisted: {
    state: 'hat vielleicht nicht erfasste Dateien',
    title: (name) => `${name} hat vielleicht Dateien, die nicht mehr angezeigt werden`,
    advice:
      'Neuere Dateien liegen noch auf der Festplatte und können die einzigen Kopien sein. Kopiere sie von dort und füge sie der App erneut hinzu. Blende dieses Problem danach aus.',
  },
  UpdateBlocked: {
    state: 'wurde nicht aktualisiert',
    advice: 'Hearth hat das Update gestoppt, bevor es Daten geändert hat. Du kannst die App weiter nutzen.',
  },
  DeviceDisconnected: {
    state: 'hat ein Gerät verloren',
    title: (name) => `Ein Gerät von ${name} wurde getrennt`,
    advice: 'Schließe das Gerät an und prüfe das Kabel, oder entferne es in der Konfiguration der App.',
  },
  ReachUndecided: {
    state: 'nimmt Verbindungen von überall an',
    title: () => 'Dein Server nimmt Verbindungen von überall an',
    advice: 'Beschränke den Zugriff auf das lokale Netzwerk, außer du nutzt den Server ohne VPN über das Internet.',
  },
  LanUndecided: {
    state: 'wartet auf eine Entscheidung zum lokalen Netzwerk',
    title: () => 'Lege fest, welche Apps auf dein lokales Netzwerk zugreifen dürfen',
    advice:
      'Erlaube es nur Apps, die sich mit anderen Geräten wie Kameras oder Lampen verbinden. Versucht es eine blockierte App, steht das auf ihrer Seite.',
  },
  PortsUndecided: {
    state: 'hat Ports, die zum Internet offen sind',
    advice: 'Beschränke die Ports auf das lokale Netzwerk, außer du leitest sie absichtlich in deinem Router weiter.',
  },
  PortsUnguarded: {
    state: 'ist vielleicht für alle offen',
    title: () => 'Freigegebene Ordner und Ports sind vielleicht für alle offen',
    advice:
      'Hearth konnte sie nicht auf das lokale Netzwerk beschränken. Prüfe, ob iptables auf diesem Server funktioniert.',
  },
  UpgradeFailed: {
    state: 'konnte nicht aktualisiert werden',
    title: () => 'Das Hearth-Update ist fehlgeschlagen',
    advice:
      'Hearth ist zur funktionierenden Version zurückgekehrt, und deine Apps laufen weiter. Installiere eine andere Version.',
  },
  NamespacePaused: {
    state: 'ist pausiert',
    title: (name) => `Die Auto-Reparatur für ${name} ist pausiert`,
    advice: 'Die Apps laufen weiter, aber bis zum Ende der Pause wird nichts eingerichtet oder repariert.',
  },
  MachineUnreachable: {
    state: 'ist auf einem Rechner, der nicht antwortet',
    advice:
      'Prüfe Strom und Netzwerk des Rechners. Seine Apps laufen vielleicht noch, darum startet Hearth sie nicht automatisch woanders.',
  },
  ApprovalOnMachine: {
    state: 'wartet auf eine Genehmigung',
    advice: 'Das lässt sich nur an diesem Rechner selbst genehmigen, nicht hier mit einem Passwort.',
  },
  MoveFailed: {
    state: 'ließ sich nicht auf einen anderen Rechner verschieben',
    advice: 'Die App bleibt mit ihren Daten, wo sie war. Versuche es unter „Rechner“ erneut oder lass sie dort.',
  },
  CopyLeftBehind: {
    state: 'hat Daten auf dem früheren Rechner zurückgelassen',
    advice:
      'Der Rechner ist zurück, und die App läuft dort nicht mehr. Behalte oder lösche die alten Daten unter „Rechner“.',
  },
  NetworkUnconfirmed: {
    state: 'wartet auf deine Bestätigung',
    title: () => 'Bestätige die neue IP-Adresse des Servers',
    advice: 'Öffne die Einstellungen unter der neuen Adresse und behalte sie, sonst kommt die alte zurück.',
  },
  NetworkReverted: {
    state: 'wurde rückgängig gemacht',
    title: () => 'Der Server hat wieder seine alte IP-Adresse',
    advice:
      'Die neue Adresse hat nicht funktioniert oder wurde nicht rechtzeitig bestätigt. Versuche es in den Einstellungen erneut oder blende dies dort aus.',
  },
};
