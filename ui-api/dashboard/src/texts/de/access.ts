import type { Translation } from '../translation';

export const access: Translation['access'] = {
  title: 'Wer die App öffnen darf',
  who: { Everyone: 'Alle zu Hause', Household: 'Alle, die sich bei Hearth anmelden', People: 'Nur bestimmte Personen' },
  hints: {
    Everyone: 'Auch Gäste in deinem WLAN. Hearth verlangt keine Anmeldung.',
    Household: 'Apps auf Fernsehern und Handys können diese Anmeldung nicht nutzen, Browser schon.',
    People: 'Sie melden sich zuerst im Browser bei Hearth an. Admins können die App immer öffnen.',
  },
  owner: (name) => `${name} (besitzt die App)`,
  listed: (names) => (names.length > 0 ? `${names.join(', ')} und Admins` : 'Nur Admins'),
  publicPaths: (paths) => `Ohne Anmeldung erreichbar: ${paths.join(', ')}`,
  bypass: 'Die Ports, die der App erlaubt wurden, sind ohne Anmeldung erreichbar.',
  keptOnPutBack: 'Wer die App öffnen darf, ändert sich nicht.',
  askAdmin:
    'Nur ein Admin kann der App andere Ordner, Ports oder Geräte geben. Danach kann nur ein Admin sie aktualisieren.',
  belongsTo: (name) => `Gehört ${name}`,
  changed: 'hat geändert, wer die App öffnen darf',
  shared: 'Für dich freigegeben',
  notServing: 'Läuft gerade nicht',
  setup: {
    label: 'Einrichtung',
    reminder: (name) => `${name} wartet auf die Einrichtung`,
    onlyYou:
      'Nur du kannst die App öffnen. Erstelle ihr Admin-Konto und bestätige dann hier, um andere hereinzulassen.',
    onlyAdmins:
      'Nur Admins können die App öffnen. Erstelle ihr Admin-Konto und bestätige dann hier, um andere hereinzulassen.',
    onlyOther: (name) => `Nur ${name} kann die App öffnen, bis die Einrichtung bestätigt ist.`,
    open: 'Einrichten',
    takeOver: 'Selbst einrichten',
    confirm: 'Einrichtung bestätigen',
    question: (name) => `Ist ${name} eingerichtet?`,
    warning: 'Wenn die App noch kein Admin-Konto hat, kann die nächste Person, die sie öffnet, sie übernehmen.',
    afterwards: (who) => `Wer sie danach öffnen darf: ${who}.`,
    yes: 'Ja, andere hereinlassen',
    notYet: 'Noch nicht',
    later: 'Sobald die Einrichtung bestätigt ist.',
    afterInstall: 'Wähle danach auf der Startseite „Einrichtung bestätigen“. Ab dann können andere die App öffnen.',
    changed: 'hat geändert, ob die App eingerichtet ist',
  },
  open: {
    opening: 'Die App wird geöffnet',
    refused: 'Du kannst diese App nicht öffnen',
    refusedHint:
      'Sie ist nicht für dich freigegeben, wird noch eingerichtet oder existiert nicht mehr. Frag die Person, der sie gehört, oder einen Admin.',
    otherPerson: 'Prüfe, wer angemeldet ist',
    failed: 'Die App konnte nicht geöffnet werden',
  },
};
