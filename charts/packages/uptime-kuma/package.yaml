apiVersion: hearth.dev/v1
kind: Package
metadata: { name: uptime-kuma }
spec:
  version: 2.5.3-2
  follow: "*.*.*"
  releaseNotes: >-
    Uptime Kuma now gets one minute to shut down, so that it can close its database.
  title: Uptime Kuma
  summary: Uptime monitoring for websites and devices
  description: |
    Checks websites, servers and devices every minute, and sends a notification to your phone when one is down.
  icon: uptime-kuma
  categories: [Tools]
  links:
    homepage: https://uptimekuma.org
    source: https://github.com/louislam/uptime-kuma
    documentation: https://github.com/louislam/uptime-kuma/wiki
  mainService: uptime-kuma
  mainPort: 3001
  memory: 512Mi
  healthDeadlineSeconds: 300
  permissions:
    capabilities:
      - { name: NET_RAW, need: Recommended, reason: Monitors devices with ping }
    apps:
      - { name: "*", need: Optional, reason: Monitors whether this app responds }
    lan: { need: Recommended, reason: "Monitors your router, NAS and other devices" }
  firstSignIn:
    visitorBecomesAdmin: true
    note: Create the admin account.
  data:
    - { path: ./data, class: State }
  translations:
    - en: Uptime monitoring for websites and devices
      de: Uptime-Monitoring für Websites und Geräte
      es: Monitorización de disponibilidad de sitios web y dispositivos
      fr: Surveillance de la disponibilité des sites web et des appareils
    - en: Checks websites, servers and devices every minute, and sends a notification to your phone when one is down.
      de: Prüft jede Minute Websites, Server und Geräte und schickt eine Nachricht auf dein Handy, wenn etwas davon ausfällt.
      es: Comprueba sitios web, servidores y dispositivos cada minuto, y envía un mensaje a tu teléfono cuando alguno falla.
      fr: Vérifie chaque minute sites web, serveurs et appareils, et envoie un message sur votre téléphone quand l’un d’eux est en panne.
    - en: Create the admin account.
      de: Lege das Konto des Administrators an.
      es: Crea la cuenta del administrador.
      fr: Créez le compte de l’administrateur.
    - en: Monitors devices with ping
      de: Prüft Geräte mit Ping
      es: Comprueba dispositivos con ping
      fr: Vérifie les appareils avec ping
    - en: Monitors whether this app responds
      de: Prüft, ob diese App antwortet
      es: Comprueba si esta app responde
      fr: Vérifie si cette appli répond
    - en: Monitors your router, NAS and other devices
      de: Überwacht deinen Router, dein NAS und andere Geräte
      es: Supervisa tu router, tu NAS y otros dispositivos
      fr: Surveille votre routeur, votre NAS et d’autres appareils
