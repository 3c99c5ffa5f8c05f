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
