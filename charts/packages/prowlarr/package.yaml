apiVersion: hearth.dev/v1
kind: Package
metadata: { name: prowlarr }
spec:
  version: 2.5.2
  follow: "*.*.*.*-ls*"
  title: Prowlarr
  summary: Indexer manager for Sonarr and Radarr
  description: |
    Manages the indexers that Sonarr and Radarr search for downloads, so you only have to add each one once.
  icon: prowlarr
  categories: [Media]
  links:
    homepage: https://prowlarr.com
    source: https://github.com/Prowlarr/Prowlarr
    documentation: https://wiki.servarr.com/prowlarr
  mainService: prowlarr
  mainPort: 9696
  memory: 512Mi
  healthDeadlineSeconds: 300
  permissions:
    apps:
      - { name: sonarr, need: Recommended, reason: Syncs your indexers to Sonarr }
      - { name: radarr, need: Recommended, reason: Syncs your indexers to Radarr }
      - { name: qbittorrent, need: Recommended, reason: Sends manual search results to qBittorrent }
    lan: { need: Optional, reason: "Connects to Sonarr, Radarr or a download client on another device" }
  firstSignIn:
    visitorBecomesAdmin: true
    note: >-
      Choose a username and password. Under Settings > Apps, enter URLs without a port, such as http://prowlarr.local
      and http://sonarr.local.
  data:
    - { path: ./config, class: State }
  translations:
    - en: Indexer manager for Sonarr and Radarr
      de: Indexer-Verwaltung für Sonarr und Radarr
      es: Gestor de indexadores para Sonarr y Radarr
      fr: Gestionnaire d’indexeurs pour Sonarr et Radarr
    - en: Manages the indexers that Sonarr and Radarr search for downloads, so you only have to add each one once.
      de: Verwaltet die Indexer, in denen Sonarr und Radarr nach Downloads suchen, sodass du jeden nur einmal eintragen musst.
      es: Gestiona los indexadores en los que Sonarr y Radarr buscan descargas, para que solo tengas que añadir cada uno una vez.
      fr: Gère les indexeurs dans lesquels Sonarr et Radarr cherchent des téléchargements, pour n’ajouter chacun qu’une seule fois.
    - en: Choose a username and password. Under Settings > Apps, enter URLs without a port, such as http://prowlarr.local and http://sonarr.local.
      de: Wähle einen Benutzernamen und ein Passwort. Gib unter Einstellungen, Apps Adressen ohne Port ein, etwa http://prowlarr.local und http://sonarr.local.
      es: Elige un nombre de usuario y una contraseña. En Ajustes, Aplicaciones, escribe direcciones sin puerto, como http://prowlarr.local y http://sonarr.local.
      fr: Choisissez un nom d’utilisateur et un mot de passe. Dans Paramètres, Applications, saisissez des adresses sans port, comme http://prowlarr.local et http://sonarr.local.
    - en: Syncs your indexers to Sonarr
      de: Synchronisiert deine Indexer mit Sonarr
      es: Sincroniza tus indexadores con Sonarr
      fr: Synchronise vos indexeurs avec Sonarr
    - en: Syncs your indexers to Radarr
      de: Synchronisiert deine Indexer mit Radarr
      es: Sincroniza tus indexadores con Radarr
      fr: Synchronise vos indexeurs avec Radarr
    - en: Sends manual search results to qBittorrent
      de: Übergibt die Ergebnisse deiner eigenen Suchen an qBittorrent
      es: Pasa a qBittorrent los resultados de tus propias búsquedas
      fr: Transmet à qBittorrent les résultats de vos propres recherches
    - en: Connects to Sonarr, Radarr or a download client on another device
      de: Verbindet sich mit Sonarr, Radarr oder einem Download-Client auf einem anderen Gerät
      es: Se conecta a Sonarr, Radarr o un cliente de descargas en otro dispositivo
      fr: Se connecte à Sonarr, Radarr ou un client de téléchargement sur un autre appareil
