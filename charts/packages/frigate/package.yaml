apiVersion: hearth.dev/v1
kind: Package
metadata: { name: frigate }
spec:
  version: 0.17.2-3
  follow: "*.*.*"
  releaseNotes: >-
    An update after which Frigate rejects its settings is undone. The video decoder of a Raspberry Pi 4 and a Coral
    card can be allowed.
  title: Frigate
  summary: Records your cameras and notices people and cars
  description: |
    Watches the cameras of your house without a cloud, and keeps the moments when something happens. Add cameras in
    the app's settings.
  notes:
    - >-
      Recordings are kept on the disk of your apps, and Frigate deletes old ones only when that is almost full. Choose
      in its settings how many days it keeps them.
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
      - { name: rtsp, containerPort: 8554, protocol: TCP, hostPort: 8554, need: Optional, reason: "Other programs can show the cameras, without a password" }
    devices:
      - { path: /dev/dri, need: Recommended, reason: Reads the cameras' pictures with the graphics chip }
      - { path: /dev/video11, need: Optional, reason: Reads the cameras' pictures with the decoder of a Raspberry Pi 4 }
      - { path: /dev/apex_0, need: Optional, reason: Recognises people faster with a Google Coral card }
      - { path: /dev/bus/usb, need: Optional, reason: Recognises people faster with a Google Coral stick }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: >-
      Add your cameras in the settings of Frigate. If it refuses this password, use the one in the log of its first start.
  data:
    - { path: ./recordings, class: Files }
    - { path: ./config, class: State }
  translations:
    - en: Records your cameras and notices people and cars
      de: Zeichnet deine Kameras auf und erkennt Personen und Autos
      es: Graba tus cámaras y detecta personas y coches
      fr: Enregistre vos caméras et repère les personnes et les voitures
    - en: Watches the cameras of your house without a cloud, and keeps the moments when something happens. Add cameras in the app's settings.
      de: Überwacht die Kameras deines Hauses ohne Cloud und behält die Momente, in denen etwas passiert. Füge Kameras in den Einstellungen der App hinzu.
      es: Vigila las cámaras de tu casa sin nube y guarda los momentos en que pasa algo. Añade cámaras en los ajustes de la app.
      fr: Surveille les caméras de votre maison sans cloud et garde les moments où il se passe quelque chose. Ajoutez des caméras dans les réglages de l’appli.
    - en: Recordings are kept on the disk of your apps, and Frigate deletes old ones only when that is almost full. Choose in its settings how many days it keeps them.
      de: Die Aufnahmen liegen auf der Festplatte deiner Apps, und Frigate löscht alte erst, wenn sie fast voll ist. Wähle in seinen Einstellungen, wie viele Tage es sie behält.
      es: Las grabaciones se guardan en el disco de tus apps, y Frigate solo borra las antiguas cuando está casi lleno. Elige en sus ajustes cuántos días las conserva.
      fr: Les enregistrements sont gardés sur le disque de vos applis, et Frigate ne supprime les anciens que lorsqu’il est presque plein. Choisissez dans ses réglages combien de jours il les garde.
    - en: Add your cameras in the settings of Frigate. If it refuses this password, use the one in the log of its first start.
      de: Füge deine Kameras in den Einstellungen von Frigate hinzu. Lehnt es dieses Passwort ab, nimm das aus dem Protokoll seines ersten Starts.
      es: Añade tus cámaras en los ajustes de Frigate. Si rechaza esta contraseña, usa la del registro de su primer inicio.
      fr: Ajoutez vos caméras dans les réglages de Frigate. S’il refuse ce mot de passe, utilisez celui du journal de son premier démarrage.
    - en: Other programs can show the cameras, without a password
      de: Andere Programme können die Kameras zeigen, ohne Passwort
      es: Otros programas pueden mostrar las cámaras, sin contraseña
      fr: D’autres programmes peuvent afficher les caméras, sans mot de passe
    - en: Reads the cameras' pictures with the graphics chip
      de: Liest die Bilder der Kameras mit dem Grafikchip
      es: Lee las imágenes de las cámaras con el chip gráfico
      fr: Lit les images des caméras avec la puce graphique
    - en: Reads the cameras' pictures with the decoder of a Raspberry Pi 4
      de: Liest die Bilder der Kameras mit dem Decoder eines Raspberry Pi 4
      es: Lee las imágenes de las cámaras con el decodificador de una Raspberry Pi 4
      fr: Lit les images des caméras avec le décodeur d’un Raspberry Pi 4
    - en: Recognises people faster with a Google Coral card
      de: Erkennt Personen schneller mit einer Karte von Google Coral
      es: Reconoce personas más rápido con una tarjeta Google Coral
      fr: Reconnaît les personnes plus vite avec une carte Google Coral
    - en: Recognises people faster with a Google Coral stick
      de: Erkennt Personen schneller mit einem Stick von Google Coral
      es: Reconoce personas más rápido con un adaptador USB Google Coral
      fr: Reconnaît les personnes plus vite avec une clé Google Coral
