apiVersion: hearth.dev/v1
kind: Package
metadata: { name: adguard-home }
spec:
  version: 0.107.79-2
  follow: "v*.*.*"
  releaseNotes: >-
    The log of queries is no longer copied before updates, so the house is without name look-ups for less time.
    Existing accounts and their passwords stay as they are.
  title: AdGuard Home
  summary: Blocks adverts and trackers for every device at home
  description: |
    Answers the name look-ups of your network and leaves out those of advertisers. Can also protect children and set
    rules for single devices. Enter this server as DNS server in your router to use it everywhere.
  notes:
    - >-
      While it is stopped or installs an update, devices that use it as their only DNS server find no websites.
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
      - { name: dns-udp, containerPort: 53, protocol: UDP, hostPort: 53, reason: Answers the name look-ups of your devices }
      - { name: dns-tcp, containerPort: 53, protocol: TCP, hostPort: 53, reason: Answers long name look-ups of your devices }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: Enter the IP address of this server as DNS server in your router, not the address that AdGuard Home shows.
  data:
    - { path: ./config, class: State }
    - { path: ./work, class: Files }
  translations:
    - en: Blocks adverts and trackers for every device at home
      de: Blockiert Werbung und Tracker für alle Geräte zu Hause
      es: Bloquea anuncios y rastreadores en todos los dispositivos de casa
      fr: Bloque publicités et traqueurs sur tous les appareils de la maison
    - en: Answers the name look-ups of your network and leaves out those of advertisers. Can also protect children and set rules for single devices. Enter this server as DNS server in your router to use it everywhere.
      de: Beantwortet die Namensanfragen deines Netzwerks und lässt die der Werbeanbieter aus. Kann auch Kinder schützen und Regeln für einzelne Geräte festlegen. Trage diesen Server in deinem Router als DNS-Server ein, damit es überall wirkt.
      es: Responde a las consultas de nombres de tu red y descarta las de los anunciantes. También puede proteger a los niños y fijar reglas para cada dispositivo. Indica este servidor como servidor DNS en tu router para usarlo en toda la casa.
      fr: Répond aux recherches de noms de votre réseau et écarte celles des publicitaires. Peut aussi protéger les enfants et fixer des règles par appareil. Indiquez ce serveur comme serveur DNS dans votre routeur pour en profiter partout.
    - en: While it is stopped or installs an update, devices that use it as their only DNS server find no websites.
      de: Solange die App gestoppt ist oder ein Update installiert, finden Geräte, die sie als einzigen DNS-Server nutzen, keine Websites.
      es: Mientras está detenida o instala una actualización, los dispositivos que la usan como único servidor DNS no encuentran ningún sitio web.
      fr: Pendant un arrêt ou une mise à jour, les appareils qui l’utilisent comme seul serveur DNS ne trouvent aucun site web.
    - en: Enter the IP address of this server as DNS server in your router, not the address that AdGuard Home shows.
      de: Trage in deinem Router die IP-Adresse dieses Servers als DNS-Server ein, nicht die Adresse, die AdGuard Home anzeigt.
      es: Indica en tu router la dirección IP de este servidor como servidor DNS, no la dirección que muestra AdGuard Home.
      fr: Indiquez l’adresse IP de ce serveur comme serveur DNS dans votre routeur, et non l’adresse qu’affiche AdGuard Home.
    - en: Answers the name look-ups of your devices
      de: Beantwortet die Namensanfragen deiner Geräte
      es: Responde a las consultas de nombres de tus dispositivos
      fr: Répond aux recherches de noms de vos appareils
    - en: Answers long name look-ups of your devices
      de: Beantwortet lange Namensanfragen deiner Geräte
      es: Responde a las consultas de nombres largas de tus dispositivos
      fr: Répond aux longues recherches de noms de vos appareils
