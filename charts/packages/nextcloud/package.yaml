apiVersion: hearth.dev/v1
kind: Package
metadata: { name: nextcloud }
spec:
  version: 34.0.3-5
  follow: "*.*.*"
  upgradeFrom: "33"
  releaseNotes: >-
    People can sign in with their Hearth account, once you turn that on at the app's page. They get the Nextcloud account
    of the same name. While the sign-in is on, Nextcloud may call addresses in your home, unless its settings forbid that.
    Nextcloud can send mail through your mail server, once you allow that in its configuration.
  title: Nextcloud
  summary: Files, calendars and contacts for the whole family
  description: |
    Keeps files in step between computers and phones, and shares folders, calendars and address books. Many further
    apps, such as notes and recipes, can be added inside Nextcloud.
  notes:
    - >-
      Pause the sync apps of your devices before you undo an update: they may delete their copies of files that were
      added since then.
    - >-
      While the sign-in with Hearth is on, people with an account in Nextcloud can make it call addresses in your home,
      which it otherwise refuses.
  icon: nextcloud
  categories: [Files]
  links:
    homepage: https://nextcloud.com
    source: https://github.com/nextcloud/server
    documentation: https://docs.nextcloud.com
  mainService: nextcloud
  mainPort: 80
  memory: 1Gi
  healthDeadlineSeconds: 900
  migrationDeadlineSeconds: 7200
  oidc:
    redirects: [/apps/user_oidc/code, /index.php/apps/user_oidc/code]
  permissions:
    mail: { reason: "Sends invitations, notices of shared files, and links to reset a password" }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
    - { name: DB_PASSWORD }
    - { name: HEARTH_OIDC_CLIENT_SECRET, bytes: 32 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: People choose "Login with Hearth". Create accounts for others under Accounts.
  data:
    - { path: ./files, class: Files }
    - { path: ./html, class: State }
    - { path: ./database, class: State }
    - { path: ./locks, class: Cache }
  neededFiles: [./files/.ncdata]
  # The database is the index of the files, and goes back without them.
  hooks:
    - { on: afterRestore, service: nextcloud, user: www-data, command: [php, /var/www/html/occ, "files:scan", --all] }
    - { on: afterRollback, service: nextcloud, user: www-data, command: [php, /var/www/html/occ, "files:scan", --all] }
  translations:
    - en: Files, calendars and contacts for the whole family
      de: Dateien, Kalender und Kontakte für die ganze Familie
      es: Archivos, calendarios y contactos para toda la familia
      fr: Fichiers, agendas et contacts pour toute la famille
    - en: Keeps files in step between computers and phones, and shares folders, calendars and address books. Many further apps, such as notes and recipes, can be added inside Nextcloud.
      de: Gleicht Dateien zwischen Computern und Handys ab und teilt Ordner, Kalender und Adressbücher. Viele weitere Apps, etwa für Notizen und Rezepte, lassen sich in Nextcloud hinzufügen.
      es: Sincroniza archivos entre equipos y teléfonos, y comparte carpetas, calendarios y libretas de direcciones. Dentro de Nextcloud se pueden añadir muchas más apps, como notas y recetas.
      fr: Synchronise les fichiers entre ordinateurs et téléphones, et partage dossiers, agendas et carnets d’adresses. Beaucoup d’autres applis, comme des notes ou des recettes, peuvent être ajoutées dans Nextcloud.
    - en: "Pause the sync apps of your devices before you undo an update: they may delete their copies of files that were added since then."
      de: "Pausiere die Sync-Apps deiner Geräte, bevor du ein Update rückgängig machst: Sie könnten ihre Kopien von Dateien löschen, die seitdem hinzugekommen sind."
      es: "Pausa las apps de sincronización de tus dispositivos antes de deshacer una actualización: podrían borrar sus copias de los archivos añadidos desde entonces."
      fr: "Mettez en pause les applis de synchronisation de vos appareils avant d’annuler une mise à jour : elles pourraient supprimer leurs copies des fichiers ajoutés depuis."
    - en: While the sign-in with Hearth is on, people with an account in Nextcloud can make it call addresses in your home, which it otherwise refuses.
      de: Solange die Anmeldung mit Hearth eingeschaltet ist, können Personen mit einem Konto in Nextcloud es Adressen in deinem Zuhause aufrufen lassen, was es sonst ablehnt.
      es: Mientras el inicio de sesión con Hearth esté activado, quien tenga una cuenta en Nextcloud puede hacer que llame a direcciones de tu casa, algo que de otro modo rechaza.
      fr: Tant que la connexion avec Hearth est activée, les personnes qui ont un compte Nextcloud peuvent lui faire appeler des adresses de votre maison, ce qu’il refuse sinon.
    - en: People choose "Login with Hearth". Create accounts for others under Accounts.
      de: Zum Anmelden wählt man die Schaltfläche mit „Hearth“. Konten für andere legst du unter Konten an.
      es: Para entrar se elige el botón con «Hearth». Crea cuentas para otras personas en Cuentas.
      fr: Pour se connecter, on choisit le bouton avec « Hearth ». Créez des comptes pour les autres dans Comptes.
    - en: Sends invitations, notices of shared files, and links to reset a password
      de: Verschickt Einladungen, Hinweise auf geteilte Dateien und Links zum Zurücksetzen eines Passworts
      es: Envía invitaciones, avisos de archivos compartidos y enlaces para restablecer una contraseña
      fr: Envoie des invitations, des avis de partage et des liens pour réinitialiser un mot de passe
