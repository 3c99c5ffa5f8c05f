apiVersion: hearth.dev/v1
kind: Package
metadata: { name: homebridge }
spec:
  version: 2026-06-24-2
  follow: "*-*-*"
  releaseNotes: >-
    If nobody has created the administrator's account yet, it gets a password from Hearth. Existing accounts and their
    passwords stay as they are.
  title: Homebridge
  summary: Brings other brands into the Home app of your iPhone
  description: |
    Makes devices that know nothing of Apple appear in the Home app, so that Siri and your automations can use them.
  icon: homebridge
  categories: [Home]
  links:
    homepage: https://homebridge.io
    source: https://github.com/homebridge/docker-homebridge
    documentation: https://github.com/homebridge/homebridge/wiki
  mainService: homebridge
  mainPort: 8581
  memory: 512Mi
  healthDeadlineSeconds: 900
  permissions:
    hostNetwork: { reason: iPhones only find Homebridge in their own network }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: Add a plugin for each brand, and scan the code on its first page with the Home app of your iPhone.
  data:
    - { path: ./data, class: State }
