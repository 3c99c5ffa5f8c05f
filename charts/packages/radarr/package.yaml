apiVersion: hearth.dev/v1
kind: Package
metadata: { name: radarr }
spec:
  version: 6.3.0
  follow: "*.*.*.*-ls*"
  title: Radarr
  summary: Manages your movie collection automatically
  description: |
    Watches for the movies on your list, sends them to a download client, then renames and organizes the files.
  restoreNotes:
    - Movies imported since then stay on disk, but Radarr lists them as missing and may download them again. Rescan your movies before you search for missing ones.
  icon: radarr
  categories: [Media]
  links:
    homepage: https://radarr.video
    source: https://github.com/Radarr/Radarr
    documentation: https://wiki.servarr.com/radarr
  mainService: radarr
  mainPort: 7878
  memory: 512Mi
  healthDeadlineSeconds: 300
  permissions:
    folders:
      - { folder: media, path: /media, access: Write, reason: Moves finished downloads to your movie library }
    apps:
      - { name: qbittorrent, need: Recommended, reason: Sends downloads to qBittorrent }
      - { name: prowlarr, need: Recommended, reason: Searches through Prowlarr }
    lan: { need: Optional, reason: Connects to a download client or media server on another device }
  firstSignIn:
    visitorBecomesAdmin: true
    note: Choose a username and password. Use /media/movies for your movies. qBittorrent is at its .local hostname, on port 80.
  data:
    - { path: ./config, class: State }
  translations:
    - en: Manages your movie collection automatically
      de: Verwaltet deine Filmsammlung automatisch
      es: Gestiona tu colección de películas automáticamente
      fr: Gère automatiquement votre collection de films
    - en: Watches for the movies on your list, sends them to a download client, then renames and organizes the files.
      de: Hält nach den Filmen auf deiner Liste Ausschau, übergibt sie einer Download-App und legt sie unter dem richtigen Namen ab.
      es: Está pendiente de las películas de tu lista, las pasa a una app de descargas y las archiva con el nombre correcto.
      fr: Guette les films de votre liste, les confie à une appli de téléchargement et les range sous le bon nom.
    - en: Choose a username and password. Use /media/movies for your movies. qBittorrent is at its .local hostname, on port 80.
      de: Wähle einen Benutzernamen und ein Passwort. Filme gehören nach /media/movies; qBittorrent antwortet unter seinem .local-Namen auf Port 80.
      es: Elige un nombre de usuario y una contraseña. Las películas van en /media/movies; qBittorrent responde en su nombre .local, en el puerto 80.
      fr: Choisissez un nom d’utilisateur et un mot de passe. Les films vont dans /media/movies ; qBittorrent répond à son nom en .local, sur le port 80.
    - en: Moves finished downloads to your movie library
      de: Verschiebt fertige Downloads zu deinen Filmen
      es: Mueve las descargas terminadas a tus películas
      fr: Déplace les téléchargements terminés vers vos films
    - en: Sends downloads to qBittorrent
      de: Übergibt Downloads an qBittorrent
      es: Pasa las descargas a qBittorrent
      fr: Confie les téléchargements à qBittorrent
    - en: Searches through Prowlarr
      de: Sucht über Prowlarr
      es: Busca a través de Prowlarr
      fr: Cherche avec Prowlarr
    - en: Movies imported since then stay on disk, but Radarr lists them as missing and may download them again. Rescan your movies before you search for missing ones.
      de: Seitdem importierte Filme bleiben auf der Festplatte, aber Radarr führt sie als fehlend und lädt sie womöglich erneut herunter. Scanne deine Filme, bevor du nach fehlenden suchst.
      es: Las películas importadas desde entonces siguen en el disco, pero Radarr las marca como faltantes y puede volver a descargarlas. Vuelve a escanear tus películas antes de buscar las que faltan.
      fr: Les films importés depuis restent sur le disque, mais Radarr les considère comme manquants et peut les retélécharger. Réanalysez vos films avant de rechercher ceux qui manquent.
    - en: Connects to a download client or media server on another device
      de: Verbindet sich mit einem Download-Client oder Medienserver auf einem anderen Gerät
      es: Se conecta a un cliente de descargas o servidor multimedia en otro dispositivo
      fr: Se connecte à un client de téléchargement ou un serveur multimédia sur un autre appareil
