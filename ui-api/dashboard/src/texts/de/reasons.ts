import type { Translation } from '../translation';

export const reasons: Translation['reasons'] = {
  Applying: { state: 'wird eingerichtet', advice: 'Nichts zu tun. Hearth macht von selbst weiter.' },
  Pulling: { state: 'wird heruntergeladen', advice: 'Nichts zu tun. Große Apps brauchen einige Minuten.' },
  Starting: { state: 'startet', advice: 'Nichts zu tun. Der erste Start kann ein paar Minuten dauern.' },
  DependencyNotReady: {
    state: 'wartet auf einen eigenen Teil',
    advice: 'Es geht von selbst weiter, wenn dieser Teil bereit ist.',
  },
  WaitingForInstallSlot: {
    state: 'wartet auf andere Apps',
    advice:
      'Hearth richtet nur wenige Apps gleichzeitig ein. Wenn eine der anderen hängt, stoppe sie auf der Startseite.',
  },
  Removing: { state: 'wird entfernt', advice: 'Nichts zu tun. Hearth macht von selbst weiter.' },
  DeviceMissing: {
    state: 'wartet auf ein Gerät',
    title: (name) => `Schließe das Gerät für ${name} an`,
    advice: 'Schließe das Gerät am Server an. Hearth bemerkt es und startet die App.',
  },
  DiskMissing: {
    state: 'wartet auf eine Festplatte',
    title: (name) => `Schließe die Festplatte ${name} an`,
    advice: 'Schließe sie an und prüfe Kabel und Strom. Hearth bemerkt sie und macht weiter.',
  },
  NasUnreachable: {
    state: 'wartet auf ein NAS',
    title: (name) => `Das NAS für ${name} antwortet nicht`,
    advice: 'Schalte das NAS ein und prüfe sein Kabel. Hearth bemerkt es und macht weiter.',
  },
  NasSignInRefused: {
    state: 'wird vom NAS abgewiesen',
    title: (name) => `Das NAS lehnt das Konto für ${name} ab`,
    advice:
      'Gib Namen und Passwort auf der Seite „Festplatten“ neu ein. Von selbst versucht es Hearth nur einmal pro Stunde, damit das NAS das Konto nicht sperrt.',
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
    advice: 'Auf der Seite „Festplatten“ steht, was diesem Rechner fehlt.',
  },
  DiskUnusable: {
    state: 'wartet auf eine Festplatte, die sich nicht einbinden lässt',
    title: (name) => `Die Festplatte ${name} lässt sich nicht einbinden`,
    advice: 'Sie jetzt einzubinden, könnte ihren Dateien schaden. Auf der Seite „Festplatten“ steht, was zu tun ist.',
  },
  DiskLocked: {
    state: 'wartet auf eine gesperrte Festplatte',
    title: (name) => `Entsperre die Festplatte ${name}`,
    advice: 'Gib auf der Seite „Festplatten“ ihre Passphrase oder ihren Notfallschlüssel ein.',
  },
  DiskKeyUnconfirmed: {
    state: 'hat einen Schlüssel, den du aufbewahren musst',
    title: (name) => `Bewahre den Notfallschlüssel der Festplatte ${name} auf`,
    advice: 'Drucke und bestätige ihn auf der Seite „Festplatten“, bevor der Server neu startet.',
  },
  MirrorDegraded: {
    state: 'hat eine Festplatte verloren',
    title: (name) => `Der Spiegel ${name} hat eine Festplatte verloren`,
    advice:
      'Seine Dateien haben keine zweite Kopie. Schließe die Festplatte wieder an oder ersetze sie auf der Seite „Festplatten“.',
  },
  FileSystemDamaged: {
    state: 'hat ein beschädigtes Dateisystem',
    title: (name) => `Das Dateisystem der Festplatte ${name} ist beschädigt`,
    advice: 'Sichere, was noch lesbar ist. Wähle dann unter Festplatten „Prüfen und reparieren“.',
  },
  DiskCheckFailed: {
    state: 'hat ihre Festplatte nicht repariert',
    title: () => 'Eine Prüfung hat ihre Festplatte nicht repariert',
    advice: 'Sieh unter Festplatten nach, was sie gefunden hat, und prüfe die Festplatte noch einmal.',
  },
  MirrorFailing: {
    state: 'hat eine Festplatte mit Fehlern',
    title: (name) => `Eine Festplatte des Spiegels ${name} hat Fehler`,
    advice:
      'Von manchen Dateien gibt es vielleicht nur eine Kopie. Mache eine Sicherung und prüfe die Kabel. Hearth repariert den Spiegel einmal am Tag; bleibt es dabei, ersetze die Festplatte.',
  },
  MirrorDamaged: {
    state: 'hat beschädigte Dateien',
    title: (name) => `Der Spiegel ${name} hat beschädigte Dateien`,
    advice:
      'Einige Dateien sind auf beiden Festplatten beschädigt. Stelle sie aus einer Sicherung wieder her und prüfe die Festplatten.',
  },
  DnsRecordWrong: {
    state: 'führt nicht zu diesem Server',
    title: () => 'Die Namen deiner Domain führen nicht zu diesem Server',
    advice:
      'Auf der Seite „Adressen“ steht, was gefunden wurde und was zu tun ist. Die .local-Namen funktionieren weiter.',
  },
  CertificateFailed: {
    state: 'braucht ein neues Zertifikat',
    title: () => 'Deine Domain braucht ein neues Zertifikat',
    advice:
      'Browser lehnen ihre Adressen ab, sobald das Zertifikat abgelaufen ist. Auf der Seite „Adressen“ steht, was zu tun ist.',
  },
  RemoteAccessBlocked: {
    state: 'ist von außen nicht erreichbar',
    title: () => 'Geräte erreichen dein Zuhause von außen nicht',
    advice: 'Auf der Seite „Unterwegs“ steht, was zu tun ist. Zu Hause funktioniert alles weiter.',
  },
  RelayAway: {
    state: 'hat sein Relay verloren',
    title: () => 'Dein Relay ist nicht erreichbar',
    advice:
      'Prüfe, ob der gemietete Rechner läuft und dein Zuhause online ist. Die Verbindung kommt von selbst zurück, und zu Hause funktioniert alles weiter.',
  },
  TailscaleNeedsSignIn: {
    state: 'braucht deine Anmeldung',
    title: () => 'Tailscale braucht dich',
    advice: 'Auf der Seite „Unterwegs“ steht, was zu tun ist. Dort findest du auch den Link zum Anmelden.',
  },
  DeviceNotPaired: {
    state: 'muss neu hinzugefügt werden',
    title: (name) => `Das Gerät ${name} muss neu hinzugefügt werden`,
    advice: 'Entferne es auf der Seite „Unterwegs“ und füge es wieder hinzu.',
  },
  DomainUnreachable: {
    state: 'funktioniert zu Hause nicht',
    title: () => 'Deine Domain funktioniert zu Hause nicht',
    advice:
      'Auf der Seite „Adressen“ steht, was gefunden wurde und was zu tun ist. Die .local-Namen funktionieren weiter.',
  },
  ExposureBlocked: {
    state: 'ist aus dem Internet nicht erreichbar',
    title: (name) => `Niemand erreicht ${name} aus dem Internet`,
    advice: 'Zu Hause funktioniert es weiter. Auf der Seite „Adressen“ steht, woran es liegt.',
  },
  ImportFailed: {
    state: 'konnte nicht umziehen',
    title: (name) => `${name} konnte nicht umziehen`,
    advice: 'Das Original behält seine Daten. Lies das Protokoll der App und versuche es im Store erneut.',
  },
  EraseFailed: {
    state: 'konnte nicht gelöscht werden',
    title: (name) => `Das Löschen der Festplatte für ${name} ist fehlgeschlagen`,
    advice:
      'Hearth versucht es nicht von selbst wieder. Sieh dir die Festplatte auf der Seite „Festplatten“ an und beginne von vorn.',
  },
  FolderMissing: {
    state: 'wartet auf einen freigegebenen Ordner',
    title: (name) => `Schließe die Festplatte mit den Dateien von ${name} an`,
    advice: 'Schließe die Festplatte an, auf der der Ordner liegt. Hearth bemerkt sie und macht weiter.',
  },
  StepFailed: {
    state: 'hatte ein Problem',
    title: (name) => `Ein Schritt von ${name} ist fehlgeschlagen`,
    advice:
      'Hearth versucht es von selbst wieder. Wenn es weiter fehlschlägt, steht in der genauen Meldung, woran es liegt.',
  },
  StepHadNoEffect: {
    state: 'hatte ein Problem',
    title: (name) => `Ein Schritt von ${name} hatte keine Wirkung`,
    advice: 'Hearth versucht es von selbst wieder. Wenn das nicht hilft, starte den Server neu.',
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
      'Prüfe die Internetverbindung des Servers und den Namen des Downloads in der Konfiguration. Wenn er privat ist, melde dich unter „Updates“ bei seiner Registry an.',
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
  ImageNotPresent: {
    state: 'ist nicht auf diesem Server',
    title: (name) => `Lade das Image von ${name}`,
    advice:
      'Die App ist so eingestellt, dass sie nie heruntergeladen wird. Lade ihr Image auf den Server oder erlaube den Download.',
  },
  HealthCheckFailing: {
    state: 'antwortet nicht',
    advice: 'Die App ist gestartet, besteht aber ihre eigene Prüfung nicht. Meist steht im Protokoll, warum.',
  },
  HealthDeadlineExceeded: {
    state: 'braucht zu lange zum Starten',
    advice: 'Sieh ins Protokoll. Wenn die App nur langsam ist, gib ihr in der Konfiguration mehr Zeit.',
  },
  JobFailed: {
    state: 'konnte sich nicht vorbereiten',
    advice: 'Im Protokoll steht, was schiefgegangen ist. Behebe das und versuche es erneut.',
  },
  Restarting: {
    state: 'hat gestoppt und startet wieder',
    advice: 'Wenn das wieder passiert, steht meist im Protokoll, warum.',
  },
  CrashLoopBackOff: {
    state: 'stoppt immer wieder von selbst',
    advice:
      'Meist steht in den letzten Zeilen, warum. Wenn es nach einer Änderung begann, setze diese unter „Änderungen“ zurück.',
  },
  OutOfMemory: {
    state: 'hatte zu wenig Arbeitsspeicher',
    title: (name) => `Gib ${name} mehr Arbeitsspeicher`,
    advice: 'Die App braucht mehr Arbeitsspeicher, als sie nutzen darf. Erhöhe ihre Grenze.',
  },
  Drifted: {
    state: 'wurde außerhalb von Hearth geändert',
    advice: 'Vergleiche, was gewünscht ist und was gefunden wurde. Hearth lässt es so, bis du entscheidest.',
  },
  ConflictingWriters: {
    state: 'wird von einem anderen Programm geändert',
    title: (name) => `Ein anderes Programm ändert ${name} immer wieder`,
    advice: 'Schalte andere Programme aus, die auf diesem Server Apps verwalten, etwa solche für automatische Updates.',
  },
  Paused: {
    state: 'wartet auf das Ende einer Pause',
    title: (name) => `Setze die Reparaturen von ${name} fort`,
    advice: 'Setze die Reparaturen fort oder warte, bis die Pause endet.',
  },
  AgentUnavailable: {
    state: 'wartet auf eine Antwort des Rechners',
    title: () => 'Hearth kann am Rechner nichts ändern',
    advice: 'Apps laufen weiter. Meist ist das nach einer Minute von selbst vorbei. Wenn nicht, starte den Server neu.',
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
    state: 'hat denselben Namen wie etwas anderes',
    title: (name) => `Etwas anderes hat den Namen von ${name}`,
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
    advice: 'Die Daten gehören einem anderen Konto. Führe auf dem Server den Befehl aus der genauen Meldung aus.',
  },
  UnsafePath: {
    state: 'hat einen Ordner, der woandershin führt',
    title: (name) => `Ein Ordner von ${name} führt woandershin`,
    advice: 'Ersetze auf dem Server die Verknüpfung aus der genauen Meldung durch einen echten Ordner.',
  },
  SandboxWeakened: {
    state: 'bekäme mehr Zugriff als vorgesehen',
    title: (name) => `${name} bekäme mehr Zugriff als vorgesehen`,
    advice: 'Entferne auf dem Server die Docker-Einstellung aus der genauen Meldung und versuche es dann erneut.',
  },
  Interrupted: {
    state: 'wurde unterbrochen',
    title: (name) => `Ein Schritt von ${name} wurde unterbrochen`,
    advice:
      'Diesen Schritt zu wiederholen, ist vielleicht nicht sicher. Prüfe, was er bisher getan hat, und versuche es dann erneut.',
  },
  NameConflict: {
    state: 'braucht einen anderen Namen',
    title: (name) => `Wähle einen anderen Namen für ${name}`,
    advice: 'Etwas anderes hat diesen Namen. Benenne eines von beiden um.',
  },
  PortUnavailable: {
    state: 'kann einen Port nicht nutzen',
    title: (name) => `Mach einen Port für ${name} frei oder erlaube ihn`,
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
      'Schließe die Festplatte an oder prüfe den Server, sein Passwort und seinen freien Platz. Hearth versucht es von selbst wieder.',
  },
  BackupKeyRequired: {
    state: 'braucht den Schlüssel der Sicherungen',
    title: (name) => `Gib den Schlüssel der Sicherungen auf ${name} ein`,
    advice: 'An diesem Ort liegen schon Sicherungen. Gib ihren Schlüssel ein oder wähle einen leeren Ort.',
  },
  BackupKeyUnconfirmed: {
    state: 'hat einen Schlüssel, den du aufbewahren musst',
    title: (name) => `Bewahre den Schlüssel der Sicherungen auf ${name} gut auf`,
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
    title: (name) => `Die meisten Dateien von ${name} sind geändert oder verschwunden`,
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
    title: () => 'Eine Wiederherstellung hat nicht geklappt',
    advice:
      'Unter „Sicherungen“ steht die Ursache. Behebe sie und wiederhole die Wiederherstellung, oder verwirf diesen Versuch.',
  },
  InvalidSpec: {
    state: 'hat einen Fehler in der Konfiguration',
    title: (name) => `Korrigiere die Konfiguration von ${name}`,
    advice: 'Korrigiere die Einstellung, die in der genauen Meldung steht.',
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
      'Seine Aufzeichnungen sind vielleicht älter als deine Apps, deshalb ändert es nichts. Führe auf dem Server „hearth configuration status“ aus, um zu vergleichen und zu genehmigen.',
  },
  DockerUnavailable: {
    state: 'kann gerade nicht geprüft werden',
    title: () => 'Docker, das deine Apps ausführt, antwortet nicht',
    advice: 'Wenn das so bleibt, starte den Server neu oder führe dort „systemctl start docker“ aus.',
  },
  ProxyDown: {
    state: 'ist nicht erreichbar',
    title: () => 'Apps lassen sich unter ihren Adressen nicht öffnen',
    advice: 'Der Teil von Hearth, der dort antwortet, funktioniert nicht. Wenn das so bleibt, starte den Server neu.',
  },
  NamesUnavailable: {
    state: 'ist über den Namen nicht zu finden',
    title: () => 'Andere Geräte finden Apps nicht über ihren Namen',
    advice:
      'Namen, die auf .local enden, brauchen das Programm Avahi. Installiere und starte avahi-daemon auf dem Server.',
  },
  SambaUnavailable: {
    state: 'lässt sich von anderen Geräten nicht öffnen',
    title: () => 'Zum Freigeben von Ordnern wird Samba gebraucht',
    advice:
      'Deine Dateien sind sicher. Installiere samba und samba-vfs-modules auf dem Server und starte smbd. Hearth macht dann weiter.',
  },
  SambaNotAnswering: {
    state: 'lässt sich von anderen Geräten nicht öffnen',
    title: () => 'Samba, das deine Ordner freigibt, antwortet nicht',
    advice:
      'Deine Dateien sind sicher. Der Server ist vielleicht stark ausgelastet, und Hearth versucht es weiter. Wenn das so bleibt, starte den Server neu.',
  },
  ServerPaused: {
    state: 'ist pausiert',
    title: () => 'Alle Reparaturen sind pausiert',
    advice: 'Apps laufen weiter, aber bis zum Ende der Pause wird nichts eingerichtet oder repariert.',
  },
  DeliveryFailed: {
    state: 'bekommt keine Benachrichtigungen',
    title: (name) => `Benachrichtigungen an ${name} kommen nicht an`,
    advice:
      'Hearth versucht es weiter und meldet die noch offenen Probleme, sobald es durchkommt. Prüfe Adresse und Passwort.',
  },
  UpdateRolledBack: {
    state: 'konnte nicht aktualisiert werden',
    title: (name) => `Das Update von ${name} hat nicht geklappt`,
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
  UpdateBlocked: {
    state: 'wurde nicht aktualisiert',
    advice: 'Hearth hat das Update gestoppt, bevor es Daten geändert hat. Du kannst die App weiter nutzen.',
  },
  ReachUndecided: {
    state: 'antwortet allen',
    title: () => 'Dein Zuhause antwortet allen, die es erreichen',
    advice: 'Hearth kann Besucher aus dem Internet abweisen. Wähle das, außer du nutzt es ohne VPN von außen.',
  },
  PortsUnguarded: {
    state: 'ist vielleicht für alle offen',
    title: () => 'Freigegebene Ordner und Ports sind vielleicht für alle offen',
    advice:
      'Hearth konnte sie nicht auf dein Zuhause beschränken. Prüfe, ob das Programm iptables auf diesem Server funktioniert.',
  },
  UpgradeFailed: {
    state: 'konnte nicht aktualisiert werden',
    title: () => 'Ein Update von Hearth hat nicht geklappt',
    advice:
      'Hearth ist zur funktionierenden Version zurückgekehrt, und deine Apps laufen weiter. Installiere eine andere Version.',
  },
  NamespacePaused: {
    state: 'ist pausiert',
    title: (name) => `Reparaturen für ${name} sind pausiert`,
    advice: 'Die Apps laufen weiter, aber bis zum Ende der Pause wird nichts eingerichtet oder repariert.',
  },
  MachineUnreachable: {
    state: 'ist auf einem Rechner, der nicht antwortet',
    advice:
      'Prüfe Strom und Netzwerk des Rechners. Seine Apps laufen vielleicht noch, darum startet Hearth sie nicht von selbst woanders.',
  },
  ApprovalOnMachine: {
    state: 'wartet auf eine Genehmigung',
    advice: 'Das lässt sich nur an diesem Rechner selbst genehmigen, nicht hier mit einem Passwort.',
  },
  MoveFailed: {
    state: 'ließ sich nicht auf einen anderen Rechner verschieben',
    advice: 'Die App bleibt mit ihren Daten, wo sie war. Versuche es auf der Seite Rechner erneut oder lass sie dort.',
  },
  CopyLeftBehind: {
    state: 'hat Daten auf dem früheren Rechner zurückgelassen',
    advice:
      'Der Rechner ist zurück, und die App läuft dort nicht mehr. Behalte oder lösche die alten Daten auf der Seite Rechner.',
  },
  NetworkUnconfirmed: {
    state: 'wartet auf deine Bestätigung',
    title: () => 'Bestätige die neue Adresse des Servers',
    advice: 'Öffne die Einstellungen unter der neuen Adresse und behalte sie, sonst kommt die alte zurück.',
  },
  NetworkReverted: {
    state: 'wurde rückgängig gemacht',
    title: () => 'Der Server hat wieder seine alte Adresse',
    advice:
      'Die neue Adresse hat nicht funktioniert oder wurde nicht rechtzeitig bestätigt. Versuche es in den Einstellungen erneut oder blende dies dort aus.',
  },
};
