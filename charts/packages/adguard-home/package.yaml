apiVersion: hearth.dev/v1
kind: Package
metadata: { name: adguard-home }
spec:
  version: 0.107.79-3
  follow: "v*.*.*"
  releaseNotes: >-
    Backups no longer restart AdGuard Home.
    The query log is no longer copied before updates, which shortens DNS downtime. Existing accounts and their passwords
    are unchanged.
  title: AdGuard Home
  summary: Network-wide ad and tracker blocking
  description: |
    A DNS server that blocks ads and trackers, with parental controls and per-device rules. Set this server as the DNS
    server in your router to cover every device.
  notes:
    - >-
      While the app is stopped or updating, devices that use it as their only DNS server can't reach websites.
  icon: adguard-home
  categories: [Network]
  links:
    homepage: https://adguard.com/adguard-home/overview.html
    source: https://github.com/AdguardTeam/AdGuardHome
    documentation: https://github.com/AdguardTeam/AdGuardHome/wiki
  mainService: adguard-home
  mainPort: 80
  memory: 256Mi
  permissions:
    ports:
      - { name: dns-udp, containerPort: 53, protocol: UDP, hostPort: 53, reason: Serves DNS queries from your devices }
      - { name: dns-tcp, containerPort: 53, protocol: TCP, hostPort: 53, reason: Serves DNS queries over TCP }
    lan: { need: Optional, reason: Looks up device names on your router }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: In your router, set the DNS server to this server's IP address, not to the address that AdGuard Home shows.
  backup: { mode: Freeze }
  data:
    - { path: ./config, class: State }
    - { path: ./work, class: Files }
  translations:
    - en: Network-wide ad and tracker blocking
      de: Blockiert Werbung und Tracker im ganzen Netzwerk
      es: Bloqueo de anuncios y rastreadores en toda la red
      fr: Blocage des publicités et des traqueurs sur tout le réseau
    - en: A DNS server that blocks ads and trackers, with parental controls and per-device rules. Set this server as the DNS server in your router to cover every device.
      de: Ein DNS-Server, der Werbung und Tracker blockiert, mit Jugendschutz und Regeln pro Gerät. Trage diesen Server im Router als DNS-Server ein, um alle Geräte abzudecken.
      es: Un servidor DNS que bloquea anuncios y rastreadores, con control parental y reglas por dispositivo. Configura este servidor como DNS en tu router para cubrir todos los dispositivos.
      fr: Un serveur DNS qui bloque les publicités et les traqueurs, avec contrôle parental et règles par appareil. Définissez ce serveur comme serveur DNS dans votre routeur pour couvrir tous les appareils.
    - en: While the app is stopped or updating, devices that use it as their only DNS server can't reach websites.
      de: Solange die App gestoppt ist oder ein Update installiert, finden Geräte, die sie als einzigen DNS-Server nutzen, keine Websites.
      es: Mientras está detenida o instala una actualización, los dispositivos que la usan como único servidor DNS no encuentran ningún sitio web.
      fr: Pendant un arrêt ou une mise à jour, les appareils qui l’utilisent comme seul serveur DNS ne trouvent aucun site web.
    - en: In your router, set the DNS server to this server's IP address, not to the address that AdGuard Home shows.
      de: Trage in deinem Router die IP-Adresse dieses Servers als DNS-Server ein, nicht die Adresse, die AdGuard Home anzeigt.
      es: Indica en tu router la dirección IP de este servidor como servidor DNS, no la dirección que muestra AdGuard Home.
      fr: Indiquez l’adresse IP de ce serveur comme serveur DNS dans votre routeur, et non l’adresse qu’affiche AdGuard Home.
    - en: Serves DNS queries from your devices
      de: Beantwortet DNS-Anfragen deiner Geräte
      es: Responde a las consultas DNS de tus dispositivos
      fr: Répond aux requêtes DNS de vos appareils
    - en: Serves DNS queries over TCP
      de: Beantwortet DNS-Anfragen über TCP
      es: Responde a las consultas DNS por TCP
      fr: Répond aux requêtes DNS en TCP
    - en: Looks up device names on your router
      de: Fragt Gerätenamen bei deinem Router ab
      es: Consulta los nombres de los dispositivos en tu router
      fr: Demande le nom des appareils à votre routeur
