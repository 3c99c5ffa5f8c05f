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
