apiVersion: hearth.dev/v1
kind: Package
metadata: { name: radicale }
spec:
  version: 3.9.2-2
  follow: "*.*.*"
  releaseNotes: A restore or a rollback keeps newer events and contacts.
  title: Radicale
  summary: Sync calendars and contacts across all your devices
  description: |
    A CalDAV and CardDAV server that stores calendars, to-do lists and address books for your phones and computers. Each
    account starts with one calendar and one address book.
  restoreNotes:
    - >-
      Newer events and contacts are kept. Entries that were changed since then appear twice, and deleted ones reappear. On a
      new server, export newer entries from your devices before they sync, because a device deletes what the server lacks.
  icon: radicale
  categories: [Files]
  links:
    homepage: https://radicale.org
    source: https://github.com/Kozea/Radicale
    documentation: https://radicale.org/v3.html
  mainService: radicale
  mainPort: 5232
  memory: 128Mi
  permissions:
    internet: false
  questions:
    - name: ACCOUNTS
      title: User accounts
      help: Enter name:password for each user, separated by spaces. Names and passwords can't contain spaces. A new value replaces the whole list.
      type: Password
      default: ""
  secrets:
    - { name: FAMILY_PASSWORD, bytes: 9 }
  firstSignIn:
    user: family
    password: FAMILY_PASSWORD
    note: On each device, add this account as both a CalDAV and a CardDAV account. Apple's apps may require the HTTPS URL.
  data:
    # Each entry is a file, which Radicale replaces atomically. If newer ones were rolled back, devices would delete them too.
    - { path: ./data, class: Files }
  translations:
    - en: Sync calendars and contacts across all your devices
      de: Dieselben Kalender und Kontakte auf all deinen Geräten
      es: Los mismos calendarios y contactos en todos tus dispositivos
      fr: Les mêmes agendas et contacts sur tous vos appareils
    - en: A CalDAV and CardDAV server that stores calendars, to-do lists and address books for your phones and computers. Each account starts with one calendar and one address book.
      de: Speichert Kalender, Aufgabenlisten und Adressbücher für die Apps deiner Handys und Computer, über CalDAV und CardDAV. Jedes Konto beginnt mit einem Kalender und einem Adressbuch.
      es: Guarda calendarios, listas de tareas y libretas de direcciones para las apps de tus teléfonos y equipos, mediante CalDAV y CardDAV. Cada cuenta empieza con un calendario y una libreta.
      fr: Stocke agendas, listes de tâches et carnets d’adresses pour les applis de vos téléphones et ordinateurs, par CalDAV et CardDAV. Chaque compte commence avec un agenda et un carnet d’adresses.
    - en: User accounts
      de: Benutzerkonten
      es: Cuentas de usuario
      fr: Comptes utilisateur
    - en: Enter name:password for each user, separated by spaces. Names and passwords can't contain spaces. A new value replaces the whole list.
      de: Schreibe für jede Person name:passwort, mit Leerzeichen dazwischen und keinen darin. Eine neue Antwort ersetzt die ganze Liste.
      es: Escribe nombre:contraseña para cada persona, con espacios entre ellas y ninguno dentro. Una respuesta nueva sustituye toda la lista.
      fr: Écrivez nom:motdepasse pour chaque personne, avec des espaces entre elles et aucun à l’intérieur. Une nouvelle réponse remplace toute la liste.
    - en: On each device, add this account as both a CalDAV and a CardDAV account. Apple's apps may require the HTTPS URL.
      de: Füge dieses Konto auf jedem Gerät hinzu, als CalDAV- und als CardDAV-Konto. Die Apps von Apple brauchen eventuell die https-Adresse.
      es: Añade esta cuenta en cada dispositivo, como cuenta CalDAV y CardDAV. Las apps de Apple pueden necesitar la dirección https.
      fr: Ajoutez ce compte sur chaque appareil, comme compte CalDAV et CardDAV. Les apps d’Apple peuvent exiger l’adresse https.
    - en: Newer events and contacts are kept. Entries that were changed since then appear twice, and deleted ones reappear. On a new server, export newer entries from your devices before they sync, because a device deletes what the server lacks.
      de: Neuere Termine und Kontakte bleiben erhalten. Seitdem geänderte Einträge erscheinen doppelt, und gelöschte tauchen wieder auf. Exportiere bei einem neuen Server neuere Einträge von deinen Geräten, bevor sie synchronisieren, denn ein Gerät löscht, was dem Server fehlt.
      es: Los eventos y contactos más recientes se conservan. Las entradas modificadas desde entonces aparecen dos veces, y las eliminadas reaparecen. En un servidor nuevo, exporta las entradas más recientes de tus dispositivos antes de que se sincronicen, porque un dispositivo borra lo que le falta al servidor.
      fr: Les événements et contacts plus récents sont conservés. Les entrées modifiées depuis apparaissent en double, et celles qui ont été supprimées réapparaissent. Sur un nouveau serveur, exportez les entrées récentes de vos appareils avant leur synchronisation, car un appareil supprime ce qui manque au serveur.
