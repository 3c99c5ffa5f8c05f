apiVersion: hearth.dev/v1
kind: NotificationChannel
metadata: { name: mail }
spec:
  mail: { host: smtp.example.org, from: hearth@example.org, to: [anna@example.org] }
  credentials: mail-account
  minimumSeverity: Warning
  quietHours: { start: "22:00", end: "07:00" }
