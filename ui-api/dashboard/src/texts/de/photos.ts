import type { Translation } from '../translation';

export const photos: Translation['photos'] = {
  add: 'Hinzufügen',
  folders: 'Ordner',
  video: {
    title: 'Dein Browser kann dieses Video nicht abspielen.',
    hint: 'Das Video nutzt möglicherweise einen Codec, den dieser Browser nicht unterstützt, etwa HEVC (H.265). Lade es herunter oder öffne es in einem anderen Browser.',
  },
  heic: {
    title: 'HEIC-Vorschau nicht verfügbar',
    cause:
      'Unter Debian 12 braucht der Server ein neueres libheif, um Fotos aktueller iPhones zu lesen. Deine Originale sind nicht betroffen.',
    install: 'So aktualisierst du libheif',
    askAdmin: 'Bitte einen Admin, die libheif-Version des Servers zu prüfen.',
    retry: 'Bereits fehlgeschlagene Vorschauen werden am nächsten Tag erneut erstellt.',
  },
  backup: {
    tab: 'Handy-Backup',
    title: 'Mein Handy sichern',
    changed: 'hat die Einstellungen des Handy-Backups geändert',
    heading: 'Sichere die Fotos deines Handys automatisch.',
    manual: 'Mehr zum Handy-Backup',
    needsAccount: 'Melde dich mit deinem eigenen Benutzerkonto an, um einen Kameraordner einzurichten.',
    needsShare: 'Du brauchst Schreibzugriff auf einen freigegebenen Ordner. Bitte einen Admin darum.',
    folder: {
      title: 'Kameraordner',
      lead: 'Eine Sync-App auf deinem Handy kopiert neue Fotos per SMB auf diesen Server. Du findest sie unter Dateien.',
      shareHint: 'Alle mit Zugriff auf diese Freigabe können deine Fotos sehen.',
      create: 'Kameraordner einrichten',
      change: 'Ordner ändern',
      open: 'Fotos ansehen',
    },
    immich: {
      lead: 'Immich hat eine eigene Handy-App mit automatischem Upload, Alben und Gesichtserkennung. Die Fotos liegen in einer eigenen Bibliothek. Sie erscheinen daher nicht in deinen freigegebenen Ordnern, und diese Seite überwacht die Uploads nicht.',
      installed:
        'Immich ist bereits installiert. Melde dich mit der Immich-App auf deinem Handy an und aktiviere die Sicherung.',
      needs: 'Es braucht 6 GiB Arbeitsspeicher, ohne Gesichtserkennung 4 GiB.',
      free: (size) => `Auf diesem Server sind ${size} verfügbar.`,
      tooSmall: 'Das reicht nicht aus. Nutze stattdessen einen Kameraordner.',
      open: 'Immich öffnen',
      install: 'Immich im App Store ansehen',
    },
    states: {
      Waiting: 'Verbinde jetzt eine Sync-App auf deinem Handy.',
      Active: 'Dein Handy lädt Fotos auf diesen Server hoch.',
      Overdue: 'Dein Handy hat seit mindestens 14 Tagen nichts hochgeladen.',
      Blocked: 'Dein Handy kann keine Fotos hochladen.',
      Unknown: 'Dein Kameraordner kann gerade nicht geprüft werden.',
    },
    waiting: 'Warten auf das erste Foto …',
    lastUpload: 'Letzter Upload:',
    undetected: 'Seit mindestens 28 Tagen wurde kein Upload von deinem Handy erkannt.',
    overdueHint:
      'Öffne die Sync-App auf deinem Handy und prüfe, ob sie sich mit den folgenden Einstellungen noch verbinden kann.',
    obstacles: {
      DiskAsleep:
        'Die Festplatte ist im Ruhezustand und wird für die Prüfung nicht geweckt. Der nächste Upload weckt sie auf.',
      FolderUnavailable: 'Der Ordner lässt sich gerade nicht lesen.',
      ShareUnavailable: 'Die Freigabe ist nicht verfügbar. Prüfe, ob ihre Festplatte angeschlossen und entsperrt ist.',
      FolderMissing:
        'Der Ordner wurde umbenannt, verschoben oder gelöscht. Mache das rückgängig oder wähle einen anderen.',
      FolderTooLarge:
        'Der Ordner ist zu groß, um ihn auf neue Fotos zu prüfen. Wähle einen Ordner, den nur dein Handy nutzt.',
      NoAccess:
        'Du hast keinen Schreibzugriff mehr auf diese Freigabe. Wähle einen anderen Ordner oder bitte einen Admin um Zugriff.',
    },
    settings: {
      title: 'SMB-Einstellungen',
      server: 'Server',
      serverHint: (address) => `Findet die App den Server nicht, gib stattdessen seine IP-Adresse ein: ${address}`,
      share: 'Freigabe',
      path: 'Ordner',
      user: 'Benutzername',
      password: 'Passwort',
      passwordHint: 'Dein Hearth-Passwort',
      lan: 'Dein Handy muss im selben Netzwerk wie der Server sein. Nutze SMB 2 oder 3 auf Port 445 und lass die Domäne leer.',
    },
    apps: {
      title: 'Sync-App',
      ios: [
        'Installiere PhotoSync aus Apples App Store.',
        'Füge in den Einstellungen ein SMB-Ziel mit den Angaben oben hinzu. Wähle als Verzeichnis die Freigabe und dann den Ordner.',
        'Übertrage ein Foto, um die Verbindung zu testen.',
        'Aktiviere Autotransfer für dieses Ziel.',
      ],
      android: [
        'Installiere FolderSync aus Google Play und füge ein SMB-Konto mit den Angaben oben hinzu.',
        'Erstelle ein Ordnerpaar von DCIM/Camera auf deinem Handy zum Ordner oben.',
        'Wähle die Einweg-Synchronisierung zum Server und lass das Synchronisieren von Löschungen ausgeschaltet.',
        'Starte die Synchronisierung einmal und aktiviere dann den Zeitplan.',
      ],
      others:
        'Andere Apps, die per SMB kopieren, funktionieren ebenfalls, etwa SMBSync3. Die Apps stammen von Drittanbietern, und manche Funktionen sind kostenpflichtig.',
    },
    warn: 'Nach 14 Tagen ohne Upload warnen',
    warnHint: 'Die Warnung erscheint auf der Startseite und geht an deine Benachrichtigungskanäle und an die Admins.',
    stop: 'Überwachung beenden',
    stopHint:
      'Wenn du die Überwachung beendest, bleiben deine Fotos auf dem Server, und dein Handy kann weiter hochladen.',
    failed: 'Die Einstellungen des Handy-Backups konnten nicht gespeichert werden',
  },
};
