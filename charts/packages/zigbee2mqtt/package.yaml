apiVersion: hearth.dev/v1
kind: Package
metadata: { name: zigbee2mqtt }
spec:
  version: 2.14.1-2
  follow: "*.*.*"
  releaseNotes: Backups no longer restart Zigbee2MQTT.
  title: Zigbee2MQTT
  summary: Use Zigbee lights and sensors without vendor hubs
  description: |
    Connects Zigbee devices from many brands through one USB stick, and makes them available to Home Assistant and
    Node-RED. Requires Mosquitto, so install that first.
  notes:
    - Only one app can use the USB stick, so don't also give Home Assistant access to it. Zigbee2MQTT runs only while the stick is plugged in.
    - Zigbee2MQTT has no user accounts. Anyone who can open it can control, add and remove devices, and read the Mosquitto password.
  icon: zigbee2mqtt
  categories: [Home]
  links:
    homepage: https://www.zigbee2mqtt.io
    source: https://github.com/Koenkk/zigbee2mqtt
    documentation: https://www.zigbee2mqtt.io/guide/getting-started/
  restoreNotes:
    - Devices that you paired since then disappear from Zigbee2MQTT, and it ignores their messages. Choose Permit join and pair them again.
  mainService: zigbee2mqtt
  mainPort: 8080
  access: Household
  memory: 512Mi
  healthDeadlineSeconds: 300
  permissions:
    devices:
      - { path: /dev/serial/by-id/*, reason: Connects to Zigbee devices through a USB stick }
    apps:
      - { name: mosquitto, reason: Exchanges readings and commands through Mosquitto }
    lan: { need: Optional, reason: Connects to a Zigbee adapter over Ethernet or Wi-Fi }
  questions:
    - name: MQTT_PASSWORD
      title: Mosquitto password
      help: Hearth showed this password when you installed Mosquitto. You can also enter it on Zigbee2MQTT's setup page.
      type: Password
      default: ""
    - name: SHOW_SETUP
      title: Show the setup page at every start
      help: Turn this on to switch to another stick or broker, then turn it off again.
      type: Boolean
      default: "false"
  firstSignIn:
    visitorBecomesAdmin: true
    note: On the setup page, select your adapter type under Serial and submit. Reload the page after a minute.
  backup: { mode: Freeze }
  data:
    - { path: ./data, class: State }
  translations:
    - en: Use Zigbee lights and sensors without vendor hubs
      de: Zigbee-Lampen und -Sensoren ohne die Hubs ihrer Hersteller
      es: Lámparas y sensores Zigbee sin los puentes de sus fabricantes
      fr: Lampes et capteurs Zigbee sans les passerelles de leurs fabricants
    - en: Connects Zigbee devices from many brands through one USB stick, and makes them available to Home Assistant and Node-RED. Requires Mosquitto, so install that first.
      de: Spricht über einen USB-Stick mit Zigbee-Geräten vieler Marken und stellt sie Home Assistant und Node-RED bereit. Braucht die App Mosquitto, installiere diese also zuerst.
      es: Se comunica con dispositivos Zigbee de muchas marcas mediante un adaptador USB, y los ofrece a Home Assistant y Node-RED. Necesita la app Mosquitto, así que instálala primero.
      fr: "Communique avec les appareils Zigbee de nombreuses marques par une seule clé USB, et les propose à Home Assistant et Node-RED. Il lui faut l’appli Mosquitto : installez-la d’abord."
    - en: Only one app can use the USB stick, so don't also give Home Assistant access to it. Zigbee2MQTT runs only while the stick is plugged in.
      de: Nur eine App kann den Stick nutzen, erlaube ihn also nicht auch für Home Assistant. Zigbee2MQTT läuft nur, solange der Stick eingesteckt ist.
      es: Solo una app puede usar el adaptador, así que no lo permitas también para Home Assistant. Zigbee2MQTT solo funciona mientras está conectado.
      fr: "Une seule appli peut utiliser la clé : ne l’autorisez donc pas aussi pour Home Assistant. Zigbee2MQTT ne fonctionne que lorsque la clé est branchée."
    - en: Zigbee2MQTT has no user accounts. Anyone who can open it can control, add and remove devices, and read the Mosquitto password.
      de: Die App hat keine Konten. Alle, die sie öffnen dürfen, können Geräte schalten, hinzufügen und entfernen und das Passwort von Mosquitto lesen.
      es: No tiene cuentas. Todos los que pueden abrirla pueden controlar, añadir y quitar dispositivos, y leer la contraseña de Mosquitto.
      fr: L’appli n’a pas de comptes. Toute personne autorisée à l’ouvrir peut commander, ajouter et retirer des appareils, et lire le mot de passe de Mosquitto.
    - en: Mosquitto password
      de: Passwort von Mosquitto
      es: Contraseña de Mosquitto
      fr: Mot de passe de Mosquitto
    - en: Hearth showed this password when you installed Mosquitto. You can also enter it on Zigbee2MQTT's setup page.
      de: Hearth hat es bei der Installation von Mosquitto angezeigt. Du kannst es auch auf der Einrichtungsseite von Zigbee2MQTT eingeben.
      es: Hearth la mostró al instalar Mosquitto. También puedes escribirla en la página de configuración de Zigbee2MQTT.
      fr: Hearth l’a affiché lors de l’installation de Mosquitto. Vous pouvez aussi le saisir sur la page de configuration de Zigbee2MQTT.
    - en: Show the setup page at every start
      de: Bei jedem Start auf der Einrichtungsseite warten
      es: Esperar en la página de configuración en cada inicio
      fr: Attendre sur la page de configuration à chaque démarrage
    - en: Turn this on to switch to another stick or broker, then turn it off again.
      de: Schalte das ein, um einen anderen Stick oder Broker einzutragen, und danach wieder aus.
      es: Actívalo para indicar otro adaptador u otro bróker, y desactívalo después.
      fr: Activez cette option pour indiquer une autre clé ou un autre broker, puis désactivez-la.
    - en: On the setup page, select your adapter type under Serial and submit. Reload the page after a minute.
      de: Wähle auf der Einrichtungsseite unter Serial den Typ deines Sticks und sende das Formular ab. Lade die Seite nach einer Minute neu.
      es: En la página de configuración, elige el tipo de tu adaptador en Serial y envía el formulario. Vuelve a cargar la página al cabo de un minuto.
      fr: Sur la page de configuration, choisissez le type de votre clé sous Serial, puis validez. Rechargez la page au bout d’une minute.
    - en: Connects to Zigbee devices through a USB stick
      de: Spricht über einen USB-Stick mit Zigbee-Geräten
      es: Se comunica con dispositivos Zigbee mediante un adaptador USB
      fr: Communique avec les appareils Zigbee par une clé USB
    - en: Exchanges readings and commands through Mosquitto
      de: Überträgt Messwerte und Befehle über Mosquitto
      es: Pasa lecturas y órdenes a través de Mosquitto
      fr: Transmet mesures et commandes par Mosquitto
    - en: Devices that you paired since then disappear from Zigbee2MQTT, and it ignores their messages. Choose Permit join and pair them again.
      de: Geräte, die du seitdem gekoppelt hast, verschwinden aus Zigbee2MQTT, und ihre Nachrichten werden ignoriert. Erlaube das Anlernen (Permit join) und kopple sie erneut.
      es: Los dispositivos que emparejaste desde entonces desaparecen de Zigbee2MQTT, que ignora sus mensajes. Permite la unión (Permit join) y vuelve a emparejarlos.
      fr: Les appareils appairés depuis disparaissent de Zigbee2MQTT, qui ignore leurs messages. Autorisez l’appairage (Permit join) et appairez-les de nouveau.
    - en: Connects to a Zigbee adapter over Ethernet or Wi-Fi
      de: Verbindet sich über Ethernet oder WLAN mit einem Zigbee-Adapter
      es: Se conecta a un adaptador Zigbee por Ethernet o wifi
      fr: Se connecte à un adaptateur Zigbee par Ethernet ou Wi-Fi
