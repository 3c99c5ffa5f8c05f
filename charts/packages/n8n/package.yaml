apiVersion: hearth.dev/v1
kind: Package
metadata: { name: n8n }
spec:
  # No tags are followed, because previews have tags of the same form as releases.
  version: 2.36.5-3
  releaseNotes: >-
    An update counts as working only after n8n has converted its database.
    n8n can send mail through your mail server, once you allow that in its configuration.
  title: n8n
  summary: Lets your apps do routine work for you
  description: |
    Connects hundreds of services: when something happens in one, n8n does something in another. You draw the steps
    instead of writing a program.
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
      - { name: "*", need: Optional, reason: Workflows call this app }
    mail: { reason: "Sends invitations, and links to reset a password" }
  firstSignIn:
    visitorBecomesAdmin: true
    note: Create the owner's account.
  data:
    - { path: ./data, class: State }
