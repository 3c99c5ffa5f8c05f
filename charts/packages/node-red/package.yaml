apiVersion: hearth.dev/v1
kind: Package
metadata: { name: node-red }
spec:
  version: 5.0.7-3
  follow: "*.*.*"
  releaseNotes: >-
    Backups no longer restart Node-RED.
    Node-RED now gets one minute to shut down, so that slow nodes can close and save their data.
  title: Node-RED
  summary: Build home automations as visual flows
  description: |
    Connects sensors, lights and web services in a visual flow editor. It works with Mosquitto out of the box, and with
    Home Assistant once you add its nodes from the palette.
  notes:
    - The password protects only the editor. Pages and endpoints that your flows serve are open to anyone who can open the app.
  icon: node-red
  categories: [Home, Tools]
  links:
    homepage: https://nodered.org
    source: https://github.com/node-red/node-red
    documentation: https://nodered.org/docs/
  mainService: node-red
  mainPort: 1880
  memory: 512Mi
  healthDeadlineSeconds: 300
  permissions:
    apps:
      - { name: mosquitto, need: Recommended, reason: Flows exchange messages with your devices }
      - { name: home-assistant, need: Recommended, reason: Flows read and control Home Assistant devices }
      - { name: ntfy, need: Recommended, reason: Flows send notifications to your phone }
      - { name: "*", need: Optional, reason: Flows can connect to this app }
    lan: { need: Recommended, reason: Flows read and control devices on your network }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
  backup: { mode: Freeze }
  data:
    - { path: ./data, class: State }
  translations:
    - en: Build home automations as visual flows
      de: Regeln für dein Zuhause, die du als Abläufe zeichnest
      es: Reglas para tu casa que dibujas como flujos
      fr: Des règles pour votre maison, dessinées sous forme de flux
    - en: Connects sensors, lights and web services in a visual flow editor. It works with Mosquitto out of the box, and with Home Assistant once you add its nodes from the palette.
      de: Verbindet Sensoren, Lampen und Webdienste mit Drähten auf einem Zeichenbrett. Mit Mosquitto funktioniert es sofort, mit Home Assistant, sobald du dessen Nodes aus der Palette hinzufügst.
      es: Conecta sensores, lámparas y servicios web con cables en un tablero de dibujo. Funciona con Mosquitto desde el principio, y con Home Assistant cuando añades sus nodos desde la paleta.
      fr: Relie capteurs, lampes et services web par des fils sur une planche à dessin. Fonctionne d’emblée avec Mosquitto, et avec Home Assistant dès que vous ajoutez ses nœuds depuis la palette.
    - en: The password protects only the editor. Pages and endpoints that your flows serve are open to anyone who can open the app.
      de: Das Passwort schützt den Editor. Seiten und Adressen, die deine Abläufe anbieten, stehen allen offen, die die App öffnen dürfen.
      es: La contraseña protege el editor. Las páginas y direcciones que sirven tus flujos están abiertas a todos los que pueden abrir la app.
      fr: Le mot de passe protège l’éditeur. Les pages et adresses que servent vos flux sont ouvertes à toute personne autorisée à ouvrir l’appli.
    - en: Flows exchange messages with your devices
      de: Abläufe tauschen Nachrichten mit deinen Geräten aus
      es: Los flujos intercambian mensajes con tus dispositivos
      fr: Les flux échangent des messages avec vos appareils
    - en: Flows read and control Home Assistant devices
      de: Abläufe lesen und schalten die Geräte von Home Assistant
      es: Los flujos leen y controlan los dispositivos de Home Assistant
      fr: Les flux lisent et commandent les appareils de Home Assistant
    - en: Flows send notifications to your phone
      de: Abläufe schicken Benachrichtigungen auf dein Handy
      es: Los flujos envían notificaciones a tu teléfono
      fr: Les flux envoient des notifications sur votre téléphone
    - en: Flows can connect to this app
      de: Abläufe rufen diese App auf
      es: Los flujos llaman a esta app
      fr: Les flux appellent cette appli
    - en: Flows read and control devices on your network
      de: Flows lesen und steuern Geräte in deinem Netzwerk
      es: Los flujos leen y controlan dispositivos de tu red
      fr: Les flux lisent et commandent les appareils de votre réseau
