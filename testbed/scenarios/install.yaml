# Installing, updating, stopping and deleting apps.
apiVersion: test.hearth.dev/v1
kind: Case
name: services start in order and a job runs once
steps:
  - apply: apps/shop.yaml
  - settle
  - assert:
      app/shop:
        status:
          summary: Ready
          services:
            - { name: web, type: Service, summary: Ready }
            - { name: migrate, type: Job, summary: Ready }
      container/shop-migrate: { status: { completedAt: { $not: null } } }
  - assertMachine:
      containers:
        shop-web: { state: running, health: healthy, env: { DOOR: sesame } }
        shop-db: { state: running, health: healthy, mounts: [{ path: /data }] }
        shop-migrate: { state: exited, exitCode: 0 }
      routes: { shop.local: { status: 200, container: shop-web } }
      writes:
        create container shop-web: 1
        create container shop-db: 1
        start container shop-migrate: 1
        create data directory shop/rows: 1
---
apiVersion: test.hearth.dev/v1
kind: Case
name: an update recreates only containers that have changed
steps:
  - apply: apps/shop.yaml
  - settle
  - patch: { app/shop: { spec: { values: [{ name: DOOR, value: open }] } } }
  - settle
  - assertMachine:
      containers: { shop-web: { env: { DOOR: open } } }
      writes: { create container shop-web: 2, create container shop-db: 1, create container shop-migrate: 1 }
  - apply:
      - apps/shop.yaml
      - { apiVersion: v1, kind: Secret, metadata: { name: door }, stringData: { word: close } }
  - settle
  - assertMachine:
      containers: { shop-web: { env: { DOOR: close } } }
      writes: { create container shop-db: 1, create container shop-migrate: 1 }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: a stopped app shows a page at its address and keeps its data
steps:
  - apply: apps/page.yaml
  - settle
  - patch: { app/page: { spec: { state: Stopped } } }
  - settle
  - assert: { app/page: { status: { summary: Ready } } }
  - assertMachine:
      containers: { page-web: { running: false } }
      volumes: { page/data: { type: directory, marked: true } }
      routes: { page.local: { container: null, page: { $contains: page } } }
  - patch: { app/page: { spec: { state: Running } } }
  - settle
  - assertMachine:
      containers: { page-web: { state: running } }
      routes: { page.local: { status: 200, container: page-web } }
      writes: { create container page-web: 1, create network page: 1 }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: a restart stops and starts each service once, and is no drift
steps:
  - apply: apps/shop.yaml
  - patch: { app/shop: { spec: { driftPolicy: Report } } }
  - settle
  - patch: { app/shop: { metadata: { annotations: { hearth.dev/restart-requested-at: first } } } }
  - settle
  - assert: { app/shop: { spec: { state: Running }, status: { summary: Ready, restartedFor: first } } }
  - assertMachine:
      containers: { shop-web: { state: running }, shop-db: { state: running } }
      routes: { shop.local: { status: 200, container: shop-web } }
      writes:
        create container shop-web: 1
        stop container shop-web: 1
        stop container shop-db: 1
        start container shop-migrate: 1
---
apiVersion: test.hearth.dev/v1
kind: Case
name: deleting an app removes everything except its data, unless the data policy is Delete
steps:
  - apply: apps/page.yaml
  - settle
  - delete: app/page
  - settle
  - assert: { app/page: { absent: true }, container/page-web: { absent: true } }
  - assertMachine:
      containers: { page-web: { absent: true } }
      networks: { page: { absent: true } }
      volumes: { page/data: { type: directory, marked: true } }
      routes: { page.local: { absent: true } }
      writes: { remove data directory page/data: 0 }
  - apply: apps/shop.yaml
  - patch: { app/shop: { spec: { dataPolicy: Delete } } }
  - settle
  - delete: app/shop
  - settle
  - assertMachine:
      containers: { shop-db: { absent: true } }
      volumes: { shop/rows: { absent: true } }
