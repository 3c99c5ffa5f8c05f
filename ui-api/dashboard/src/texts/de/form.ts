import type { Translation } from '../translation';

const part = { label: 'Dienst', hint: 'Leer lassen für den Hauptdienst.' };

export const form: Translation['form'] = {
  add: 'Hinzufügen',
  remove: 'Entfernen',
  item: (name, number) => `${name} ${number}`,
  choose: 'Auswählen',
  automatic: 'Automatisch',
  required: 'Erforderlich',
  onlyAsText: (name) => `„${name}“ lässt sich in der YAML-Ansicht ändern.`,
  app: {
    'spec.permissions.internet': {
      label: 'Internetzugriff erlauben',
      hint: 'Ohne diese Option bleibt die App im Heimnetz erreichbar, kann sich aber nicht mit dem Internet verbinden.',
    },
    'spec.permissions.folders': {
      label: 'Ordner',
      item: 'Ordner',
      hint: 'Von deinen Dateien sieht die App nur diese.',
    },
    'spec.permissions.folders.folder': { label: 'Freigegebener Ordner', hint: 'Zum Beispiel media oder media/movies.' },
    'spec.permissions.folders.path': { label: 'Pfad im Container', hint: 'Zum Beispiel /media.' },
    'spec.permissions.folders.access': {
      label: 'Zugriffsrecht',
      options: { Read: 'Nur lesen', Write: 'Lesen, schreiben und löschen' },
    },
    'spec.permissions.folders.service': part,
    'spec.permissions.ports': {
      label: 'Ports',
      item: 'Port',
      hint: 'Für Spieleserver und Ähnliches. Eine Weboberfläche braucht keinen veröffentlichten Port.',
    },
    'spec.permissions.ports.name': { label: 'Portname', hint: 'Ein Wort, zum Beispiel spiel.' },
    'spec.permissions.ports.containerPort': { label: 'Container-Port' },
    'spec.permissions.ports.hostPort': { label: 'Host-Port' },
    'spec.permissions.ports.protocol': { label: 'Netzwerkprotokoll' },
    'spec.permissions.ports.address': {
      label: 'IP-Adressen des Servers',
      options: { All: 'Alle', Lan: 'Nur LAN-Adressen' },
    },
    'spec.permissions.ports.reach': {
      label: 'Verbindungen erlauben von',
      hint: 'Ohne Auswahl dürfen sich nur Geräte im lokalen Netzwerk verbinden.',
      options: { Home: 'Nur Heimnetz', Everybody: 'Überall, auch aus dem Internet' },
    },
    'spec.permissions.ports.service': part,
    'spec.permissions.devices': {
      label: 'Geräte',
      item: 'Gerät',
      hint: 'Die App startet neu, wenn ein Gerät wieder angeschlossen wird.',
    },
    'spec.permissions.devices.path': { label: 'Gerätepfad', hint: 'Für die GPU: /dev/dri.' },
    'spec.permissions.devices.service': part,
    'spec.permissions.devices.optional': {
      label: 'Solange es fehlt',
      hint: 'Automatisch gilt die Vorgabe des Pakets. Ohne Paket stoppt die App.',
      options: { true: 'Ohne das Gerät weiterlaufen', false: 'App stoppen' },
    },
    'spec.permissions.apps': { label: 'Zugriff auf andere Apps', item: 'App' },
    'spec.permissions.capabilities': { label: 'Linux-Capabilities', item: 'Capability' },
    'spec.permissions.capabilities.name': {
      label: 'Die App darf',
      options: {
        NET_ADMIN: 'Ihr Netzwerk verwalten (NET_ADMIN)',
        NET_RAW: 'Rohe Pakete senden (NET_RAW)',
        SYS_CHROOT: 'chroot verwenden (SYS_CHROOT)',
        SYS_NICE: 'Prozesspriorität erhöhen (SYS_NICE)',
      },
    },
    'spec.permissions.capabilities.service': part,
    'spec.permissions.mail': {
      label: 'E-Mail-Versand über deinen SMTP-Server erlauben',
      hint: 'Die App erhält das Passwort des SMTP-Kontos. Den Server richtest du in den Einstellungen ein.',
    },
    'spec.permissions.lan': {
      label: 'Zugriff auf das lokale Netzwerk erlauben',
      hint: 'Die App kann sich dann mit Router, NAS, Kameras und anderen Geräten sowie mit den Diensten dieses Servers verbinden.',
    },
    'spec.permissions.hostNetwork': {
      label: 'Host-Netzwerk verwenden',
      hint: 'Sie findet dann Geräte zu Hause von selbst, erreicht aber auch jede andere App und deren Datenbank.',
    },
    'spec.webPort': {
      label: 'Host-Port der Weboberfläche',
      hint: 'Für Geräte, die den Hostnamen nicht auflösen können. Leer lassen für automatische Vergabe.',
    },
    'spec.access': { label: 'Zugriff' },
    'spec.access.who': { label: 'Zugriff' },
    'spec.access.people': { label: 'Benutzer mit Zugriff' },
    'spec.access.setup': { label: 'Einrichtung' },
    'spec.access.setup.by': { label: 'Einrichtung durch' },
    'spec.access.setup.done': { label: 'Einrichtung abgeschlossen' },
    'spec.access.publicPaths': {
      label: 'Pfade ohne Anmeldung',
      item: 'Pfad',
      hint: 'Zum Beispiel /share, mit allem darunter.',
    },
    'spec.hostNames': {
      label: 'Weitere Hostnamen',
      item: 'Hostname',
      hint: 'Zum Beispiel filme.home.arpa. Das DNS deines Routers muss sie auf diesen Server auflösen.',
    },
    'spec.mainPort': { label: 'Port der Weboberfläche', hint: 'Der Port, auf dem die App in ihrem Container lauscht.' },
    'spec.healthDeadlineSeconds': {
      label: 'Zeitlimit für den Start (Sekunden)',
      hint: 'Danach meldet Hearth ein Problem.',
    },
    'spec.migrationDeadlineSeconds': {
      label: 'Zeitlimit für die Migration (Sekunden)',
      hint: 'Danach setzt Hearth die App auf die frühere Version zurück.',
    },
    'spec.updates': { label: 'Automatische Updates' },
    'spec.updates.policy': { label: 'Automatische Updates' },
    'spec.updates.minimumAgeDays': { label: 'Wartezeit (Tage)' },
    'spec.updates.tryOnCopy': { label: 'Updates zuerst mit einer Kopie testen' },
    'spec.updates.window.start': { label: 'Beginn des Update-Fensters' },
    'spec.updates.window.end': { label: 'Ende des Update-Fensters' },
    'spec.data': { label: 'Daten bei einem Update' },
    'spec.imagePullSecrets': { label: 'Registry-Zugangsdaten' },
    'spec.backup.mode': {
      label: 'Sicherungsmodus',
      hint: 'Einfrieren vermeidet einen Neustart, aber der Sicherung fehlt alles, was die App erst beim Beenden speichert.',
      options: { Stop: 'App stoppen', Freeze: 'App einfrieren (kein Neustart)' },
    },
    'spec.dataPolicy': {
      label: 'Wenn du die App entfernst',
      options: { Retain: 'Daten behalten', Delete: 'Daten löschen' },
    },
    'spec.driftPolicy': {
      label: 'Bei Änderungen außerhalb von Hearth',
      options: { Enforce: 'Automatisch zurücksetzen', Report: 'Nur melden' },
    },
  },
};
