apiVersion: hearth.dev/v1
kind: Package
metadata: { name: paperless-ngx }
spec:
  version: 3.0.5-4
  follow: "*.*.*"
  upgradeFrom: "2.20.15"
  releaseNotes: >-
    People can sign in with their Hearth account, once you turn that on at the app's page. Those who have an account in
    Paperless connect it under My Profile first. Existing accounts and their passwords stay as they are.
    Paperless can send mail through your mail server, once you allow that in its configuration.
  title: Paperless-ngx
  summary: Letters and receipts, scanned and found in seconds
  description: |
    Reads the text of scanned papers, sorts them by sender and kind, and finds every word in them again.
  notes:
    - >-
      People who sign in with Hearth get the permissions of the group Hearth. Create that group in Paperless before their
      first sign-in.
  icon: paperless-ngx
  categories: [Files]
  links:
    homepage: https://docs.paperless-ngx.com
    source: https://github.com/paperless-ngx/paperless-ngx
    documentation: https://docs.paperless-ngx.com
  mainService: paperless
  mainPort: 8000
  memory: 2Gi
  healthDeadlineSeconds: 600
  migrationDeadlineSeconds: 7200
  oidc:
    redirects: [/accounts/oidc/hearth/login/callback/]
  permissions:
    folders:
      - folder: paperless-inbox
        path: /usr/src/paperless/consume/shared
        access: Write
        need: Recommended
        reason: Takes what a scanner saves out of this folder and files it
    mail: { reason: "Sends documents, and links to reset a password" }
  questions:
    - name: OCR_LANGUAGE
      title: Language of most papers
      type: Choice
      default: eng
      choices:
        - { value: eng, title: English }
        - { value: deu, title: German }
        - { value: fra, title: French }
        - { value: ita, title: Italian }
        - { value: spa, title: Spanish }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
    - { name: SECRET_KEY, bytes: 32 }
    - { name: HEARTH_OIDC_CLIENT_SECRET, bytes: 32 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: For a scanner, create a shared folder called paperless-inbox, and allow it in the configuration of Paperless.
  data:
    - { path: ./documents, class: Files }
    - { path: ./inbox, class: Files }
    - { path: ./export, class: Files }
    - { path: ./data, class: State }
    - { path: ./queue, class: Cache }
  translations:
    - en: Letters and receipts, scanned and found in seconds
      de: Briefe und Belege, gescannt und in Sekunden gefunden
      es: Cartas y recibos, escaneados y encontrados en segundos
      fr: Courriers et reçus, numérisés et retrouvés en quelques secondes
    - en: Reads the text of scanned papers, sorts them by sender and kind, and finds every word in them again.
      de: Liest den Text gescannter Papiere, ordnet sie nach Absender und Art und findet jedes Wort darin wieder.
      es: Lee el texto de los papeles escaneados, los ordena por remitente y tipo, y vuelve a encontrar cualquier palabra en ellos.
      fr: Lit le texte des papiers numérisés, les classe par expéditeur et par type, et y retrouve chaque mot.
    - en: People who sign in with Hearth get the permissions of the group Hearth. Create that group in Paperless before their first sign-in.
      de: Wer sich mit Hearth anmeldet, erhält die Rechte der Gruppe Hearth. Lege diese Gruppe vor der ersten Anmeldung in Paperless an.
      es: Quienes inician sesión con Hearth reciben los permisos del grupo Hearth. Crea ese grupo en Paperless antes de su primer inicio de sesión.
      fr: Les personnes qui se connectent avec Hearth reçoivent les droits du groupe Hearth. Créez ce groupe dans Paperless avant leur première connexion.
    - en: Language of most papers
      de: Sprache der meisten Papiere
      es: Idioma de la mayoría de los papeles
      fr: Langue de la plupart des papiers
    - en: English
      de: Englisch
      es: Inglés
      fr: Anglais
    - en: German
      de: Deutsch
      es: Alemán
      fr: Allemand
    - en: French
      de: Französisch
      es: Francés
      fr: Français
    - en: Italian
      de: Italienisch
      es: Italiano
      fr: Italien
    - en: Spanish
      de: Spanisch
      es: Español
      fr: Espagnol
    - en: For a scanner, create a shared folder called paperless-inbox, and allow it in the configuration of Paperless.
      de: Lege für einen Scanner einen freigegebenen Ordner namens paperless-inbox an und erlaube ihn in der Konfiguration von Paperless.
      es: Para un escáner, crea una carpeta compartida llamada paperless-inbox y permítela en la configuración de Paperless.
      fr: Pour un scanner, créez un dossier partagé nommé paperless-inbox et autorisez-le dans la configuration de Paperless.
    - en: Takes what a scanner saves out of this folder and files it
      de: Nimmt aus diesem Ordner, was ein Scanner speichert, und legt es ab
      es: Saca de esta carpeta lo que guarda un escáner y lo archiva
      fr: Retire de ce dossier ce qu’un scanner y enregistre et le classe
    - en: Sends documents, and links to reset a password
      de: Verschickt Dokumente und Links zum Zurücksetzen eines Passworts
      es: Envía documentos y enlaces para restablecer una contraseña
      fr: Envoie des documents et des liens pour réinitialiser un mot de passe
