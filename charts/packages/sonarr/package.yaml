apiVersion: hearth.dev/v1
kind: Package
metadata: { name: sonarr }
spec:
  version: 4.0.19-2
  follow: "*.*.*.*-ls*"
  releaseNotes: >-
    Sonarr can search through Prowlarr, if you allow it to connect to that app.
  title: Sonarr
  summary: Manages your TV show collection automatically
  description: |
    Watches for new episodes of your shows, sends them to a download client, then renames and organizes the files.
  restoreNotes:
    - Episodes imported since then stay on disk, but Sonarr lists them as missing and may download them again. Rescan your series before you search for missing episodes.
  icon: sonarr
  categories: [Media]
  links:
    homepage: https://sonarr.tv
    source: https://github.com/Sonarr/Sonarr
    documentation: https://wiki.servarr.com/sonarr
  mainService: sonarr
  mainPort: 8989
  memory: 512Mi
  healthDeadlineSeconds: 300
  permissions:
    folders:
      - { folder: media, path: /media, access: Write, reason: Moves finished downloads to your TV library }
    apps:
      - { name: qbittorrent, need: Recommended, reason: Sends downloads to qBittorrent }
      - { name: prowlarr, need: Recommended, reason: Searches through Prowlarr }
    lan: { need: Optional, reason: Connects to a download client or media server on another device }
  firstSignIn:
    visitorBecomesAdmin: true
    note: >-
      Choose a username and password, and require authentication for all addresses. Use /media/series for TV shows.
      qBittorrent is at its .local name, on port 80.
  data:
    - { path: ./config, class: State }
  translations:
    - en: Manages your TV show collection automatically
      de: Verwaltet deine Seriensammlung automatisch
      es: Gestiona tu colección de series automáticamente
      fr: Gère automatiquement votre collection de séries
    - en: Watches for new episodes of your shows, sends them to a download client, then renames and organizes the files.
      de: Hält nach neuen Folgen deiner Serien Ausschau, übergibt sie einer Download-App und legt sie unter dem richtigen Namen ab.
      es: Está pendiente de los nuevos episodios de tus series, los pasa a una app de descargas y los archiva con el nombre correcto.
      fr: Guette les nouveaux épisodes de vos séries, les confie à une appli de téléchargement et les range sous le bon nom.
    - en: Choose a username and password, and require authentication for all addresses. Use /media/series for TV shows. qBittorrent is at its .local name, on port 80.
      de: Wähle einen Benutzernamen und ein Passwort und verlange sie von allen Adressen. Serien gehören nach /media/series; qBittorrent antwortet unter seinem .local-Namen auf Port 80.
      es: Elige un nombre de usuario y una contraseña, y exígelos a todas las direcciones. Las series van en /media/series; qBittorrent responde en su nombre .local, en el puerto 80.
      fr: Choisissez un nom d’utilisateur et un mot de passe, et exigez-les de toutes les adresses. Les séries vont dans /media/series ; qBittorrent répond à son nom en .local, sur le port 80.
    - en: Moves finished downloads to your TV library
      de: Verschiebt fertige Downloads zu deinen Serien
      es: Mueve las descargas terminadas a tus series
      fr: Déplace les téléchargements terminés vers vos séries
    - en: Sends downloads to qBittorrent
      de: Übergibt Downloads an qBittorrent
      es: Pasa las descargas a qBittorrent
      fr: Confie les téléchargements à qBittorrent
    - en: Searches through Prowlarr
      de: Sucht über Prowlarr
      es: Busca a través de Prowlarr
      fr: Cherche avec Prowlarr
    - en: Episodes imported since then stay on disk, but Sonarr lists them as missing and may download them again. Rescan your series before you search for missing episodes.
      de: Seitdem importierte Folgen bleiben auf der Festplatte, aber Sonarr führt sie als fehlend und lädt sie womöglich erneut herunter. Scanne deine Serien, bevor du nach fehlenden Folgen suchst.
      es: Los episodios importados desde entonces siguen en el disco, pero Sonarr los marca como faltantes y puede volver a descargarlos. Vuelve a escanear tus series antes de buscar los episodios que faltan.
      fr: Les épisodes importés depuis restent sur le disque, mais Sonarr les considère comme manquants et peut les retélécharger. Réanalysez vos séries avant de rechercher les épisodes manquants.
    - en: Connects to a download client or media server on another device
      de: Verbindet sich mit einem Download-Client oder Medienserver auf einem anderen Gerät
      es: Se conecta a un cliente de descargas o servidor multimedia en otro dispositivo
      fr: Se connecte à un client de téléchargement ou un serveur multimédia sur un autre appareil
