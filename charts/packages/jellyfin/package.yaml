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
