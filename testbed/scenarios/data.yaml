# Data is never replaced by an empty folder, moved or removed without a request.
apiVersion: test.hearth.dev/v1
kind: Case
name: an app with missing data does not start and reports it
neverSettles: a user has to restore the data
steps:
  - apply: apps/page.yaml
  - settle
  - patch: { app/page: { spec: { state: Stopped } } }
  - settle
  - break: { volume: page/data, is: emptied }
  - patch: { app/page: { spec: { state: Running } } }
  - settle
  - assert: { volume/page-data: { status: { summary: NeedsYou } } }
  - why: { app/page: { $contains: volume/page-data } }
  - assertMachine:
      containers: { page-web: { running: false } }
      volumes: { page/data: { marked: false } }
      writes: { create data directory page/data: 1 }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: a data directory that was replaced by a link is not used
neverSettles: a user has to remove the link
steps:
  - apply: apps/page.yaml
  - settle
  - patch: { app/page: { spec: { state: Stopped } } }
  - settle
  - break: { volume: page/data, is: replaced by link }
  - patch: { app/page: { spec: { state: Running } } }
  - settle
  - assertMachine:
      containers: { page-web: { running: false } }
      volumes: { page/data: { type: link } }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: an app keeps its data directory through updates
steps:
  - apply:
      apiVersion: hearth.dev/v1
      kind: App
      metadata: { name: store }
      spec:
        compose: |
          services: { web: { image: "registry.home/web:1", expose: ["80"], volumes: ["./store:/data"] } }
  - settle
  - patch:
      app/store:
        spec:
          compose: |
            services: { web: { image: "registry.home/web:2", expose: ["80"], volumes: ["./store:/data"] } }
  - settle
  - patch:
      app/store:
        spec:
          compose: |
            services: { web: { image: "registry.home/web:3", expose: ["80"], volumes: ["./store:/data"] } }
  - settle
  - assert: { app/store: { status: { summary: Ready } } }
  - assertMachine:
      volumes: { store/store: { type: directory, marked: true } }
      writes: { create data directory store/store: 1, create container store-web: 3 }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: an app does not start with an empty folder after its volume was renamed
neverSettles: a user has to decide which data to use
steps:
  - apply: apps/page.yaml
  - settle
  - patch:
      app/page:
        spec:
          compose: |
            services: { web: { image: "registry.home/web:1", expose: ["8080"], volumes: ["./pages:/data"] } }
  - settle
  - assert: { app/page: { status: { summary: Degraded, message: { $contains: its data is in ./data } } } }
  - assertMachine:
      volumes: { page/data: { type: directory, marked: true }, page/pages: { absent: true } }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: data on an unavailable disk is not reported as missing
steps:
  - apply: apps/page.yaml
  - settle
  - break: { component: disk, is: unreachable }
  - wait: 20m
  - assert: { volume/page-data: { status: { summary: Degraded, reason: { $not: DataMissing } } } }
  - why: { app/page: { $not: { $contains: missing } } }
  - repair: disk
  - settle
  - assert: { app/page: { status: { summary: Ready } }, volume/page-data: { status: { summary: Ready } } }
  - assertMachine: { writes: { create data directory page/data: 1, create container page-web: 1 } }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: data on an unavailable disk is deleted once the disk is back
steps:
  - apply: apps/page.yaml
  - patch: { app/page: { spec: { dataPolicy: Delete } } }
  - settle
  - break: { component: disk, is: unreachable }
  - delete: app/page
  - wait: 20m
  - assert: { volume/page-data: {} }
  - assertMachine: { volumes: { page/data: { type: directory } } }
  - repair: disk
  - settle
  - assert: { volume/page-data: { absent: true }, app/page: { absent: true } }
  - assertMachine: { volumes: { page/data: { absent: true } }, writes: { remove data directory page/data: 1 } }
