# The status of an app reflects the health of all its services.
apiVersion: test.hearth.dev/v1
kind: Case
name: a worker that keeps failing is reported although the page works
steps:
  - apply:
      apiVersion: hearth.dev/v1
      kind: App
      metadata: { name: queue }
      spec:
        mainService: web
        compose: |
          services:
            web: { image: "registry.home/web:1", expose: ["80"] }
            worker: { image: "registry.home/worker:1" }
  - settle
  - break: { container: queue-worker, is: failing, exitCode: 3, after: 2s }
  - waitFor: { app/queue: { status: { summary: { $oneOf: [Failed, Degraded, NeedsYou] } } } }
    timeout: 1h
  - assert:
      container/queue-web: { status: { summary: Ready } }
      app/queue: { status: { summary: { $oneOf: [Failed, Degraded, NeedsYou] } } }
  - why: { app/queue: { $contains: queue-worker } }
  - repair: queue-worker
  - settle
  - assert: { app/queue: { status: { summary: Ready } } }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: the cause of an exit is named while the container runs again
steps:
  - apply:
      apiVersion: hearth.dev/v1
      kind: App
      metadata: { name: queue }
      spec:
        resources: { memoryLimit: 32Mi }
        compose: |
          services:
            worker: { image: "registry.home/worker:1", restart: unless-stopped }
  - settle
  - break: { container: queue-worker, is: out of memory }
  - waitFor: { container/queue-worker: { status: { state: running, restarts: 1 } } }
  - waitFor: { app/queue: { status: { message: { $contains: too much memory; its limit is 32Mi } } } }
  - why: { app/queue: { $contains: too much memory } }
  - settle
  - assert:
      container/queue-worker: { status: { summary: Ready, exitCode: 137, lastExit: { outOfMemory: true } } }
  - events: { container/queue-worker: [{ reason: OutOfMemory }] }
  - break: { container: queue-worker, is: exited, exitCode: 139 }
  - waitFor: { container/queue-worker: { status: { state: running, restarts: 2 } } }
  - assert:
      container/queue-worker:
        status: { message: The container exited with code 139 (killed by SIGSEGV) and is restarting }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: a completed job does not run again after its container was pruned
steps:
  - apply: apps/shop.yaml
  - settle
  - break: { component: docker, is: containers pruned }
  - settle
  - assert: { app/shop: { status: { summary: Ready } } }
  - assertMachine: { writes: { start container shop-migrate: 1 } }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: an app is not ready while its container is unhealthy
steps:
  - apply: apps/page.yaml
  - settle
  - break: { container: page-web, is: unhealthy }
  - waitFor: { app/page: { status: { summary: { $not: Ready } } } }
  - why: { app/page: { $contains: page-web } }
  - repair: page-web
  - settle
  - assert: { app/page: { status: { summary: Ready } } }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: a page starts only after its migration has succeeded
steps:
  - break: { image: "registry.home/migrate:1", is: failing, exitCode: 2 }
  - apply: apps/shop.yaml
  - wait: 30m
  - assert: { app/shop: { status: { summary: { $not: Ready } } } }
  - assertMachine: { containers: { shop-web: { absent: true }, shop-migrate: { exitCode: 2 } } }
  - why: { app/shop: { $contains: The job exited with code 2 } }
  - patch:
      app/shop:
        spec:
          compose: |
            services:
              web: { image: "registry.home/web:1", expose: ["8080"], depends_on: { migrate: { condition: service_completed_successfully } } }
              migrate: { image: "registry.home/migrate:2", restart: "no" }
  - settle
  - assert: { app/shop: { status: { summary: Ready } } }
  - assertMachine: { containers: { shop-web: { state: running }, shop-migrate: { exitCode: 0 } } }
