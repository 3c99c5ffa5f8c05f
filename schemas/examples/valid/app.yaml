# A small photo library: a web service, its database, and a Secret with the database password.
apiVersion: v1
kind: Secret
metadata: { name: photos, namespace: household }
stringData: { db-password: change me }
---
apiVersion: hearth.dev/v1
kind: App
metadata: { name: photos, namespace: household }
spec:
  mainService: web
  preferredSlugs: [photos, pictures]
  values:
    - { name: TZ, value: Europe/Paris }
    - { name: DB_PASSWORD, valueFrom: { secretKeyRef: { name: photos, key: db-password } } }
  permissions:
    internet: true
    ports: [{ name: discovery, containerPort: 7359, hostPort: 7359, protocol: UDP }]
    folders: [{ folder: photos, path: /mnt/photos, access: Read }]
  resources: { memoryLimit: 2Gi, cpuLimit: "2" }
  data: [{ path: ./originals, class: Files }]
  updates: { policy: Auto, window: { start: "02:00", end: "04:00" } }
  compose: |
    services:
      web:
        image: "ghcr.io/example/photos:2.1"
        expose: ["8080"]
        environment: { TZ: "${TZ}", DATABASE_URL: "postgres://photos:${DB_PASSWORD}@db/photos" }
        volumes: ["./originals:/photos"]
        depends_on: { db: { condition: service_healthy } }
      db:
        image: "postgres:17"
        environment: { POSTGRES_USER: photos, POSTGRES_PASSWORD: "${DB_PASSWORD}" }
        volumes: ["./pgdata:/var/lib/postgresql/data"]
        healthcheck: { test: [CMD, pg_isready], interval: 5s }
