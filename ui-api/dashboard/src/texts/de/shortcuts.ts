import type { Translation } from '../translation';

export const appPages: Translation['appPages'] = {
  title: 'Weitere Seiten',
  count: (count) => (count === 0 ? 'Keine' : String(count)),
  add: 'Seite hinzufügen',
  lead: 'Sie bekommt eine eigene Adresse. Öffnen dürfen sie dieselben Personen wie die App, und sie kommt nicht mit ihr ins Internet.',
  named: (name) => `Seite ${name}`,
  leadsTo: (service, port) => `Führt zu Port ${port} von ${service}.`,
  noAddress: 'Zurzeit keine Adresse',
  name: 'Name der Seite',
  nameHint: 'Mit sync liegt die Seite von media.local unter media-sync.local.',
  service: 'Teil der App',
  serviceHint: 'Dieser Teil startet vielleicht neu.',
  port: 'Port dieses Teils',
  portHint: 'Der Port, an dem sein Programm antwortet, etwa 8384.',
  hostNames: 'Weitere Adressen',
  hostNamesHint: 'Trenne mehrere mit Kommas. Dein Router muss sie zu diesem Server führen.',
  save: 'Speichern',
  remove: (name) => `Seite ${name} entfernen`,
};

export const shortcuts: Translation['shortcuts'] = {
  title: 'Verknüpfungen',
  lead: 'Eine Verknüpfung ist eine Kachel auf der Startseite für etwas, das Hearth nicht betreibt, etwa einen Drucker oder ein altes NAS.',
  one: 'Verknüpfung',
  add: 'Verknüpfung hinzufügen',
  leadsTo: (target) => `Führt zu ${target}`,
  name: 'Name',
  url: 'Webadresse',
  urlHint: 'Zum Beispiel http://192.168.1.30',
  serve: 'Eine Adresse von Hearth geben',
  serveHint: 'Hearth leitet Besucher dann an das Gerät weiter. Gib oben die Adresse des Geräts als Nummer ein.',
  slug: 'Name in der Adresse',
  slugHint: 'Mit drucker liegt es unter drucker.local.',
  access:
    'Wähle, wer die Kachel sieht und die Adresse von Hearth nutzen darf. Die eigene Adresse des Geräts bleibt offen.',
  save: 'Speichern',
  remove: (name) => `Verknüpfung ${name} entfernen`,
};
