apiVersion: hearth.dev/v1
kind: Package
metadata: { name: pi-hole }
spec:
  version: 2026.07.2
  follow: "*.*.*"
  title: Pi-hole
  summary: Keeps adverts away from every device at home
  description: |
    Answers the name look-ups of your network and leaves out those of advertisers. Enter this server as DNS server in
    your router to use it everywhere.
  notes:
    - >-
      While it is stopped or installs an update, devices that use it as their only DNS server find no websites.
  icon: pi-hole
  categories: [Network]
  links:
    homepage: https://pi-hole.net
    source: https://github.com/pi-hole/docker-pi-hole
    documentation: https://docs.pi-hole.net
  mainService: pi-hole
  mainPort: 80
  memory: 256Mi
  healthDeadlineSeconds: 300
  permissions:
    ports:
      - { name: dns-udp, containerPort: 53, protocol: UDP, hostPort: 53, reason: Answers the name look-ups of your devices }
      - { name: dns-tcp, containerPort: 53, protocol: TCP, hostPort: 53, reason: Answers long name look-ups of your devices }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    password: ADMIN_PASSWORD
    note: >-
      Pi-hole blocks nothing until you enter the IP address of this server as DNS server in your router. If its sign-in
      page does not open, add /admin.
  data:
    - { path: ./config, class: State }
  translations:
    - en: Keeps adverts away from every device at home
      de: Hält Werbung von allen Geräten zu Hause fern
      es: Mantiene los anuncios lejos de todos los dispositivos de casa
      fr: Éloigne les publicités de tous les appareils de la maison
    - en: Answers the name look-ups of your network and leaves out those of advertisers. Enter this server as DNS server in your router to use it everywhere.
      de: Beantwortet die Namensanfragen deines Netzwerks und lässt die der Werbeanbieter aus. Trage diesen Server in deinem Router als DNS-Server ein, damit es überall wirkt.
      es: Responde a las consultas de nombres de tu red y descarta las de los anunciantes. Indica este servidor como servidor DNS en tu router para usarlo en toda la casa.
      fr: Répond aux recherches de noms de votre réseau et écarte celles des publicitaires. Indiquez ce serveur comme serveur DNS dans votre routeur pour en profiter partout.
    - en: While it is stopped or installs an update, devices that use it as their only DNS server find no websites.
      de: Solange die App gestoppt ist oder ein Update installiert, finden Geräte, die sie als einzigen DNS-Server nutzen, keine Websites.
      es: Mientras está detenida o instala una actualización, los dispositivos que la usan como único servidor DNS no encuentran ningún sitio web.
      fr: Pendant un arrêt ou une mise à jour, les appareils qui l’utilisent comme seul serveur DNS ne trouvent aucun site web.
    - en: Pi-hole blocks nothing until you enter the IP address of this server as DNS server in your router. If its sign-in page does not open, add /admin.
      de: Pi-hole blockiert erst, wenn du die IP-Adresse dieses Servers in deinem Router als DNS-Server einträgst. Öffnet sich seine Anmeldeseite nicht, hänge /admin an.
      es: Pi-hole no bloquea nada hasta que indiques la dirección IP de este servidor como servidor DNS en tu router. Si no se abre su página de inicio de sesión, añade /admin.
      fr: Pi-hole ne bloque rien tant que l’adresse IP de ce serveur n’est pas indiquée comme serveur DNS dans votre routeur. Si sa page de connexion ne s’ouvre pas, ajoutez /admin.
    - en: Answers the name look-ups of your devices
      de: Beantwortet die Namensanfragen deiner Geräte
      es: Responde a las consultas de nombres de tus dispositivos
      fr: Répond aux recherches de noms de vos appareils
    - en: Answers long name look-ups of your devices
      de: Beantwortet lange Namensanfragen deiner Geräte
      es: Responde a las consultas de nombres largas de tus dispositivos
      fr: Répond aux longues recherches de noms de vos appareils
