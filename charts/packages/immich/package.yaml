apiVersion: hearth.dev/v1
kind: Package
metadata: { name: immich }
spec:
  version: 3.1.0-4
  follow: "v*.*.*"
  releaseNotes: >-
    The search for faces and things can be turned off for a machine with little memory. The database gets
    a newer search extension, so Immich builds its search index again at the first start.
  title: Immich
  summary: All photos and videos of your phones, on your own server
  description: |
    The phone app uploads new photos by itself. Immich sorts them by people, places and things, and family members
    can share albums. It keeps the uploads in its own data, and not in the shared folder Photos.
  notes:
    - >-
      After an update is undone, photos that were added since then stay on the disk but leave the timeline. Upload
      them again.
  icon: immich
  categories: [Photos]
  links:
    homepage: https://immich.app
    source: https://github.com/immich-app/immich
    documentation: https://docs.immich.app
  mainService: immich-server
  mainPort: 2283
  memory: 6Gi
  healthDeadlineSeconds: 600
  migrationDeadlineSeconds: 7200
  permissions:
    folders:
      - { folder: photos, path: /mnt/photos, access: Read, need: Optional, reason: Shows photos that are already on this server }
    devices:
      - { path: /dev/dri, need: Recommended, reason: Converts videos faster with the graphics chip }
  questions:
    - name: MACHINE_LEARNING
      title: Find faces and things in photos
      help: Without it, 4 GB of memory are enough. A choice in the settings of Immich takes precedence.
      type: Boolean
      default: "true"
  secrets:
    - { name: DB_PASSWORD }
  firstSignIn:
    visitorBecomesAdmin: true
    note: Create the administrator's account in a browser. Phones can connect after you have confirmed the setup.
  data:
    - { path: ./photos, class: Files }
    - { path: ./database, class: State }
    - { path: ./queue, class: Cache }
    - { path: ./models, class: Cache }
  # Immich does not start if a marker that it has written is missing.
  neededFiles:
    - ./photos/backups/.immich
    - ./photos/encoded-video/.immich
    - ./photos/library/.immich
    - ./photos/profile/.immich
    - ./photos/thumbs/.immich
    - ./photos/upload/.immich
  translations:
    - en: All photos and videos of your phones, on your own server
      de: Alle Fotos und Videos eurer Handys, auf deinem eigenen Server
      es: Todas las fotos y vídeos de tus teléfonos, en tu propio servidor
      fr: Toutes les photos et vidéos de vos téléphones, sur votre propre serveur
    - en: The phone app uploads new photos by itself. Immich sorts them by people, places and things, and family members can share albums. It keeps the uploads in its own data, and not in the shared folder Photos.
      de: Die Handy-App lädt neue Fotos von selbst hoch. Immich ordnet sie nach Personen, Orten und Dingen, und die Familie kann Alben teilen. Hochgeladenes liegt in den eigenen Daten der App, nicht im freigegebenen Ordner Fotos.
      es: La app del teléfono sube las fotos nuevas por sí sola. Immich las ordena por personas, lugares y cosas, y la familia puede compartir álbumes. Guarda lo subido en sus propios datos, no en la carpeta compartida Fotos.
      fr: L’appli du téléphone envoie toute seule les nouvelles photos. Immich les classe par personnes, lieux et objets, et la famille peut partager des albums. Il garde les envois dans ses propres données, et non dans le dossier partagé Photos.
    - en: After an update is undone, photos that were added since then stay on the disk but leave the timeline. Upload them again.
      de: Nach einem rückgängig gemachten Update bleiben seitdem hinzugefügte Fotos auf der Festplatte, verschwinden aber aus der Zeitleiste. Lade sie erneut hoch.
      es: Al deshacer una actualización, las fotos añadidas desde entonces siguen en el disco, pero desaparecen de la cronología. Vuelve a subirlas.
      fr: Après l’annulation d’une mise à jour, les photos ajoutées depuis restent sur le disque mais quittent la chronologie. Envoyez-les de nouveau.
    - en: Find faces and things in photos
      de: Gesichter und Dinge in Fotos finden
      es: Buscar caras y objetos en las fotos
      fr: Trouver les visages et les objets dans les photos
    - en: Without it, 4 GB of memory are enough. A choice in the settings of Immich takes precedence.
      de: Ohne das genügen 4 GB Arbeitsspeicher. Eine Auswahl in den Einstellungen von Immich hat Vorrang.
      es: Sin esto bastan 4 GB de memoria. Lo que elijas en los ajustes de Immich tiene prioridad.
      fr: Sans cela, 4 Go de mémoire suffisent. Un choix fait dans les réglages d’Immich est prioritaire.
    - en: Create the administrator's account in a browser. Phones can connect after you have confirmed the setup.
      de: Lege das Konto des Administrators in einem Browser an. Handys können sich verbinden, sobald du die Einrichtung bestätigt hast.
      es: Crea la cuenta del administrador en un navegador. Los teléfonos podrán conectarse cuando confirmes la configuración.
      fr: Créez le compte de l’administrateur dans un navigateur. Les téléphones pourront se connecter quand vous aurez confirmé la configuration.
    - en: Shows photos that are already on this server
      de: Zeigt Fotos, die schon auf diesem Server liegen
      es: Muestra las fotos que ya están en este servidor
      fr: Affiche les photos déjà présentes sur ce serveur
    - en: Converts videos faster with the graphics chip
      de: Wandelt Videos mit dem Grafikchip schneller um
      es: Convierte vídeos más rápido con el chip gráfico
      fr: Convertit les vidéos plus vite avec la puce graphique
