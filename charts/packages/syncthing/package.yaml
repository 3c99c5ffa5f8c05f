apiVersion: hearth.dev/v1
kind: Package
metadata: { name: syncthing }
spec:
  version: 2.1.3-2
  follow: "*.*.*"
  releaseNotes: >-
    Syncthing can be allowed to use the shared folders for media, photos and documents. Its own folders stay where
    they are.
  title: Syncthing
  summary: The same folders on all your computers and phones
  description: |
    Copies changes directly between your devices, without a cloud. The server is the one that is always on, so the
    others never wait for each other.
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
      - { name: sync-tcp, containerPort: 22000, protocol: TCP, hostPort: 22000, reason: Your devices copy files to and from the server }
      - { name: sync-udp, containerPort: 22000, protocol: UDP, hostPort: 22000, need: Recommended, reason: Your devices can connect from outside }
    folders:
      - { folder: media, path: /media, access: Write, need: Optional, reason: "Copies films and music, in /media" }
      - { folder: photos, path: /mnt/photos, access: Write, need: Optional, reason: "Copies photos, in /mnt/photos" }
      - { folder: documents, path: /mnt/documents, access: Write, need: Optional, reason: "Copies documents, in /mnt/documents" }
    hostNetwork: { need: Recommended, reason: Your devices find the server at home and copy at full speed }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: Install Syncthing on each computer and phone, and add this server there as a remote device.
  data:
    - { path: ./files, class: Files }
    - { path: ./config, class: State }
