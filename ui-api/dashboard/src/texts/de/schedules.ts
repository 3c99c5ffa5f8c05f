import type { Translation } from '../translation';

export const schedules: Translation['schedules'] = {
  none: 'Keine Zeitpläne',
  lead: 'Führe wie mit einem Cronjob zu festen Zeiten einen Befehl aus oder starte die App neu.',
  add: 'Zeitplan hinzufügen',
  remove: 'Zeitplan löschen',
  runNow: 'Jetzt ausführen',
  running: 'Wird ausgeführt',
  due: 'Wartet, bis die App bereit ist',
  appStopped: 'Läuft nicht, solange die App gestoppt ist',
  succeeded: 'Erfolgreich',
  failed: 'Fehlgeschlagen',
  log: 'Log der letzten Ausführung',
  name: 'Name',
  nameHint: 'Kleinbuchstaben, Ziffern und Bindestriche, zum Beispiel „nightly-export“.',
  cron: 'Cron-Ausdruck',
  cronHint:
    'Minute, Stunde, Tag, Monat und Wochentag in der Zeitzone des Servers. „0 2 * * *“ ist jede Nacht um 2:00 Uhr.',
  action: 'Aktion',
  command: 'Befehl',
  commandHint:
    'Läuft in einem temporären Container mit Image, Variablen und Daten des Dienstes. Verbinde dich mit Diensten über ihren Namen, nicht über localhost.',
  service: 'Dienst',
  timeout: 'Zeitlimit in Minuten',
  actions: { Command: 'Befehl ausführen', Restart: 'App neu starten' },
  next: (time) => `Nächste Ausführung: ${time}`,
};
