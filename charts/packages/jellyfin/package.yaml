apiVersion: hearth.dev/v1
kind: Package
metadata: { name: jellyfin }
spec:
  version: 10.11.11-3
  follow: "*.*.*"
  releaseNotes: >-
    Jellyfin sees the address of each visitor, and whether they use https, which the sign-in with Hearth needs. Its rules
    for remote access therefore apply to visitors from outside your home. Known proxies that you have entered stay.
  title: Jellyfin
  summary: Films, series and music from your own disk
  description: |
    Plays your collection on televisions, phones and in the browser, remembers where each person stopped, and finds
    covers and descriptions by itself.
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
      - { name: discovery, containerPort: 7359, protocol: UDP, hostPort: 7359, need: Recommended, reason: Some player apps find the server by themselves }
    folders:
      - { folder: media, path: /media, access: Read, reason: "Your films, series and music" }
    devices:
      - { path: /dev/dri, need: Recommended, reason: Converts films with the graphics chip }
  firstSignIn:
    visitorBecomesAdmin: true
    note: >-
      Create the administrator's account; your films are in /media/movies. On a television, enter the app's address
      by number, with the port that Hearth shows for it.
  data:
    - { path: ./config, class: State }
    - { path: ./artwork, class: Files }
    - { path: ./cache, class: Cache }
  translations:
    - en: Films, series and music from your own disk
      de: Filme, Serien und Musik von deiner eigenen Festplatte
      es: Películas, series y música desde tu propio disco
      fr: Films, séries et musique depuis votre propre disque
    - en: Plays your collection on televisions, phones and in the browser, remembers where each person stopped, and finds covers and descriptions by itself.
      de: Spielt deine Sammlung auf Fernsehern, Handys und im Browser ab, merkt sich, wo jede Person aufgehört hat, und findet Cover und Beschreibungen von selbst.
      es: Reproduce tu colección en televisores, teléfonos y el navegador, recuerda dónde lo dejó cada persona y encuentra por sí solo carátulas y descripciones.
      fr: Lit votre collection sur les téléviseurs, les téléphones et dans le navigateur, retient où chacun s’est arrêté et trouve tout seul jaquettes et descriptions.
    - en: Create the administrator's account; your films are in /media/movies. On a television, enter the app's address by number, with the port that Hearth shows for it.
      de: Lege das Konto des Administrators an; deine Filme liegen in /media/movies. Gib am Fernseher die Adresse der App als Zahlen ein, mit dem Port, den Hearth dafür zeigt.
      es: Crea la cuenta del administrador; tus películas están en /media/movies. En un televisor, escribe la dirección numérica de la app, con el puerto que Hearth muestra para ella.
      fr: Créez le compte de l’administrateur ; vos films sont dans /media/movies. Sur un téléviseur, saisissez l’adresse numérique de l’appli, avec le port qu’indique Hearth.
    - en: Some player apps find the server by themselves
      de: Manche Player-Apps finden den Server von selbst
      es: Algunos reproductores encuentran el servidor por sí solos
      fr: Certains lecteurs trouvent le serveur tout seuls
    - en: Your films, series and music
      de: Deine Filme, Serien und Musik
      es: Tus películas, series y música
      fr: Vos films, vos séries et votre musique
    - en: Converts films with the graphics chip
      de: Wandelt Filme mit dem Grafikchip um
      es: Convierte películas con el chip gráfico
      fr: Convertit les films avec la puce graphique
