apiVersion: hearth.dev/v1
kind: Package
metadata: { name: immich }
spec:
  version: 3.1.0-4
  follow: "v*.*.*"
  releaseNotes: >-
    Face recognition and smart search can be turned off on a machine with little memory. The database gets a newer
    search extension, so Immich rebuilds its search index on the first start.
  title: Immich
  summary: Photo and video backup for your phones, on your own server
  description: |
    The mobile app uploads new photos automatically. Immich organizes them by people, places and objects, and family
    members can share albums. Uploads are stored in Immich's own data, not in the shared Photos folder.
  restoreNotes:
    - >-
      Photos added since then disappear from the timeline but stay on disk, so don't delete Immich's untracked files. To
      import them again, run this for each user, with that user's API key and ID: `hearth exec immich -- immich -u
      http://127.0.0.1:2283/api -k KEY upload -r /data/upload/USER_ID`. Immich skips duplicates.
    - >-
      If you use Immich's storage template, also import each user's directory in /data/library. After a rollback, photos
      that were moved by the template or permanently deleted since then won't open. Restore them from an earlier backup
      with `hearth backup restore app/immich photos --backup NAME`.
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
      - { path: /dev/dri, need: Recommended, reason: Hardware transcoding (GPU) }
    lan: { need: Optional, reason: Runs machine learning on another computer }
  questions:
    - name: MACHINE_LEARNING
      title: Face recognition and smart search
      help: With this turned off, 4 GB of memory is enough. The setting in Immich itself takes precedence.
      type: Boolean
      default: "true"
  secrets:
    - { name: DB_PASSWORD }
  firstSignIn:
    visitorBecomesAdmin: true
    note: Create the admin account in a browser. Phones can connect after you confirm the setup.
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
    - en: Photo and video backup for your phones, on your own server
      de: Foto- und Video-Backup für eure Handys, auf deinem eigenen Server
      es: Copia de seguridad de las fotos y vídeos de tus teléfonos, en tu propio servidor
      fr: Sauvegarde des photos et vidéos de vos téléphones, sur votre propre serveur
    - en: The mobile app uploads new photos automatically. Immich organizes them by people, places and objects, and family members can share albums. Uploads are stored in Immich's own data, not in the shared Photos folder.
      de: Die Handy-App lädt neue Fotos von selbst hoch. Immich ordnet sie nach Personen, Orten und Dingen, und die Familie kann Alben teilen. Hochgeladenes liegt in den eigenen Daten der App, nicht im freigegebenen Ordner Fotos.
      es: La app del teléfono sube las fotos nuevas por sí sola. Immich las ordena por personas, lugares y cosas, y la familia puede compartir álbumes. Guarda lo subido en sus propios datos, no en la carpeta compartida Fotos.
      fr: L’appli du téléphone envoie toute seule les nouvelles photos. Immich les classe par personnes, lieux et objets, et la famille peut partager des albums. Il garde les envois dans ses propres données, et non dans le dossier partagé Photos.
    - en: Face recognition and smart search
      de: Gesichtserkennung und intelligente Suche
      es: Reconocimiento facial y búsqueda inteligente
      fr: Reconnaissance faciale et recherche intelligente
    - en: With this turned off, 4 GB of memory is enough. The setting in Immich itself takes precedence.
      de: Ohne das genügen 4 GB Arbeitsspeicher. Eine Auswahl in den Einstellungen von Immich hat Vorrang.
      es: Sin esto bastan 4 GB de memoria. Lo que elijas en los ajustes de Immich tiene prioridad.
      fr: Sans cela, 4 Go de mémoire suffisent. Un choix fait dans les réglages d’Immich est prioritaire.
    - en: Create the admin account in a browser. Phones can connect after you confirm the setup.
      de: Lege das Konto des Administrators in einem Browser an. Handys können sich verbinden, sobald du die Einrichtung bestätigt hast.
      es: Crea la cuenta del administrador en un navegador. Los teléfonos podrán conectarse cuando confirmes la configuración.
      fr: Créez le compte de l’administrateur dans un navigateur. Les téléphones pourront se connecter quand vous aurez confirmé la configuration.
    - en: Shows photos that are already on this server
      de: Zeigt Fotos, die schon auf diesem Server liegen
      es: Muestra las fotos que ya están en este servidor
      fr: Affiche les photos déjà présentes sur ce serveur
    - en: Hardware transcoding (GPU)
      de: Hardware-Transkodierung (GPU)
      es: Transcodificación por hardware (GPU)
      fr: Transcodage matériel (GPU)
    - en: "Photos added since then disappear from the timeline but stay on disk, so don't delete Immich's untracked files. To import them again, run this for each user, with that user's API key and ID: `hearth exec immich -- immich -u http://127.0.0.1:2283/api -k KEY upload -r /data/upload/USER_ID`. Immich skips duplicates."
      de: "Seitdem hinzugefügte Fotos verschwinden aus der Zeitleiste, bleiben aber auf der Festplatte. Lösche daher keine nicht erfassten Dateien in Immich. Importiere sie für jeden Benutzer mit dessen API-Schlüssel und ID neu: `hearth exec immich -- immich -u http://127.0.0.1:2283/api -k KEY upload -r /data/upload/USER_ID`. Immich überspringt Duplikate."
      es: "Las fotos añadidas desde entonces desaparecen de la cronología, pero siguen en el disco: no elimines los archivos sin seguimiento de Immich. Para reimportarlas, ejecuta esto para cada usuario, con su clave de API y su ID: `hearth exec immich -- immich -u http://127.0.0.1:2283/api -k KEY upload -r /data/upload/USER_ID`. Immich omite los duplicados."
      fr: "Les photos ajoutées depuis quittent la chronologie mais restent sur le disque : ne supprimez pas les fichiers non suivis d’Immich. Pour les réimporter, lancez ceci pour chaque utilisateur, avec sa clé d’API et son ID : `hearth exec immich -- immich -u http://127.0.0.1:2283/api -k KEY upload -r /data/upload/USER_ID`. Immich ignore les doublons."
    - en: If you use Immich's storage template, also import each user's directory in /data/library. After a rollback, photos that were moved by the template or permanently deleted since then won't open. Restore them from an earlier backup with `hearth backup restore app/immich photos --backup NAME`.
      de: "Wenn du die Speichervorlage von Immich nutzt, importiere auch das Verzeichnis jedes Benutzers in /data/library. Nach einem Rollback lassen sich Fotos nicht öffnen, die seitdem von der Vorlage verschoben oder endgültig gelöscht wurden. Stelle sie aus einem früheren Backup wieder her: `hearth backup restore app/immich photos --backup NAME`."
      es: Si usas la plantilla de almacenamiento de Immich, importa también el directorio de cada usuario en /data/library. Tras una reversión, no se abren las fotos que la plantilla movió o que se eliminaron definitivamente desde entonces. Restáuralas desde una copia anterior con `hearth backup restore app/immich photos --backup NAME`.
      fr: Si vous utilisez le modèle de stockage d’Immich, importez aussi le répertoire de chaque utilisateur dans /data/library. Après un retour arrière, les photos déplacées par le modèle ou supprimées définitivement depuis ne s’ouvrent plus. Restaurez-les depuis une sauvegarde antérieure avec `hearth backup restore app/immich photos --backup NAME`.
    - en: Runs machine learning on another computer
      de: Führt maschinelles Lernen auf einem anderen Computer aus
      es: Ejecuta el aprendizaje automático en otro equipo
      fr: Exécute l’apprentissage automatique sur un autre ordinateur
