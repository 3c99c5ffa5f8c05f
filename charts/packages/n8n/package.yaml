apiVersion: hearth.dev/v1
kind: Package
metadata: { name: n8n }
spec:
  # No tags are followed, because previews have tags of the same form as releases.
  version: 2.36.5-4
  releaseNotes: >-
    Running workflows now get n8n's full 30 seconds to finish when you stop or restart the app.
  title: n8n
  summary: Workflow automation for your apps
  description: |
    Connects hundreds of services, so that an event in one triggers an action in another. You build workflows visually
    instead of writing code.
  icon: n8n
  categories: [Tools]
  links:
    homepage: https://n8n.io
    source: https://github.com/n8n-io/n8n
    documentation: https://docs.n8n.io
  mainService: n8n
  mainPort: 5678
  memory: 1Gi
  healthDeadlineSeconds: 300
  permissions:
    apps:
      - { name: "*", need: Optional, reason: Workflows can connect to this app }
    mail: { reason: Sends invitations and password reset emails }
    lan: { need: Optional, reason: Workflows can connect to devices on your network }
  firstSignIn:
    visitorBecomesAdmin: true
    note: Create the owner account.
  data:
    - { path: ./data, class: State }
  translations:
    - en: Workflow automation for your apps
      de: Workflow-Automatisierung für deine Apps
      es: Automatización de flujos de trabajo para tus apps
      fr: Automatisation de workflows pour vos applis
    - en: Connects hundreds of services, so that an event in one triggers an action in another. You build workflows visually instead of writing code.
      de: "Verbindet Hunderte Dienste: Passiert in einem etwas, tut n8n etwas in einem anderen. Du zeichnest die Schritte, statt ein Programm zu schreiben."
      es: "Conecta cientos de servicios: cuando pasa algo en uno, n8n hace algo en otro. Dibujas los pasos en lugar de escribir un programa."
      fr: "Relie des centaines de services : quand il se passe quelque chose dans l’un, n8n agit dans un autre. Vous dessinez les étapes au lieu d’écrire un programme."
    - en: Create the owner account.
      de: Lege das Konto des Besitzers an.
      es: Crea la cuenta del propietario.
      fr: Créez le compte du propriétaire.
    - en: Workflows can connect to this app
      de: Workflows rufen diese App auf
      es: Los flujos de trabajo llaman a esta app
      fr: Les workflows appellent cette appli
    - en: Sends invitations and password reset emails
      de: Verschickt Einladungen und Links zum Zurücksetzen eines Passworts
      es: Envía invitaciones y enlaces para restablecer una contraseña
      fr: Envoie des invitations et des liens pour réinitialiser un mot de passe
    - en: Workflows can connect to devices on your network
      de: Workflows können sich mit Geräten in deinem Netzwerk verbinden
      es: Los flujos de trabajo pueden conectarse a dispositivos de tu red
      fr: Les workflows peuvent se connecter aux appareils de votre réseau
