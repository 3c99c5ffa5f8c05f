# What edits and requests do while a version that failed or was undone is held back.
apiVersion: test.hearth.dev/v1
kind: Case
name: an undone version stays held while settings change
steps:
  - apply:
      apiVersion: hearth.dev/v1
      kind: App
      metadata: { name: page }
      spec:
        values: [{ name: TAG, value: "1" }, { name: TITLE, value: old }]
        permissions: { capabilities: [{ name: NET_RAW }] }
        compose: |
          services:
            web: { image: "registry.home/web:${TAG}", environment: [TITLE], volumes: ["./data:/data"] }
  - wait: 10s
  - patch: { app/page: { spec: { values: [{ name: TAG, value: "2" }, { name: TITLE, value: old }] } } }
  - wait: 20s
  - patch: { app/page: { metadata: { annotations: { hearth.dev/rollback: page-1-before } } } }
  - wait: 20s
  - patch:
      app/page:
        metadata: { annotations: { hearth.dev/retry-requested-at: "auto:tonight" } }
        spec:
          values: [{ name: TAG, value: "2" }, { name: TITLE, value: new }]
          permissions: { capabilities: null }
  - wait: 20s
  - assert:
      app/page:
        status: { summary: Ready, update: { phase: Succeeded, trigger: Rollback, toVersion: "1", held: true } }
      container/page-web:
        spec: { env: [{ name: TITLE, value: new }], capabilities: { $not: { $contains: NET_RAW } } }
  - patch: { app/page: { metadata: { annotations: { hearth.dev/retry-requested-at: now } } } }
  - wait: 20s
  - assert: { app/page: { status: { update: { phase: Succeeded, fromVersion: "1", toVersion: "2", held: false } } } }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: a failed version is tried again after an edit, and forgotten with the old spec
steps:
  - apply: apps/page.yaml
  - wait: 10s
  # Requests with nothing to do leave the app alone.
  - patch: { app/page: { metadata: { annotations: { hearth.dev/pull-requested-at: first } } } }
  - wait: 10s
  - assert: { app/page: { status: { imageUpdate: { requestedAt: first } } } }
  - patch: { app/page: { metadata: { annotations: { hearth.dev/rollback: unknown } } } }
  - wait: 10s
  - assert: { app/page: { status: { update: { phase: Aborted, message: { $contains: "not a kept revision" } } } } }
  - break: { component: registry, is: unreachable, for: 10s }
  - patch: { app/page: { metadata: { annotations: { hearth.dev/pull-requested-at: second } } } }
  - wait: 20s
  - assert: { app/page: { status: { summary: Ready, update: { phase: Aborted, trigger: Manual, held: false } } } }
  - assertMachine: { writes: { stop container page-web: 0 } }
  # The new version crashes.
  - break: { image: "registry.home/web:2", is: failing }
  - patch:
      app/page:
        spec:
          compose: |
            services: { web: { image: "registry.home/web:2", expose: ["8080"], volumes: ["./data:/data"] } }
  - wait: 1m
  - patch: { app/page: { metadata: { annotations: { hearth.dev/pull-requested-at: now } } } }
  - wait: 1m
  - assert: { app/page: { status: { summary: Ready, update: { phase: RolledBack, held: true, failures: 1 } } } }
  - patch: { app/page: { spec: { resources: { memoryLimit: 1Gi } } } }
  - wait: 1m
  - assert: { app/page: { status: { update: { phase: RolledBack, held: true, failures: 2 } } } }
  - apply: apps/page.yaml
  - wait: 10s
  - assert: { app/page: { status: { summary: Ready, update: { held: false } } } }
