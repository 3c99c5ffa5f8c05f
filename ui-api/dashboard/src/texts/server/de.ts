/** Sentences of the server in German. A language model translated them. */
import type { Sentences } from '../server';

export const de: Sentences = {
  // What an app may do.
  'It can {phrase}.': 'Die App kann {phrase}.',
  'Its service {name} can {phrase}.': 'Ihr Teil {name} kann {phrase}.',
  '{phrase} That includes all traffic of this machine and its apps.':
    '{phrase} Das umfasst den gesamten Datenverkehr dieses Servers und seiner Apps.',
  'It shares the network of this machine, so it can open ports and reach every other app and its database.':
    'Die App nutzt das Netzwerk dieses Servers mit. Sie kann also Ports öffnen und jede andere App samt Datenbank erreichen.',
  'call the app {name}': 'die App {name} aufrufen',
  'reach the internet': 'das Internet erreichen',
  'be reached at port {port} by {phrase}': 'an Port {port} von {phrase} erreicht werden',
  'devices at home only': 'Geräten zu Hause (und nur von diesen)',
  'devices at home': 'Geräten zu Hause',
  'everybody who reaches this machine, also from the internet':
    'allen, die diesen Server erreichen, auch aus dem Internet,',
  'every device that reaches this machine': 'jedem Gerät mit Zugang zu diesem Server',
  'read the files in the folder {name}': 'die Dateien im Ordner {name} lesen',
  'read, change and delete the files in the folder {name}': 'die Dateien im Ordner {name} lesen, ändern und löschen',
  'use a serial device, such as a radio stick ({name})': 'ein serielles Gerät wie einen Funkstick nutzen ({name})',
  'use the graphics chip ({name})': 'den Grafikchip nutzen ({name})',
  'use a chip for machine learning ({name})': 'einen Chip für maschinelles Lernen nutzen ({name})',
  'use a camera or another video device ({name})': 'eine Kamera oder ein anderes Videogerät nutzen ({name})',
  'use speakers and microphones ({name})': 'Lautsprecher und Mikrofone nutzen ({name})',
  'control USB devices, including disks ({name})': 'USB-Geräte steuern, auch Festplatten ({name})',
  'create VPN tunnels ({name})': 'VPN-Tunnel aufbauen ({name})',
  'use a device ({name})': 'ein Gerät nutzen ({name})',
  'change the addresses, routes and firewall of the network it uses ({name})':
    'Adressen, Routen und Firewall des genutzten Netzwerks ändern ({name})',
  'send and read raw network packets, as ping does ({name})':
    'rohe Netzwerkpakete senden und lesen, wie ping es tut ({name})',
  'confine its programs to a directory, as an SSH server does ({name})':
    'eigene Programme auf ein Verzeichnis beschränken, wie ein SSH-Server es tut ({name})',
  'give its programs priority over others ({name})': 'eigenen Programmen Vorrang vor anderen geben ({name})',
  'use a privilege of Linux ({name})': 'ein Sonderrecht von Linux nutzen ({name})',
  // The descriptions of the folders that Hearth creates.
  'Movies, series, music and downloads': 'Filme, Serien, Musik und Downloads',
  'Photos and home videos': 'Fotos und eigene Videos',
  'Documents and scans': 'Dokumente und Scans',
  'Personal files': 'Persönliche Dateien',

  // What an admin approves.
  'Apps and shares can be given everything in {path}.': 'Apps und Freigaben können alles in {path} erhalten.',
  'All data, with all accounts and their passwords, is backed up to {place}.':
    'Alle Daten samt allen Konten und ihren Passwörtern werden nach {place} gesichert.',
  'People and their passwords are restored from the backup target {name}.':
    'Personen und ihre Passwörter werden aus der Sicherung auf {name} wiederhergestellt.',
  'The file system {name} is mounted, and apps and shares can be given everything on it.':
    'Das Dateisystem {name} wird eingebunden, und Apps und Freigaben können alles darauf erhalten.',
  'Everything on {drives} is erased, which cannot be undone.':
    'Alles auf {drives} wird gelöscht. Das lässt sich nicht rückgängig machen.',
  'Devices that people add reach apps and shares from anywhere, through UDP port {port} and the network {network}.':
    'Hinzugefügte Geräte erreichen Apps und Freigaben von überall, über den UDP-Port {port} und das Netzwerk {network}.',
  'This machine gets an address from the router on {name}.': 'Dieser Server bekommt an {name} eine Adresse vom Router.',
  'This machine gets the address {address} on {name}, with the router {router} and the name server {servers}.':
    'Dieser Server bekommt an {name} die Adresse {address}, mit dem Router {router} und dem Nameserver {servers}.',
  'The new address was not confirmed, so the machine has its former address': 'Die neue Adresse wurde nicht bestätigt',
  'Another device has the address {address}, so the machine has its former address':
    'Ein anderes Gerät hat die Adresse {address}',
  'The router is asked to open UDP port {port} to the internet.':
    'Der Router wird gebeten, den UDP-Port {port} zum Internet zu öffnen.',
  'This machine joins a network at {server}. Every device in it reaches the machine as if it were at home.':
    'Dieser Server tritt einem Netzwerk bei {server} bei. Jedes Gerät darin erreicht ihn, als wäre es zu Hause.',
  'TCP port {port} answers the internet, and everybody with its code can store backups here.':
    'Der TCP-Port {port} antwortet dem Internet, und alle mit seinem Code können hier Sicherungen ablegen.',
  // Plans of installations and updates.
  'Only an admin can allow it': 'Nur ein Admin kann das erlauben',
  'There is no folder called {name} yet': 'Es gibt noch keinen Ordner {name}',
  'It may not start, because one of its ports is in use.':
    'Die App startet vielleicht nicht, weil einer ihrer Ports belegt ist.',
  'It does not start until there is a folder called {name}.': 'Die App startet erst, wenn es einen Ordner {name} gibt.',
  'It does not start until the device {name} is plugged in.':
    'Die App startet erst, wenn das Gerät {name} angeschlossen ist.',
  'It gets port {free}, because {name} uses port {port}. Devices that expect port {same} do not reach this app.':
    'Die App bekommt Port {free}, weil {name} Port {port} nutzt. Geräte, die Port {same} erwarten, erreichen diese App nicht.',
  'This machine has no such device; the app would wait for it':
    'Dieser Server hat kein solches Gerät; die App würde darauf warten',
  'Devices that expect port {port} reach {name} instead':
    'Geräte, die Port {port} erwarten, erreichen stattdessen {name}',
  'It will probably not work without this permission: {phrase}':
    'Ohne diese Berechtigung funktioniert die App wahrscheinlich nicht: {phrase}',
  'Requested, but not in its permissions: {phrase}': 'Gewünscht, aber nicht erlaubt: {phrase}',
  '{reason}: no such device is plugged in. An admin can add one later.':
    '{reason}: Ein solches Gerät ist nicht angeschlossen. Ein Admin kann später eines hinzufügen.',
  'It continues with the data and passwords of the removed app {name}. Choose another name to start empty.':
    'Die App übernimmt die Daten und Passwörter der entfernten App {name}. Wähle einen anderen Namen, um leer zu beginnen.',
  'It starts empty. The data of another removed app called {name} is kept, but not used.':
    'Die App beginnt leer. Die Daten einer anderen entfernten App namens {name} bleiben erhalten, werden aber nicht genutzt.',
  'People who may open it sign in to it with their Hearth account.':
    'Wer die App öffnen darf, meldet sich dort mit dem eigenen Hearth-Konto an.',
  'It has no sign-in: everybody in your network can open it.':
    'Die App hat keine Anmeldung: Alle in deinem Netzwerk können sie öffnen.',
  'Its first visitor becomes its administrator, so Hearth lets only {phrase} open it until you confirm that it is set up.':
    'Wer die App zuerst öffnet, wird ihr Administrator. Deshalb lässt Hearth nur {phrase} hinein, bis du bestätigst, dass sie eingerichtet ist.',
  you: 'dich',
  admins: 'Admins',
  'Its setup is not protected: its pages also answer at a port of this machine, where the first visitor becomes its administrator. Set it up as soon as it runs.':
    'Die Einrichtung ist nicht geschützt: Die App antwortet auch an einem Port dieses Servers, und wer sie dort zuerst öffnet, wird ihr Administrator. Richte sie ein, sobald sie läuft.',
  'It uses the network of this machine, where everybody in your network reaches it without signing in to Hearth.':
    'Die App nutzt das Netzwerk dieses Servers. Dort erreichen sie alle in deinem Netzwerk, ohne sich bei Hearth anzumelden.',
  'It has ports of this machine, where everybody in your network reaches it without signing in to Hearth.':
    'Die App hat Ports dieses Servers. Dort erreichen sie alle in deinem Netzwerk, ohne sich bei Hearth anzumelden.',
  'Existing accounts keep their passwords. The password that Hearth generates is only for a first account.':
    'Vorhandene Konten behalten ihre Passwörter. Das Passwort von Hearth gilt nur für ein erstes Konto.',
  'It gets its own database on the {engine} that apps share. That is part of its backups.':
    'Die App bekommt eine eigene Datenbank im gemeinsamen {engine}. Diese gehört zu ihren Sicherungen.',
  'The original is stopped, and its data is kept. If the app does not work, the original runs again.':
    'Das Original wird gestoppt, und seine Daten bleiben erhalten. Wenn die App nicht funktioniert, läuft das Original wieder.',
  'That version may not understand the present data, which is copied first.':
    'Diese Version versteht die jetzigen Daten vielleicht nicht. Sie werden vorher kopiert.',
  'The update in progress is cancelled, and its changes are undone.':
    'Das laufende Update wird abgebrochen, und seine Änderungen werden rückgängig gemacht.',
  'A version that is held back is skipped. Later ones are offered again.':
    'Eine zurückgehaltene Version wird übersprungen. Spätere werden wieder angeboten.',
  'The app is stopped. The new version is tested when you start it.':
    'Die App ist gestoppt. Die neue Version wird geprüft, wenn du sie startest.',
  // Refused names, passwords and codes.
  'the password must have at least {count} characters': 'Das Passwort braucht mindestens {count} Zeichen',
  'the password must have at most {count} bytes': 'Das Passwort darf höchstens {count} Bytes lang sein',
  'this is not your password': 'Das ist nicht dein Passwort',
  'this is not the code that the server shows; `hearth dashboard` prints it again':
    'Das ist nicht der Code, den der Server zeigt; „hearth dashboard“ gibt ihn noch einmal aus',
  "this is not the code that the app should show now; if it keeps failing, compare your clock with the server's, which says {time} UTC":
    'Das ist nicht der Code, den die App jetzt zeigen sollte. Wenn es weiter nicht klappt, vergleiche deine Uhr mit der des Servers: Sie zeigt {time} UTC',
  'this key does not open the backups': 'Dieser Schlüssel öffnet die Sicherungen nicht',
  'the server has an account of this name already; choose another':
    'Der Server hat schon ein Konto mit diesem Namen; wähle einen anderen',
  'somebody has this name already; choose another': 'Jemand hat diesen Namen schon; wähle einen anderen',
  '{name} is reserved; choose another name': '{name} ist reserviert; wähle einen anderen Namen',
  '{name} must start with a letter and have at most {count} characters':
    '{name} muss mit einem Buchstaben beginnen und darf höchstens {count} Zeichen haben',
  '{name} contains {letter}; only a-z, 0-9 and - are allowed':
    '{name} enthält {letter}; erlaubt sind nur a-z, 0-9 und -',
  'must not be empty': 'Darf nicht leer sein',
  'must be one line of at most {count} characters, without a colon':
    'Erlaubt ist eine Zeile mit höchstens {count} Zeichen, ohne Doppelpunkt',
  'there is no app at this address that you may open': 'Unter dieser Adresse gibt es keine App, die du öffnen darfst',
  // Issues that a check of the machine finds.
  'The disk at {place} is full': 'Die Festplatte unter {place} ist voll',
  'The disk at {place} is running out of space': 'Auf der Festplatte unter {place} wird der Platz knapp',
  'The disk at {place} will soon be full': 'Die Festplatte unter {place} ist bald voll',
  'The disk at {place} is read-only': 'Die Festplatte unter {place} ist schreibgeschützt',
  'The disk {name} is full': 'Die Festplatte {name} ist voll',
  'The disk {name} is running out of space': 'Auf der Festplatte {name} wird der Platz knapp',
  'The disk {name} will soon be full': 'Die Festplatte {name} ist bald voll',
  'The disk {name} is read-only': 'Die Festplatte {name} ist schreibgeschützt',
  "Docker's disk is full": 'Die Festplatte von Docker ist voll',
  "Docker's disk is running out of space": 'Auf der Festplatte von Docker wird der Platz knapp',
  "The disk with Hearth's data is read-only": 'Die Festplatte mit den Daten von Hearth ist schreibgeschützt',
  "The system's disk is read-only": 'Die Systemfestplatte ist schreibgeschützt',
  'A drive is about to fail': 'Ein Laufwerk fällt bald aus',
  'A drive has refused to write': 'Ein Laufwerk konnte nicht schreiben',
  'A drive shows signs of damage': 'Ein Laufwerk zeigt Anzeichen von Schäden',
  'A damaged drive has disappeared': 'Ein beschädigtes Laufwerk ist verschwunden',
  'A pool has lost a disk': 'Ein Verbund hat eine Festplatte verloren',
  'The machine is short of memory': 'Dem Server fehlt Arbeitsspeicher',
  'The clock is wrong': 'Die Uhr geht falsch',
  'The clock is not set automatically': 'Die Uhr wird nicht automatisch gestellt',
  'The machine has no network': 'Der Server hat kein Netzwerk',
  "The server's certificate cannot be used": 'Das Zertifikat des Servers ist unbrauchbar',
  "The server's certificate needs renewing": 'Das Zertifikat des Servers muss erneuert werden',
  "Other accounts can read the server's keys": 'Andere Konten können die Schlüssel des Servers lesen',
  'No admin can sign in': 'Kein Admin kann sich anmelden',
  "A member's setting needs your review": 'Die Einstellung eines Mitglieds muss geprüft werden',
  'Hearth cannot copy its store': 'Hearth kann seine eigenen Daten nicht kopieren',
  'The folder of manifests has errors': 'Der Ordner mit Konfigurationsdateien enthält Fehler',
  'Hearth waits for a decision': 'Hearth wartet auf eine Entscheidung',
  'The machine cannot be checked': 'Der Server lässt sich nicht prüfen',
  'The firewall keeps other devices out': 'Die Firewall sperrt andere Geräte aus',
  'Hearth could not update itself': 'Hearth konnte sich nicht aktualisieren',
  'Hearth cannot look for updates': 'Hearth kann nicht nach Updates suchen',
  'A new version of Hearth is available': 'Eine neue Version von Hearth ist verfügbar',
  'Security updates are available': 'Sicherheitsupdates sind verfügbar',
  'The machine needs a restart': 'Der Server braucht einen Neustart',
  // The most common titles of solved issues.
  '{name} has too little memory': '{name} hat zu wenig Arbeitsspeicher',
  '{name} keeps crashing': '{name} stürzt immer wieder ab',
  '{name} does not work': '{name} funktioniert nicht',
  '{name} needs you': '{name} braucht dich',
  '{name} has a problem': '{name} hat ein Problem',
  '{name} waits for an approval': '{name} wartet auf eine Genehmigung',
  'The update of {name} has failed and was undone':
    'Das Update von {name} ist fehlgeschlagen und wurde rückgängig gemacht',
  'The backup to {name} has failed': 'Die Sicherung auf {name} ist fehlgeschlagen',
  'The backup to {name} is overdue': 'Die Sicherung auf {name} ist überfällig',
  'Backups cannot reach {name}': 'Sicherungen erreichen {name} nicht',
  'The disk {name} is missing': 'Die Festplatte {name} fehlt',
  'The disk is full': 'Die Festplatte ist voll',
  'The disk is running out of space': 'Auf der Festplatte wird der Platz knapp',
  'No backup has it': 'Keine Sicherung enthält es',
  'a backup that was shown cannot be read any more, so nothing was restored; begin again':
    'eine angezeigte Sicherung ist nicht mehr lesbar, deshalb wurde nichts wiederhergestellt; fang noch einmal an',
  'The machine {name} does not answer': 'Der Rechner {name} antwortet nicht',
  '{phrase} (on {name})': '{phrase} (auf {name})',
  'The target {name} may have newer backups, but cannot be read: {cause}':
    'Der Ort {name} hat vielleicht neuere Sicherungen, lässt sich aber nicht lesen: {cause}',
  'A removed app of this name has left its data on the machine {name}. Choose that one to continue with it.':
    'Eine entfernte App dieses Namens hat ihre Daten auf dem Rechner {name} hinterlassen. Wähle ihn, um damit weiterzumachen.',
  'remote access is off; an admin must turn it on first':
    'Der Zugriff von unterwegs ist aus; ein Admin muss ihn zuerst einschalten',
  'Waiting for the machine {name}, which does not answer': 'Hearth wartet auf den Rechner {name}, der nicht antwortet',
  'Waiting to clean up on the machine {name}, which does not answer. If it is lost, run {command}':
    'Hearth wartet darauf, auf dem Rechner {name} aufzuräumen, der nicht antwortet. Ist er verloren, führe {command} aus',
  'The machine {name} still has the original of {item}. Only a recovery to that machine uses it, if it is complete and newer than the backup':
    'Der Rechner {name} hat noch das Original von {item}. Nur eine Wiederherstellung auf diesem Rechner verwendet es, wenn es vollständig und neuer als die Sicherung ist',
  'Waiting for another move': 'Hearth wartet auf einen anderen Umzug',
  'The machine {name} stopped answering': 'Der Rechner {name} antwortet nicht mehr',
  'It did not start on {name}: {cause}': 'Die App ist auf {name} nicht gestartet: {cause}',
  'The device {path} is not on {name}; plug it in there, or remove it from the app':
    'Das Gerät {path} ist nicht an {name}; schließe es dort an oder entferne es aus der App',
  'The machine {name} has no room for another {size} and a reserve; free some space, or choose another disk':
    'Der Rechner {name} hat keinen Platz für weitere {size} und eine Reserve; schaffe Platz oder wähle eine andere Festplatte',
  'Docker does not answer': 'Docker antwortet nicht',
  'Apps cannot be opened': 'Apps lassen sich nicht öffnen',
  'Repairs are paused': 'Reparaturen sind pausiert',
};
