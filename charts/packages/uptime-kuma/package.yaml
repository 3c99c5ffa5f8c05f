apiVersion: hearth.dev/v1
kind: Package
metadata: { name: uptime-kuma }
spec:
  version: 2.5.3
  follow: "*.*.*"
  title: Uptime Kuma
  summary: Tells you when a website or device stops working
  description: |
    Checks websites, servers and devices every minute, and sends a message to your phone when one of them is down.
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
      - { name: NET_RAW, need: Recommended, reason: Checks devices with ping }
    apps:
      - { name: "*", need: Optional, reason: Checks whether this app answers }
  firstSignIn:
    visitorBecomesAdmin: true
    note: Create the administrator's account.
  data:
    - { path: ./data, class: State }
  translations:
    - en: Tells you when a website or device stops working
      de: Sagt dir, wenn eine Website oder ein Gerät ausfällt
      es: Te avisa cuando un sitio web o un dispositivo deja de funcionar
      fr: Vous prévient quand un site web ou un appareil tombe en panne
    - en: Checks websites, servers and devices every minute, and sends a message to your phone when one of them is down.
      de: Prüft jede Minute Websites, Server und Geräte und schickt eine Nachricht auf dein Handy, wenn etwas davon ausfällt.
      es: Comprueba sitios web, servidores y dispositivos cada minuto, y envía un mensaje a tu teléfono cuando alguno falla.
      fr: Vérifie chaque minute sites web, serveurs et appareils, et envoie un message sur votre téléphone quand l’un d’eux est en panne.
    - en: Create the administrator's account.
      de: Lege das Konto des Administrators an.
      es: Crea la cuenta del administrador.
      fr: Créez le compte de l’administrateur.
    - en: Checks devices with ping
      de: Prüft Geräte mit Ping
      es: Comprueba dispositivos con ping
      fr: Vérifie les appareils avec ping
    - en: Checks whether this app answers
      de: Prüft, ob diese App antwortet
      es: Comprueba si esta app responde
      fr: Vérifie si cette appli répond
