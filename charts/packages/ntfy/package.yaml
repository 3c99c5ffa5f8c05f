apiVersion: hearth.dev/v1
kind: Package
metadata: { name: ntfy }
spec:
  version: 2.27.0-2
  follow: "v*.*.*"
  releaseNotes: ntfy can send mail through your mail server, once you allow that in its configuration.
  title: ntfy
  summary: Notifications from your home on your phone
  description: |
    Apps and scripts send a message to a topic, and every phone that subscribes to the topic shows it: the washing is
    done, a website is down, the door is open.
  notes:
    - A phone receives messages only while it reaches this server, at home or through remote access.
  icon: ntfy
  categories: [Tools]
  links:
    homepage: https://ntfy.sh
    source: https://github.com/binwiederhier/ntfy
    documentation: https://docs.ntfy.sh
  mainService: ntfy
  mainPort: 80
  memory: 128Mi
  permissions:
    mail: { reason: All who may send to a topic can also have the message mailed to any address }
  questions:
    - name: VISITOR_ACCESS
      title: What visitors may do without an account
      type: Choice
      default: deny-all
      choices:
        - { value: deny-all, title: Nothing }
        - { value: read-only, title: Read every topic }
        - { value: write-only, title: Send to every topic }
        - { value: read-write, title: Read and send }
    - name: IPHONE_RELAY
      title: Server that wakes iPhones
      help: Enter https://ntfy.sh, or iPhones get messages late. That server learns when a message arrives, but not its text.
      type: Text
      default: ""
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: In the ntfy app of your phone, add this server and this account, and subscribe to a topic.
  data:
    - { path: ./data, class: State }
    - { path: ./attachments, class: Cache }
