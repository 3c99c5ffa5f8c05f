apiVersion: hearth.dev/v1
kind: Package
metadata: { name: radicale }
spec:
  version: 3.9.2
  follow: "*.*.*"
  title: Radicale
  summary: The same calendars and contacts on all your devices
  description: |
    Stores calendars, to-do lists and address books for the apps of your phones and computers, through CalDAV and CardDAV.
    Every account starts with one calendar and one address book.
  notes:
    - After an update is undone or a backup is restored, devices may delete the appointments and contacts that were added since then.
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
      title: Personal accounts
      help: Write name:password for each person, with spaces between them and none inside. A new answer replaces the whole list.
      type: Password
      default: ""
  secrets:
    - { name: FAMILY_PASSWORD, bytes: 9 }
  firstSignIn:
    user: family
    password: FAMILY_PASSWORD
    note: Add this account on every device, as a CalDAV and a CardDAV account. Apple's apps may need the https address.
  data:
    - { path: ./data, class: State }
  translations:
    - en: The same calendars and contacts on all your devices
      de: Dieselben Kalender und Kontakte auf all deinen Geräten
      es: Los mismos calendarios y contactos en todos tus dispositivos
      fr: Les mêmes agendas et contacts sur tous vos appareils
    - en: Stores calendars, to-do lists and address books for the apps of your phones and computers, through CalDAV and CardDAV. Every account starts with one calendar and one address book.
      de: Speichert Kalender, Aufgabenlisten und Adressbücher für die Apps deiner Handys und Computer, über CalDAV und CardDAV. Jedes Konto beginnt mit einem Kalender und einem Adressbuch.
      es: Guarda calendarios, listas de tareas y libretas de direcciones para las apps de tus teléfonos y equipos, mediante CalDAV y CardDAV. Cada cuenta empieza con un calendario y una libreta.
      fr: Stocke agendas, listes de tâches et carnets d’adresses pour les applis de vos téléphones et ordinateurs, par CalDAV et CardDAV. Chaque compte commence avec un agenda et un carnet d’adresses.
    - en: After an update is undone or a backup is restored, devices may delete the appointments and contacts that were added since then.
      de: Nach einem rückgängig gemachten Update oder einer Wiederherstellung könnten Geräte die Termine und Kontakte löschen, die seitdem hinzugekommen sind.
      es: Al deshacer una actualización o restaurar una copia de seguridad, los dispositivos podrían borrar las citas y los contactos añadidos desde entonces.
      fr: Après l’annulation d’une mise à jour ou la restauration d’une sauvegarde, les appareils peuvent supprimer les rendez-vous et les contacts ajoutés depuis.
    - en: Personal accounts
      de: Persönliche Konten
      es: Cuentas personales
      fr: Comptes personnels
    - en: Write name:password for each person, with spaces between them and none inside. A new answer replaces the whole list.
      de: Schreibe für jede Person name:passwort, mit Leerzeichen dazwischen und keinen darin. Eine neue Antwort ersetzt die ganze Liste.
      es: Escribe nombre:contraseña para cada persona, con espacios entre ellas y ninguno dentro. Una respuesta nueva sustituye toda la lista.
      fr: Écrivez nom:motdepasse pour chaque personne, avec des espaces entre elles et aucun à l’intérieur. Une nouvelle réponse remplace toute la liste.
    - en: Add this account on every device, as a CalDAV and a CardDAV account. Apple's apps may need the https address.
      de: Füge dieses Konto auf jedem Gerät hinzu, als CalDAV- und als CardDAV-Konto. Die Apps von Apple brauchen eventuell die https-Adresse.
      es: Añade esta cuenta en cada dispositivo, como cuenta CalDAV y CardDAV. Las apps de Apple pueden necesitar la dirección https.
      fr: Ajoutez ce compte sur chaque appareil, comme compte CalDAV et CardDAV. Les apps d’Apple peuvent exiger l’adresse https.
