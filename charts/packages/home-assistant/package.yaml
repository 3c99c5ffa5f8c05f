apiVersion: hearth.dev/v1
kind: Package
metadata: { name: home-assistant }
spec:
  version: 2026.8.3-4
  follow: "*.*.*"
  # Its layers are compressed with zstd.
  minDockerVersion: "23"
  releaseNotes: >-
    Backups no longer restart Home Assistant.
    Files under "My media" now survive updates and are backed up. Home Assistant also gets up to 4 minutes to stop.
  title: Home Assistant
  summary: Home automation for lights, heating and sensors from any brand
  description: |
    Connects your smart home devices, shows them on one dashboard and runs automations, such as turning on the lights at
    sunset. Works without the manufacturers' cloud services.
  notes:
    - Z-Wave, Thread and Matter need additional servers, which aren't included. For MQTT, install Mosquitto.
  icon: home-assistant
  categories: [Home]
  links:
    homepage: https://www.home-assistant.io
    source: https://github.com/home-assistant/core
    documentation: https://www.home-assistant.io/docs
  mainService: home-assistant
  mainPort: 8123
  memory: 1Gi
  healthDeadlineSeconds: 600
  permissions:
    devices:
      - { path: /dev/serial/by-id/*, need: Recommended, reason: Connects to Zigbee devices through a USB stick }
    capabilities:
      - { name: NET_RAW, need: Optional, reason: Detects when a phone or other device joins the network }
    hostNetwork: { need: Recommended, reason: "Discovers lights, speakers and TVs automatically" }
    lan: { need: Recommended, reason: Controls the devices on your network }
  firstSignIn:
    visitorBecomesAdmin: true
    note: Create the owner account.
  backup: { mode: Freeze }
  data:
    - { path: ./config, class: State }
    - { path: ./media, class: Files }
  translations:
    - en: Home automation for lights, heating and sensors from any brand
      de: Hausautomation für Licht, Heizung und Sensoren aller Marken
      es: Domótica para luces, calefacción y sensores de cualquier marca
      fr: Domotique pour l’éclairage, le chauffage et les capteurs de toutes marques
    - en: Connects your smart home devices, shows them on one dashboard and runs automations, such as turning on the lights at sunset. Works without the manufacturers' cloud services.
      de: Verbindet die Geräte deines Zuhauses, zeigt sie auf einer Seite und schaltet sie nach deinen Regeln, etwa das Licht bei Sonnenuntergang. Funktioniert ohne die Cloud der Hersteller.
      es: Conecta los dispositivos de tu casa, los muestra en una página y los controla con las reglas que escribas, como encender las luces al atardecer. Funciona sin la nube de los fabricantes.
      fr: Relie les appareils de votre maison, les affiche sur une page et les commande selon vos règles, comme allumer les lumières au coucher du soleil. Fonctionne sans le cloud des fabricants.
    - en: Z-Wave, Thread and Matter need additional servers, which aren't included. For MQTT, install Mosquitto.
      de: Z-Wave, Thread und Matter brauchen weitere Server, die nicht enthalten sind. Installiere Mosquitto für MQTT.
      es: Z-Wave, Thread y Matter necesitan otros servidores, que no se incluyen. Para MQTT, instala Mosquitto.
      fr: Z-Wave, Thread et Matter demandent d’autres serveurs, non inclus. Pour MQTT, installez Mosquitto.
    - en: Create the owner account.
      de: Lege das Konto des Besitzers an.
      es: Crea la cuenta del propietario.
      fr: Créez le compte du propriétaire.
    - en: Connects to Zigbee devices through a USB stick
      de: Spricht über einen USB-Stick mit Zigbee-Geräten
      es: Se comunica con dispositivos Zigbee mediante un adaptador USB
      fr: Communique avec les appareils Zigbee par une clé USB
    - en: Detects when a phone or other device joins the network
      de: Bemerkt, wenn ein Handy oder Gerät ins Netzwerk kommt
      es: Detecta cuando un teléfono o dispositivo se une a la red
      fr: Remarque quand un téléphone ou un appareil rejoint le réseau
    - en: Discovers lights, speakers and TVs automatically
      de: Findet Lampen, Lautsprecher und Fernseher von selbst
      es: Encuentra por sí solo lámparas, altavoces y televisores
      fr: Trouve tout seul lampes, enceintes et téléviseurs
    - en: Controls the devices on your network
      de: Steuert die Geräte in deinem Netzwerk
      es: Controla los dispositivos de tu red
      fr: Commande les appareils de votre réseau
