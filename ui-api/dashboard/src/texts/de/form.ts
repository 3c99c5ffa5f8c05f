import type { Translation } from '../translation';

const part = { label: 'Für welchen Teil', hint: 'Leer bedeutet: für den Hauptteil.' };

export const form: Translation['form'] = {
  add: 'Hinzufügen',
  remove: 'Entfernen',
  item: (name, number) => `${name} ${number}`,
  choose: 'Auswählen',
  automatic: 'Automatisch',
  required: 'Erforderlich',
  onlyAsText: (name) => `„${name}“ lässt sich als Text ändern.`,
  app: {
    'spec.permissions.internet': {
      label: 'Die App darf ins Internet',
      hint: 'Ohne das funktioniert die App zu Hause weiter, kann aber nichts von außen laden.',
    },
    'spec.permissions.folders': {
      label: 'Ordner',
      item: 'Ordner',
      hint: 'Von deinen Dateien sieht die App nur diese.',
    },
    'spec.permissions.folders.folder': { label: 'Dein Ordner', hint: 'Zum Beispiel media oder media/movies.' },
    'spec.permissions.folders.path': { label: 'Wo die App ihn findet', hint: 'Zum Beispiel /media.' },
    'spec.permissions.folders.access': {
      label: 'Was die App darf',
      options: { Read: 'Nur lesen', Write: 'Lesen, ändern und löschen' },
    },
    'spec.permissions.folders.service': part,
    'spec.permissions.ports': {
      label: 'Ports',
      item: 'Port',
      hint: 'Für Spiele und Ähnliches. Webseiten brauchen keinen.',
    },
    'spec.permissions.ports.name': { label: 'Wofür er ist', hint: 'Ein Wort, zum Beispiel spiel.' },
    'spec.permissions.ports.containerPort': { label: 'Port in der App' },
    'spec.permissions.ports.hostPort': { label: 'Port auf diesem Server' },
    'spec.permissions.ports.protocol': { label: 'Netzwerkprotokoll' },
    'spec.permissions.ports.address': {
      label: 'Adressen dieses Servers',
      options: { All: 'Alle', Lan: 'Nur die in deinem Netzwerk' },
    },
    'spec.permissions.ports.reach': {
      label: 'Wer sich verbinden darf',
      hint: 'Ohne Auswahl dürfen es alle, die diesen Server erreichen.',
      options: { Home: 'Nur Geräte zu Hause', Everybody: 'Alle, auch aus dem Internet' },
    },
    'spec.permissions.ports.service': part,
    'spec.permissions.devices': {
      label: 'Geräte',
      item: 'Gerät',
      hint: 'Die App wartet, solange eines davon nicht angeschlossen ist.',
    },
    'spec.permissions.devices.path': { label: 'Pfad des Geräts', hint: 'Der Grafikchip ist /dev/dri.' },
    'spec.permissions.devices.service': part,
    'spec.permissions.apps': { label: 'Andere Apps, die sie aufrufen darf', item: 'App' },
    'spec.permissions.capabilities': { label: 'Sonderrechte', item: 'Recht' },
    'spec.permissions.capabilities.name': {
      label: 'Die App darf',
      options: {
        NET_ADMIN: 'Ihr Netzwerk verwalten (NET_ADMIN)',
        NET_RAW: 'Rohe Pakete senden (NET_RAW)',
        SYS_CHROOT: 'Ihre Programme abschotten (SYS_CHROOT)',
        SYS_NICE: 'Sich Vorrang nehmen (SYS_NICE)',
      },
    },
    'spec.permissions.capabilities.service': part,
    'spec.permissions.mail': {
      label: 'Die App darf E-Mails über deinen E-Mail-Server senden',
      hint: 'Sie erfährt dann das Passwort dieses E-Mail-Kontos. Den Server trägst du in den Einstellungen ein.',
    },
    'spec.permissions.hostNetwork': {
      label: 'Die App nutzt das Netzwerk dieses Servers mit',
      hint: 'Sie findet dann Geräte zu Hause von selbst, erreicht aber auch jede andere App und deren Datenbank.',
    },
    'spec.webPort': {
      label: 'Port ihrer Seiten',
      hint: 'Für Geräte, die ihren Namen nicht finden. Bleibt das Feld leer, wählt Hearth einen.',
    },
    'spec.access': { label: 'Wer die App öffnen darf' },
    'spec.access.who': { label: 'Wer die App öffnen darf' },
    'spec.access.people': { label: 'Personen, die die App öffnen dürfen' },
    'spec.access.setup': { label: 'Einrichtung' },
    'spec.access.setup.by': { label: 'Wer die App einrichtet' },
    'spec.access.setup.done': { label: 'Die App ist eingerichtet' },
    'spec.access.publicPaths': {
      label: 'Seiten ohne Anmeldung',
      item: 'Pfad',
      hint: 'Zum Beispiel /share, mit allem darunter.',
    },
    'spec.hostNames': {
      label: 'Weitere Adressen',
      item: 'Adresse',
      hint: 'Zum Beispiel films.home.arpa. Dein Router muss sie zu diesem Server leiten.',
    },
    'spec.healthDeadlineSeconds': {
      label: 'Sekunden, die der Start dauern darf',
      hint: 'Danach meldet Hearth ein Problem.',
    },
    'spec.migrationDeadlineSeconds': {
      label: 'Sekunden, die ein Update zum Umwandeln der Daten brauchen darf',
      hint: 'Danach setzt Hearth die App auf die frühere Version zurück.',
    },
    'spec.updates': { label: 'Automatische Updates' },
    'spec.updates.policy': { label: 'Automatische Updates' },
    'spec.updates.window.start': { label: 'Updates nicht vor' },
    'spec.updates.window.end': { label: 'Updates nicht nach' },
    'spec.data': { label: 'Daten bei einem Update' },
    'spec.imagePullSecrets': { label: 'Private Downloads' },
    'spec.dataPolicy': {
      label: 'Wenn du die App entfernst',
      options: { Retain: 'Daten behalten', Delete: 'Daten löschen' },
    },
    'spec.driftPolicy': {
      label: 'Wenn etwas anderes die App ändert',
      options: { Enforce: 'Zurücksetzen', Report: 'Nur Bescheid geben' },
    },
  },
};
