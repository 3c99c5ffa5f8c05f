apiVersion: hearth.dev/v1
kind: Package
metadata: { name: nextcloud }
spec:
  version: 34.0.3-6
  follow: "*.*.*"
  upgradeFrom: "33"
  releaseNotes: >-
    The background jobs container now stops cleanly instead of being killed after a timeout, which shortens the downtime
    during backups and updates. A running job gets 45 seconds to finish.
  title: Nextcloud
  summary: Files, calendars and contacts for the whole family
  description: |
    Syncs files between computers and phones, and shares folders, calendars and address books. You can add many more
    apps inside Nextcloud, such as notes and recipes.
  notes:
    - >-
      While single sign-on (SSO) is enabled, Nextcloud users can make it send requests to addresses on your LAN, which
      it normally blocks.
  restoreNotes:
    - >-
      Changes to calendars, contacts and shares since then are lost, and files that were moved since then lose their
      shares and comments. Export newer calendars and contacts first, and import them afterward.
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
    mail: { reason: "Sends invitations, share notifications and password reset emails" }
    lan: { need: Optional, reason: "Uses a NAS as external storage, or an LDAP server" }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
    - { name: DB_PASSWORD }
    - { name: HEARTH_OIDC_CLIENT_SECRET, bytes: 32 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: Users can choose "Login with Hearth". Create any other accounts under Accounts.
  data:
    - { path: ./files, class: Files }
    - { path: ./html, class: State }
    - { path: ./database, class: State }
    - { path: ./locks, class: Cache }
  neededFiles: [./files/.ncdata]
  # The database is the index of the files, and goes back without them. Hearth itself renews the data fingerprint.
  hooks:
    - { on: afterRestore, service: nextcloud, user: www-data, command: [php, /var/www/html/occ, "files:scan", --all] }
    - { on: afterRollback, service: nextcloud, user: www-data, command: [php, /var/www/html/occ, "files:scan", --all] }
  translations:
    - en: Files, calendars and contacts for the whole family
      de: Dateien, Kalender und Kontakte für die ganze Familie
      es: Archivos, calendarios y contactos para toda la familia
      fr: Fichiers, agendas et contacts pour toute la famille
    - en: Syncs files between computers and phones, and shares folders, calendars and address books. You can add many more apps inside Nextcloud, such as notes and recipes.
      de: Gleicht Dateien zwischen Computern und Handys ab und teilt Ordner, Kalender und Adressbücher. Viele weitere Apps, etwa für Notizen und Rezepte, lassen sich in Nextcloud hinzufügen.
      es: Sincroniza archivos entre equipos y teléfonos, y comparte carpetas, calendarios y libretas de direcciones. Dentro de Nextcloud se pueden añadir muchas más apps, como notas y recetas.
      fr: Synchronise les fichiers entre ordinateurs et téléphones, et partage dossiers, agendas et carnets d’adresses. Beaucoup d’autres applis, comme des notes ou des recettes, peuvent être ajoutées dans Nextcloud.
    - en: While single sign-on (SSO) is enabled, Nextcloud users can make it send requests to addresses on your LAN, which it normally blocks.
      de: Solange Single Sign-on (SSO) aktiviert ist, können Nextcloud-Benutzer Anfragen an Adressen in deinem LAN auslösen, die Nextcloud sonst blockiert.
      es: Mientras el inicio de sesión único (SSO) esté activado, los usuarios de Nextcloud pueden hacer que envíe solicitudes a direcciones de tu LAN, que normalmente bloquea.
      fr: Tant que l’authentification unique (SSO) est activée, les utilisateurs de Nextcloud peuvent lui faire envoyer des requêtes vers des adresses de votre réseau local, ce qu’il bloque normalement.
    - en: Users can choose "Login with Hearth". Create any other accounts under Accounts.
      de: Zum Anmelden wählt man die Schaltfläche mit „Hearth“. Konten für andere legst du unter Konten an.
      es: Para entrar se elige el botón con «Hearth». Crea cuentas para otras personas en Cuentas.
      fr: Pour se connecter, on choisit le bouton avec « Hearth ». Créez des comptes pour les autres dans Comptes.
    - en: Sends invitations, share notifications and password reset emails
      de: Verschickt Einladungen, Hinweise auf geteilte Dateien und Links zum Zurücksetzen eines Passworts
      es: Envía invitaciones, avisos de archivos compartidos y enlaces para restablecer una contraseña
      fr: Envoie des invitations, des avis de partage et des liens pour réinitialiser un mot de passe
    - en: Changes to calendars, contacts and shares since then are lost, and files that were moved since then lose their shares and comments. Export newer calendars and contacts first, and import them afterward.
      de: Seitdem geänderte Kalender, Kontakte und Freigaben werden zurückgesetzt, und seitdem verschobene Dateien verlieren ihre Freigaben und Kommentare. Exportiere neuere Kalender und Kontakte vorher und importiere sie danach.
      es: Se pierden los cambios hechos desde entonces en calendarios, contactos y recursos compartidos, y los archivos movidos dejan de estar compartidos y pierden sus comentarios. Exporta antes los calendarios y contactos recientes, e impórtalos después.
      fr: Les modifications apportées depuis aux agendas, contacts et partages sont perdues, et les fichiers déplacés depuis perdent leurs partages et commentaires. Exportez d’abord les agendas et contacts récents, puis réimportez-les.
    - en: Uses a NAS as external storage, or an LDAP server
      de: Nutzt ein NAS als externen Speicher oder einen LDAP-Server
      es: Usa un NAS como almacenamiento externo, o un servidor LDAP
      fr: Utilise un NAS comme stockage externe, ou un serveur LDAP
