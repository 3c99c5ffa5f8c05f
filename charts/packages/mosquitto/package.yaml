apiVersion: hearth.dev/v1
kind: Package
metadata: { name: mosquitto }
spec:
  version: 2.1.2-2
  follow: "*.*.*-alpine"
  releaseNotes: Backups no longer restart Mosquitto.
  title: Mosquitto
  summary: MQTT broker for your smart home devices
  description: |
    An MQTT broker. Sensors, smart plugs and apps such as Zigbee2MQTT, Home Assistant and Node-RED connect to it to
    exchange readings and commands. It has no web UI.
  notes:
    - All devices share one account, and their connections are not encrypted.
  icon: eclipse-mosquitto
  categories: [Home]
  links:
    homepage: https://mosquitto.org
    source: https://github.com/eclipse-mosquitto/mosquitto
    documentation: https://mosquitto.org/documentation/
  mainService: mosquitto
  memory: 64Mi
  permissions:
    ports:
      - { name: mqtt, containerPort: 1883, protocol: TCP, hostPort: 1883, reason: Devices and other apps connect to this port }
  secrets:
    - { name: MQTT_PASSWORD, bytes: 12 }
  firstSignIn:
    user: home
    password: MQTT_PASSWORD
    note: Enter these credentials in your devices and apps, along with this server's address and port 1883.
  backup: { mode: Freeze }
  data:
    - { path: ./data, class: State }
  translations:
    - en: MQTT broker for your smart home devices
      de: MQTT-Broker für deine Smart-Home-Geräte
      es: Bróker MQTT para tus dispositivos domóticos
      fr: Broker MQTT pour vos appareils domotiques
    - en: An MQTT broker. Sensors, smart plugs and apps such as Zigbee2MQTT, Home Assistant and Node-RED connect to it to exchange readings and commands. It has no web UI.
      de: Ein MQTT-Broker. Sensoren, Steckdosen und Apps wie Zigbee2MQTT, Home Assistant und Node-RED verbinden sich mit ihm, um Messwerte und Befehle auszutauschen. Er hat keine eigenen Seiten.
      es: Un bróker MQTT. Sensores, enchufes y apps como Zigbee2MQTT, Home Assistant y Node-RED se conectan a él para intercambiar lecturas y órdenes. No tiene páginas propias.
      fr: Un broker MQTT. Les capteurs, les prises et des applis comme Zigbee2MQTT, Home Assistant et Node-RED s’y connectent pour échanger mesures et commandes. Il n’a pas de pages à lui.
    - en: All devices share one account, and their connections are not encrypted.
      de: Alle Geräte teilen sich ein Konto, und ihre Verbindungen sind nicht verschlüsselt.
      es: Todos los dispositivos comparten una cuenta, y sus conexiones no están cifradas.
      fr: Tous les appareils partagent un seul compte, et leurs connexions ne sont pas chiffrées.
    - en: Enter these credentials in your devices and apps, along with this server's address and port 1883.
      de: Trage dieses Konto in deinen Geräten und Apps ein, mit der Adresse dieses Servers und dem Port 1883.
      es: Introduce esta cuenta en tus dispositivos y apps, con la dirección de este servidor y el puerto 1883.
      fr: Saisissez ce compte dans vos appareils et vos applis, avec l’adresse de ce serveur et le port 1883.
    - en: Devices and other apps connect to this port
      de: Geräte und andere Apps verbinden sich mit diesem Port
      es: Los dispositivos y otras apps se conectan a este puerto
      fr: Les appareils et les autres applis se connectent à ce port
