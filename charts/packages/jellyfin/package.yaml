apiVersion: hearth.dev/v1
kind: Package
metadata: { name: jellyfin }
spec:
  version: "12.4"
  follow: "*.*"
  alsoFollow: ["*.*.*"]
  upgradeFrom: "10.10.7"
  releaseNotes: >-
    Jellyfin 12 converts its database, which can take a long time. Remove the plugins that you installed before you
    update, and add them again afterward. Jellyfin also sees each client's IP address now, so its remote access rules
    apply to clients outside your LAN. It now gets two minutes to shut down.
  title: Jellyfin
  summary: Media server for your movies, TV shows and music
  description: |
    Streams your collection to TVs, phones and browsers, remembers where each user left off, and fetches artwork and
    descriptions automatically.
  restoreNotes:
    - The library database is reverted, but your media and the stored artwork aren't. Scan your libraries to find newer files. If artwork is missing or wrong, choose Refresh metadata and replace the existing images.
  icon: jellyfin
  categories: [Media]
  links:
    homepage: https://jellyfin.org
    source: https://github.com/jellyfin/jellyfin
    documentation: https://jellyfin.org/docs
  mainService: jellyfin
  mainPort: 8096
  memory: 1Gi
  healthDeadlineSeconds: 300
  migrationDeadlineSeconds: 14400
  permissions:
    ports:
      - { name: discovery, containerPort: 7359, protocol: UDP, hostPort: 7359, need: Recommended, reason: Lets some client apps discover the server automatically }
    folders:
      - { folder: media, path: /media, access: Read, reason: "Your movies, TV shows and music" }
    devices:
      - { path: /dev/dri, need: Recommended, reason: Hardware transcoding (GPU) }
    lan: { need: Optional, reason: Streams live TV from a network tuner }
  firstSignIn:
    visitorBecomesAdmin: true
    note: >-
      Create the admin account. Your movies are in /media/movies. On a TV, enter the IP address and port that Hearth
      shows for this app.
  data:
    - { path: ./config, class: State }
    - { path: ./artwork, class: Files }
    - { path: ./cache, class: Cache }
  translations:
    - en: Media server for your movies, TV shows and music
      de: Medienserver für deine Filme, Serien und Musik
      es: Servidor multimedia para tus películas, series y música
      fr: Serveur multimédia pour vos films, séries et musiques
    - en: Streams your collection to TVs, phones and browsers, remembers where each user left off, and fetches artwork and descriptions automatically.
      de: Spielt deine Sammlung auf Fernsehern, Handys und im Browser ab, merkt sich, wo jede Person aufgehört hat, und findet Cover und Beschreibungen von selbst.
      es: Reproduce tu colección en televisores, teléfonos y el navegador, recuerda dónde lo dejó cada persona y encuentra por sí solo carátulas y descripciones.
      fr: Lit votre collection sur les téléviseurs, les téléphones et dans le navigateur, retient où chacun s’est arrêté et trouve tout seul jaquettes et descriptions.
    - en: Create the admin account. Your movies are in /media/movies. On a TV, enter the IP address and port that Hearth shows for this app.
      de: Lege das Admin-Konto an. Deine Filme liegen in /media/movies. Gib am Fernseher die IP-Adresse und den Port ein, die Hearth für diese App anzeigt.
      es: Crea la cuenta de administrador. Tus películas están en /media/movies. En un televisor, introduce la dirección IP y el puerto que Hearth muestra para esta app.
      fr: Créez le compte administrateur. Vos films sont dans /media/movies. Sur un téléviseur, saisissez l’adresse IP et le port que Hearth affiche pour cette appli.
    - en: Lets some client apps discover the server automatically
      de: Manche Player-Apps finden den Server von selbst
      es: Algunos reproductores encuentran el servidor por sí solos
      fr: Certains lecteurs trouvent le serveur tout seuls
    - en: Your movies, TV shows and music
      de: Deine Filme, Serien und Musik
      es: Tus películas, series y música
      fr: Vos films, vos séries et votre musique
    - en: Hardware transcoding (GPU)
      de: Hardware-Transkodierung (GPU)
      es: Transcodificación por hardware (GPU)
      fr: Transcodage matériel (GPU)
    - en: The library database is reverted, but your media and the stored artwork aren't. Scan your libraries to find newer files. If artwork is missing or wrong, choose Refresh metadata and replace the existing images.
      de: Die Bibliothek wird zurückgesetzt, deine Medien und die gespeicherten Bilder aber nicht. Scanne deine Bibliotheken, um neuere Dateien zu finden. Wenn Bilder fehlen oder falsch sind, aktualisiere die Metadaten und ersetze die vorhandenen Bilder.
      es: La biblioteca vuelve a un estado anterior, pero tus archivos y las imágenes guardadas no. Escanea las bibliotecas para encontrar los archivos más recientes. Si faltan imágenes o son incorrectas, actualiza los metadatos y reemplaza las imágenes existentes.
      fr: La médiathèque revient à un état antérieur, mais pas vos fichiers ni les images enregistrées. Analysez vos médiathèques pour retrouver les fichiers récents. Si des images manquent ou sont incorrectes, actualisez les métadonnées et remplacez les images existantes.
    - en: Streams live TV from a network tuner
      de: Streamt Live-TV von einem Netzwerk-Tuner
      es: Recibe TV en directo de un sintonizador de red
      fr: Diffuse la TV en direct depuis un tuner réseau
