apiVersion: hearth.dev/v1
kind: Package
metadata: { name: syncthing }
spec:
  version: 2.1.3-2
  follow: "*.*.*"
  releaseNotes: >-
    You can give Syncthing access to the shared Media, Photos and Documents folders. Its own folders stay where they
    are.
  title: Syncthing
  summary: Sync folders across your computers and phones
  description: |
    Syncs changes directly between your devices, without the cloud. Because your server is always on, your other devices
    don't need to be online at the same time.
  icon: syncthing
  categories: [Files]
  links:
    homepage: https://syncthing.net
    source: https://github.com/syncthing/syncthing
    documentation: https://docs.syncthing.net
  mainService: syncthing
  mainPort: 8384
  memory: 512Mi
  permissions:
    ports:
      - { name: sync-tcp, containerPort: 22000, protocol: TCP, hostPort: 22000, reason: Your devices sync files with the server }
      - { name: sync-udp, containerPort: 22000, protocol: UDP, hostPort: 22000, need: Recommended, reason: Your devices can connect remotely }
    folders:
      - { folder: media, path: /media, access: Write, need: Optional, reason: Syncs videos and music in /media }
      - { folder: photos, path: /mnt/photos, access: Write, need: Optional, reason: Syncs photos in /mnt/photos }
      - { folder: documents, path: /mnt/documents, access: Write, need: Optional, reason: Syncs documents in /mnt/documents }
    hostNetwork: { need: Recommended, reason: Lets devices discover the server on your LAN and sync at full speed }
    lan: { need: Recommended, reason: Connects directly to your devices instead of through a relay }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: Install Syncthing on each computer and phone, and add this server as a remote device.
  data:
    - { path: ./files, class: Files }
    - { path: ./config, class: State }
  translations:
    - en: Sync folders across your computers and phones
      de: Dieselben Ordner auf all deinen Computern und Handys
      es: Las mismas carpetas en todos tus equipos y teléfonos
      fr: Les mêmes dossiers sur tous vos ordinateurs et téléphones
    - en: Syncs changes directly between your devices, without the cloud. Because your server is always on, your other devices don't need to be online at the same time.
      de: Kopiert Änderungen direkt zwischen deinen Geräten, ohne Cloud. Der Server ist immer an, sodass die anderen nie aufeinander warten.
      es: Copia los cambios directamente entre tus dispositivos, sin nube. El servidor siempre está encendido, así que los demás nunca tienen que esperarse.
      fr: Copie les modifications directement entre vos appareils, sans cloud. Le serveur est toujours allumé, si bien que les autres ne s’attendent jamais.
    - en: Install Syncthing on each computer and phone, and add this server as a remote device.
      de: Installiere Syncthing auf jedem Computer und Handy und füge dort diesen Server als externes Gerät hinzu.
      es: Instala Syncthing en cada equipo y teléfono, y añade allí este servidor como dispositivo remoto.
      fr: Installez Syncthing sur chaque ordinateur et téléphone, et ajoutez-y ce serveur comme appareil distant.
    - en: Your devices sync files with the server
      de: Deine Geräte kopieren Dateien zum und vom Server
      es: Tus dispositivos copian archivos al servidor y desde él
      fr: Vos appareils copient des fichiers vers et depuis le serveur
    - en: Your devices can connect remotely
      de: Deine Geräte können sich von außerhalb verbinden
      es: Tus dispositivos pueden conectarse desde fuera
      fr: Vos appareils peuvent se connecter de l’extérieur
    - en: Syncs videos and music in /media
      de: Kopiert Filme und Musik, in /media
      es: Copia películas y música, en /media
      fr: Copie les films et la musique, dans /media
    - en: Syncs photos in /mnt/photos
      de: Kopiert Fotos, in /mnt/photos
      es: Copia fotos, en /mnt/photos
      fr: Copie les photos, dans /mnt/photos
    - en: Syncs documents in /mnt/documents
      de: Kopiert Dokumente, in /mnt/documents
      es: Copia documentos, en /mnt/documents
      fr: Copie les documents, dans /mnt/documents
    - en: Lets devices discover the server on your LAN and sync at full speed
      de: Deine Geräte finden den Server zu Hause und kopieren mit vollem Tempo
      es: Tus dispositivos encuentran el servidor en casa y copian a toda velocidad
      fr: Vos appareils trouvent le serveur à la maison et copient à pleine vitesse
    - en: Connects directly to your devices instead of through a relay
      de: Verbindet sich direkt mit deinen Geräten statt über ein Relay
      es: Se conecta directamente a tus dispositivos, sin pasar por un relé
      fr: Se connecte directement à vos appareils, sans passer par un relais
