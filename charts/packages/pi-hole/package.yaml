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
