apiVersion: hearth.dev/v1
kind: Package
metadata: { name: plex }
spec:
  version: 1.43.3-2
  releaseNotes: >-
    New installations keep covers, previews and the cache apart from what is copied before updates. Existing ones stay
    where they are.
  title: Plex
  summary: Films and series on every television in the house
  description: |
    Plays your collection with the Plex app that most televisions already have. Needs a free account at plex.tv.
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
      - { folder: media, path: /media, access: Read, reason: "Your films, series and music" }
    devices:
      - { path: /dev/dri, need: Recommended, reason: Converts films with the graphics chip }
    hostNetwork: { need: Recommended, reason: Televisions find the server and count as being at home }
  questions:
    - name: PLEX_CLAIM
      title: Code from plex.tv/claim
      help: Connects the server with your Plex account. It lasts four minutes, which the download may exceed; you can leave it empty and sign in afterwards.
      type: Text
      default: ""
  firstSignIn:
    visitorBecomesAdmin: true
    note: >-
      Without a valid code, Plex has no owner yet. Open http://ADDRESS:32400/web at home, with this server's IP address,
      and sign in.
  data:
    - { path: ./config, class: State }
    - { path: ./artwork, class: Files }
    - { path: ./cache, class: Cache }
    - { path: ./transcode, class: Cache }
  translations:
    - en: Films and series on every television in the house
      de: Filme und Serien auf jedem Fernseher im Haus
      es: Películas y series en todos los televisores de la casa
      fr: Films et séries sur tous les téléviseurs de la maison
    - en: Plays your collection with the Plex app that most televisions already have. Needs a free account at plex.tv.
      de: Spielt deine Sammlung mit der Plex-App ab, die die meisten Fernseher schon haben. Braucht ein kostenloses Konto bei plex.tv.
      es: Reproduce tu colección con la app de Plex que ya tienen casi todos los televisores. Necesita una cuenta gratuita en plex.tv.
      fr: Lit votre collection avec l’appli Plex, déjà présente sur la plupart des téléviseurs. Demande un compte gratuit sur plex.tv.
    - en: Code from plex.tv/claim
      de: Code von plex.tv/claim
      es: Código de plex.tv/claim
      fr: Code de plex.tv/claim
    - en: Connects the server with your Plex account. It lasts four minutes, which the download may exceed; you can leave it empty and sign in afterwards.
      de: Verbindet den Server mit deinem Plex-Konto. Er gilt vier Minuten, und der Download kann länger dauern; du kannst das Feld leer lassen und dich danach anmelden.
      es: Conecta el servidor con tu cuenta de Plex. Dura cuatro minutos, y la descarga puede tardar más; puedes dejarlo vacío e iniciar sesión después.
      fr: Relie le serveur à votre compte Plex. Il est valable quatre minutes, et le téléchargement peut durer plus ; vous pouvez le laisser vide et vous connecter ensuite.
    - en: Without a valid code, Plex has no owner yet. Open http://ADDRESS:32400/web at home, with this server's IP address, and sign in.
      de: Ohne gültigen Code hat Plex noch keinen Besitzer. Öffne zu Hause http://ADRESSE:32400/web, mit der IP-Adresse dieses Servers, und melde dich an.
      es: Sin un código válido, Plex aún no tiene propietario. Abre en casa http://DIRECCIÓN:32400/web, con la dirección IP de este servidor, e inicia sesión.
      fr: Sans code valable, Plex n’a pas encore de propriétaire. À la maison, ouvrez http://ADRESSE:32400/web avec l’adresse IP de ce serveur, et connectez-vous.
    - en: Your films, series and music
      de: Deine Filme, Serien und Musik
      es: Tus películas, series y música
      fr: Vos films, vos séries et votre musique
    - en: Converts films with the graphics chip
      de: Wandelt Filme mit dem Grafikchip um
      es: Convierte películas con el chip gráfico
      fr: Convertit les films avec la puce graphique
    - en: Televisions find the server and count as being at home
      de: Fernseher finden den Server und gelten als zu Hause
      es: Los televisores encuentran el servidor y cuentan como locales
      fr: Les téléviseurs trouvent le serveur et comptent comme étant à la maison
