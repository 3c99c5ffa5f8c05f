apiVersion: hearth.dev/v1
kind: Package
metadata: { name: pi-hole }
spec:
  version: 2026.07.2
  follow: "*.*.*"
  title: Pi-hole
  summary: Network-wide ad blocking
  description: |
    A DNS server that blocks ads. Set this server as the DNS server in your router to cover every device.
  notes:
    - >-
      While the app is stopped or updating, devices that use it as their only DNS server can't reach websites.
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
      - { name: dns-udp, containerPort: 53, protocol: UDP, hostPort: 53, reason: Serves DNS queries from your devices }
      - { name: dns-tcp, containerPort: 53, protocol: TCP, hostPort: 53, reason: Serves DNS queries over TCP }
    lan: { need: Optional, reason: Looks up device names on your router }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    password: ADMIN_PASSWORD
    note: >-
      Pi-hole blocks nothing until you set your router's DNS server to this server's IP address. If the sign-in page
      doesn't open, add /admin to the URL.
  data:
    - { path: ./config, class: State }
  translations:
    - en: Network-wide ad blocking
      de: Blockiert Werbung im ganzen Netzwerk
      es: Bloqueo de anuncios en toda la red
      fr: Blocage des publicités sur tout le réseau
    - en: A DNS server that blocks ads. Set this server as the DNS server in your router to cover every device.
      de: Ein DNS-Server, der Werbung blockiert. Trage diesen Server im Router als DNS-Server ein, um alle Geräte abzudecken.
      es: Un servidor DNS que bloquea anuncios. Configura este servidor como DNS en tu router para cubrir todos los dispositivos.
      fr: Un serveur DNS qui bloque les publicités. Définissez ce serveur comme serveur DNS dans votre routeur pour couvrir tous les appareils.
    - en: While the app is stopped or updating, devices that use it as their only DNS server can't reach websites.
      de: Solange die App gestoppt ist oder ein Update installiert, finden Geräte, die sie als einzigen DNS-Server nutzen, keine Websites.
      es: Mientras está detenida o instala una actualización, los dispositivos que la usan como único servidor DNS no encuentran ningún sitio web.
      fr: Pendant un arrêt ou une mise à jour, les appareils qui l’utilisent comme seul serveur DNS ne trouvent aucun site web.
    - en: Pi-hole blocks nothing until you set your router's DNS server to this server's IP address. If the sign-in page doesn't open, add /admin to the URL.
      de: Pi-hole blockiert erst, wenn du die IP-Adresse dieses Servers in deinem Router als DNS-Server einträgst. Öffnet sich seine Anmeldeseite nicht, hänge /admin an.
      es: Pi-hole no bloquea nada hasta que indiques la dirección IP de este servidor como servidor DNS en tu router. Si no se abre su página de inicio de sesión, añade /admin.
      fr: Pi-hole ne bloque rien tant que l’adresse IP de ce serveur n’est pas indiquée comme serveur DNS dans votre routeur. Si sa page de connexion ne s’ouvre pas, ajoutez /admin.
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
