apiVersion: hearth.dev/v1
kind: NotificationChannel
metadata: { name: phone }
spec: { ntfy: { url: "https://ntfy.example.org" } }
