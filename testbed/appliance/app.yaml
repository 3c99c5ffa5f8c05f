# The sample app without health checks, whose processes would take much of an emulated processor.
apiVersion: hearth.dev/v1
kind: App
metadata:
  name: diary
  namespace: household
spec:
  slug: diary
  state: Running
  mainService: web
  compose: |
    services:
      web:
        image: sample.invalid/diary:1
        command: ["/bin/sh", "-c", "db & exec web"]
        environment: { DB_HOST: 127.0.0.1 }
        expose: ["8080"]
        volumes: ["./rows:/data"]
