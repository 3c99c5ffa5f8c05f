apiVersion: hearth.dev/v1
kind: Package
metadata: { name: plex }
spec:
  version: 1.43.3-3
  releaseNotes: >-
    Plex now gets up to 40 seconds to shut down, so that a stop or a backup doesn't interrupt its database.
  title: Plex
  summary: Stream movies and TV shows to every TV in the house
  description: |
    Streams your collection to the Plex app, which most TVs already have. Requires a free plex.tv account.
  icon: plex
  categories: [Media]
  links:
    homepage: https://www.plex.tv
    documentation: https://support.plex.tv
  mainService: plex
  mainPort: 32400
  memory: 1Gi
  healthDeadlineSeconds: 300
  permissions:
    folders:
      - { folder: media, path: /media, access: Read, reason: "Your movies, TV shows and music" }
    devices:
      - { path: /dev/dri, need: Recommended, reason: Hardware transcoding (GPU) }
    hostNetwork: { need: Recommended, reason: Lets TVs discover the server and connect as local clients }
    lan: { need: Optional, reason: Streams live TV from a network tuner }
  questions:
    - name: PLEX_CLAIM
      title: Claim code from plex.tv/claim
      help: Links the server to your Plex account. The code expires after four minutes, and the download may take longer. You can leave this empty and sign in afterward.
      type: Text
      default: ""
  firstSignIn:
    visitorBecomesAdmin: true
    note: >-
      Without a valid claim code, Plex has no owner yet. On your LAN, open http://ADDRESS:32400/web, using this server's
      IP address, and sign in.
  data:
    - { path: ./config, class: State }
    - { path: ./artwork, class: Files }
    - { path: ./cache, class: Cache }
    - { path: ./transcode, class: Cache }
  translations:
    - en: Stream movies and TV shows to every TV in the house
      de: Filme und Serien auf jedem Fernseher im Haus
      es: Películas y series en todos los televisores de la casa
      fr: Films et séries sur tous les téléviseurs de la maison
    - en: Streams your collection to the Plex app, which most TVs already have. Requires a free plex.tv account.
      de: Spielt deine Sammlung mit der Plex-App ab, die die meisten Fernseher schon haben. Braucht ein kostenloses Konto bei plex.tv.
      es: Reproduce tu colección con la app de Plex que ya tienen casi todos los televisores. Necesita una cuenta gratuita en plex.tv.
      fr: Lit votre collection avec l’appli Plex, déjà présente sur la plupart des téléviseurs. Demande un compte gratuit sur plex.tv.
    - en: Claim code from plex.tv/claim
      de: Code von plex.tv/claim
      es: Código de plex.tv/claim
      fr: Code de plex.tv/claim
    - en: Links the server to your Plex account. The code expires after four minutes, and the download may take longer. You can leave this empty and sign in afterward.
      de: Verbindet den Server mit deinem Plex-Konto. Er gilt vier Minuten, und der Download kann länger dauern; du kannst das Feld leer lassen und dich danach anmelden.
      es: Conecta el servidor con tu cuenta de Plex. Dura cuatro minutos, y la descarga puede tardar más; puedes dejarlo vacío e iniciar sesión después.
      fr: Relie le serveur à votre compte Plex. Il est valable quatre minutes, et le téléchargement peut durer plus ; vous pouvez le laisser vide et vous connecter ensuite.
    - en: Without a valid claim code, Plex has no owner yet. On your LAN, open http://ADDRESS:32400/web, using this server's IP address, and sign in.
      de: Ohne gültigen Code hat Plex noch keinen Besitzer. Öffne zu Hause http://ADRESSE:32400/web, mit der IP-Adresse dieses Servers, und melde dich an.
      es: Sin un código válido, Plex aún no tiene propietario. Abre en casa http://DIRECCIÓN:32400/web, con la dirección IP de este servidor, e inicia sesión.
      fr: Sans code valable, Plex n’a pas encore de propriétaire. À la maison, ouvrez http://ADRESSE:32400/web avec l’adresse IP de ce serveur, et connectez-vous.
    - en: Your movies, TV shows and music
      de: Deine Filme, Serien und Musik
      es: Tus películas, series y música
      fr: Vos films, vos séries et votre musique
    - en: Hardware transcoding (GPU)
      de: Hardware-Transkodierung (GPU)
      es: Transcodificación por hardware (GPU)
      fr: Transcodage matériel (GPU)
    - en: Lets TVs discover the server and connect as local clients
      de: Fernseher finden den Server und verbinden sich als lokale Clients
      es: Los televisores detectan el servidor y se conectan como clientes locales
      fr: Les téléviseurs détectent le serveur et se connectent comme clients locaux
    - en: Streams live TV from a network tuner
      de: Streamt Live-TV von einem Netzwerk-Tuner
      es: Recibe TV en directo de un sintonizador de red
      fr: Diffuse la TV en direct depuis un tuner réseau
