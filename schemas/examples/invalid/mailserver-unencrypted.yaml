apiVersion: hearth.dev/v1
kind: MailServer
metadata: { name: home }
spec:
  host: smtp.example.org
  security: None
  from: home@example.org
  username: home@example.org
  credentials: mail-password
