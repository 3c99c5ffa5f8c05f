apiVersion: hearth.dev/v1
kind: Package
metadata: { name: prowlarr }
spec:
  version: 2.5.2
  follow: "*.*.*.*-ls*"
  title: Prowlarr
  summary: One list of search sites for Sonarr and Radarr
  description: |
    Keeps the sites on which Sonarr and Radarr search for downloads, so that you enter each site only once.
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
      - { name: sonarr, need: Recommended, reason: Enters your search sites in Sonarr }
      - { name: radarr, need: Recommended, reason: Enters your search sites in Radarr }
      - { name: qbittorrent, need: Recommended, reason: Hands the results of your own searches to qBittorrent }
  firstSignIn:
    visitorBecomesAdmin: true
    note: >-
      Choose a user name and a password. Under Settings, Apps, enter addresses without a port, such as
      http://prowlarr.local and http://sonarr.local.
  data:
    - { path: ./config, class: State }
  translations:
    - en: One list of search sites for Sonarr and Radarr
      de: Eine Liste von Suchseiten für Sonarr und Radarr
      es: Una sola lista de sitios de búsqueda para Sonarr y Radarr
      fr: Une seule liste de sites de recherche pour Sonarr et Radarr
    - en: Keeps the sites on which Sonarr and Radarr search for downloads, so that you enter each site only once.
      de: Verwaltet die Seiten, auf denen Sonarr und Radarr nach Downloads suchen, damit du jede nur einmal einträgst.
      es: Guarda los sitios en los que Sonarr y Radarr buscan descargas, para que solo indiques cada sitio una vez.
      fr: Gère les sites sur lesquels Sonarr et Radarr cherchent des téléchargements, pour que vous ne saisissiez chaque site qu’une fois.
    - en: Choose a user name and a password. Under Settings, Apps, enter addresses without a port, such as http://prowlarr.local and http://sonarr.local.
      de: Wähle einen Benutzernamen und ein Passwort. Gib unter Einstellungen, Apps Adressen ohne Port ein, etwa http://prowlarr.local und http://sonarr.local.
      es: Elige un nombre de usuario y una contraseña. En Ajustes, Aplicaciones, escribe direcciones sin puerto, como http://prowlarr.local y http://sonarr.local.
      fr: Choisissez un nom d’utilisateur et un mot de passe. Dans Paramètres, Applications, saisissez des adresses sans port, comme http://prowlarr.local et http://sonarr.local.
    - en: Enters your search sites in Sonarr
      de: Trägt deine Suchseiten in Sonarr ein
      es: Añade tus sitios de búsqueda a Sonarr
      fr: Inscrit vos sites de recherche dans Sonarr
    - en: Enters your search sites in Radarr
      de: Trägt deine Suchseiten in Radarr ein
      es: Añade tus sitios de búsqueda a Radarr
      fr: Inscrit vos sites de recherche dans Radarr
    - en: Hands the results of your own searches to qBittorrent
      de: Übergibt die Ergebnisse deiner eigenen Suchen an qBittorrent
      es: Pasa a qBittorrent los resultados de tus propias búsquedas
      fr: Transmet à qBittorrent les résultats de vos propres recherches
