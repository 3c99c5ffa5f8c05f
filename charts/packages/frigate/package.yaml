apiVersion: hearth.dev/v1
kind: Package
metadata: { name: frigate }
spec:
  version: 0.17.2-4
  follow: "*.*.*"
  releaseNotes: >-
    Frigate now gets the full two minutes that its image allows for shutting down, instead of 30 seconds.
  title: Frigate
  summary: Camera recording (NVR) with person and car detection
  description: |
    Monitors your security cameras locally, without the cloud, and records when something happens. Add cameras in the
    app's settings.
  notes:
    - >-
      Recordings are stored on the app data disk, and Frigate deletes old ones only when that disk is almost full. Set
      the retention period in Frigate's settings.
  restoreNotes:
    - >-
      Recordings made since then disappear from Frigate but still use disk space, and recordings deleted since then are
      listed but don't play. Copy any newer recordings that you need. Then enable sync_recordings under record in
      Frigate's configuration and restart it once. This deletes the unlisted recordings and the broken entries, unless
      more than half are affected.
  icon: frigate
  categories: [Home]
  links:
    homepage: https://frigate.video
    source: https://github.com/blakeblackshear/frigate
    documentation: https://docs.frigate.video
  mainService: frigate
  mainPort: 8971
  memory: 4Gi
  healthDeadlineSeconds: 600
  permissions:
    ports:
      - { name: rtsp, containerPort: 8554, protocol: TCP, hostPort: 8554, need: Optional, reason: Other programs can view the camera streams without a password }
    devices:
      - { path: /dev/dri, need: Recommended, reason: Hardware video decoding (GPU) }
      - { path: /dev/video11, need: Optional, reason: Hardware video decoding on a Raspberry Pi 4 }
      - { path: /dev/apex_0, need: Optional, reason: Faster object detection with a Google Coral card }
      - { path: /dev/bus/usb, need: Optional, reason: Faster object detection with a Google Coral USB stick }
    lan: { reason: Receives video from your network cameras }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: >-
      Add your cameras in Frigate's settings. If this password doesn't work, use the one in the log from Frigate's first
      start.
  data:
    - { path: ./recordings, class: Files }
    - { path: ./config, class: State }
  translations:
    - en: Camera recording (NVR) with person and car detection
      de: Kameraaufzeichnung (NVR) mit Personen- und Fahrzeugerkennung
      es: Grabación de cámaras (NVR) con detección de personas y coches
      fr: Enregistrement des caméras (NVR) avec détection des personnes et des voitures
    - en: Monitors your security cameras locally, without the cloud, and records when something happens. Add cameras in the app's settings.
      de: Überwacht die Kameras deines Hauses ohne Cloud und behält die Momente, in denen etwas passiert. Füge Kameras in den Einstellungen der App hinzu.
      es: Vigila las cámaras de tu casa sin nube y guarda los momentos en que pasa algo. Añade cámaras en los ajustes de la app.
      fr: Surveille les caméras de votre maison sans cloud et garde les moments où il se passe quelque chose. Ajoutez des caméras dans les réglages de l’appli.
    - en: Recordings are stored on the app data disk, and Frigate deletes old ones only when that disk is almost full. Set the retention period in Frigate's settings.
      de: Die Aufnahmen liegen auf der Festplatte deiner Apps, und Frigate löscht alte erst, wenn sie fast voll ist. Wähle in seinen Einstellungen, wie viele Tage es sie behält.
      es: Las grabaciones se guardan en el disco de tus apps, y Frigate solo borra las antiguas cuando está casi lleno. Elige en sus ajustes cuántos días las conserva.
      fr: Les enregistrements sont gardés sur le disque de vos applis, et Frigate ne supprime les anciens que lorsqu’il est presque plein. Choisissez dans ses réglages combien de jours il les garde.
    - en: Add your cameras in Frigate's settings. If this password doesn't work, use the one in the log from Frigate's first start.
      de: Füge deine Kameras in den Einstellungen von Frigate hinzu. Lehnt es dieses Passwort ab, nimm das aus dem Protokoll seines ersten Starts.
      es: Añade tus cámaras en los ajustes de Frigate. Si rechaza esta contraseña, usa la del registro de su primer inicio.
      fr: Ajoutez vos caméras dans les réglages de Frigate. S’il refuse ce mot de passe, utilisez celui du journal de son premier démarrage.
    - en: Other programs can view the camera streams without a password
      de: Andere Programme können die Kameras zeigen, ohne Passwort
      es: Otros programas pueden mostrar las cámaras, sin contraseña
      fr: D’autres programmes peuvent afficher les caméras, sans mot de passe
    - en: Hardware video decoding (GPU)
      de: Hardware-Videodekodierung (GPU)
      es: Decodificación de vídeo por hardware (GPU)
      fr: Décodage vidéo matériel (GPU)
    - en: Hardware video decoding on a Raspberry Pi 4
      de: Hardware-Videodekodierung auf einem Raspberry Pi 4
      es: Decodificación de vídeo por hardware en una Raspberry Pi 4
      fr: Décodage vidéo matériel sur un Raspberry Pi 4
    - en: Faster object detection with a Google Coral card
      de: Schnellere Objekterkennung mit einer Google-Coral-Karte
      es: Detección de objetos más rápida con una tarjeta Google Coral
      fr: Détection d’objets plus rapide avec une carte Google Coral
    - en: Faster object detection with a Google Coral USB stick
      de: Schnellere Objekterkennung mit einem Google-Coral-USB-Stick
      es: Detección de objetos más rápida con un Google Coral USB
      fr: Détection d’objets plus rapide avec une clé USB Google Coral
    - en: Recordings made since then disappear from Frigate but still use disk space, and recordings deleted since then are listed but don't play. Copy any newer recordings that you need. Then enable sync_recordings under record in Frigate's configuration and restart it once. This deletes the unlisted recordings and the broken entries, unless more than half are affected.
      de: Seitdem entstandene Aufnahmen verschwinden aus Frigate, belegen aber weiter Speicherplatz. Seitdem gelöschte werden angezeigt, lassen sich aber nicht abspielen. Kopiere neuere Aufnahmen, die du brauchst. Aktiviere dann in der Konfiguration von Frigate sync_recordings unter record und starte es einmal neu. Das löscht die nicht gelisteten Aufnahmen und die defekten Einträge, sofern nicht mehr als die Hälfte betroffen ist.
      es: Las grabaciones hechas desde entonces desaparecen de Frigate, pero siguen ocupando espacio, y las eliminadas aparecen, pero no se reproducen. Copia las grabaciones recientes que necesites. Después activa sync_recordings en la sección record de la configuración de Frigate y reinícialo una vez. Esto elimina las grabaciones no listadas y las entradas rotas, salvo que afecte a más de la mitad.
      fr: Les enregistrements faits depuis disparaissent de Frigate mais occupent toujours de l’espace, et ceux supprimés depuis sont listés mais illisibles. Copiez les enregistrements récents dont vous avez besoin. Activez ensuite sync_recordings sous record dans la configuration de Frigate et redémarrez-le une fois. Cela supprime les enregistrements non listés et les entrées invalides, sauf si plus de la moitié sont concernés.
    - en: Receives video from your network cameras
      de: Empfängt Video von deinen Netzwerkkameras
      es: Recibe vídeo de tus cámaras de red
      fr: Reçoit la vidéo de vos caméras réseau
