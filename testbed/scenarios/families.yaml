# Popular images run, and fail, as they do on a real machine.
apiVersion: test.hearth.dev/v1
kind: Case
name: data of images is kept without mounts, and services have limits
steps:
  - apply:
      apiVersion: hearth.dev/v1
      kind: App
      metadata: { name: blog }
      spec:
        mainService: web
        compose: |
          services:
            web: { image: wordpress, environment: { WORDPRESS_DB_HOST: "db:3306" }, depends_on: [db] }
            db: { image: "mariadb:11", environment: { MARIADB_ROOT_PASSWORD: secret }, pids_limit: 200 }
            sync: { image: linuxserver/syncthing, restart: always, environment: { PUID: "1000" } }
  - settle
  - assert:
      app/blog: { status: { summary: Ready } }
      container/blog-web: { status: { limits: { memoryLimit: 12288Mi, processLimit: 4096 } } }
      container/blog-db: { status: { limits: { processLimit: 200 } } }
  - assertMachine: { volumes: { blog/sync@config: { type: directory, marked: true } } }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: a user that the image does not have is an invalid spec
neverSettles: a user has to change the spec
steps:
  - apply:
      apiVersion: hearth.dev/v1
      kind: App
      metadata: { name: blog }
      spec:
        mainService: web
        compose: |
          services:
            web: { image: "registry.home/web:1", expose: ["80"], user: anna }
  - settle
  - assert: { app/blog: { status: { reason: InvalidSpec, message: { $contains: anna } } } }
---
apiVersion: test.hearth.dev/v1
kind: Case
name: images exit without what they need
steps:
  - apply:
      apiVersion: hearth.dev/v1
      kind: App
      metadata: { name: blog }
      spec:
        mainService: web
        compose: |
          services:
            web: { image: "postgres:17", volumes: ["./db:/var/lib/postgresql/data"] }
            db: { image: mariadb, restart: always }
            proxy: { image: nginx, restart: always, cap_drop: [ALL] }
            site: { image: wordpress, restart: always, environment: { WORDPRESS_DB_HOST: mysql } }
  - wait: 10s
  - assert:
      container/blog-web: &crashes { status: { reason: CrashLoopBackOff } }
      container/blog-db: *crashes
      container/blog-proxy: *crashes
      container/blog-site: *crashes
  - delete: app/blog
