services:
  immich-server:
    image: ghcr.io/immich-app/immich-server:v3.1.0
    restart: unless-stopped
    depends_on:
      database: { condition: service_healthy }
      valkey: { condition: service_healthy }
    environment:
      TZ: ${TZ:-Etc/UTC}
      DB_HOSTNAME: database
      DB_USERNAME: postgres
      DB_PASSWORD: ${DB_PASSWORD:?set a password of letters and digits}
      DB_DATABASE_NAME: immich
      REDIS_HOSTNAME: valkey
      IMMICH_MACHINE_LEARNING_ENABLED: ${MACHINE_LEARNING:-true}
      IMMICH_MACHINE_LEARNING_URL: http://machine-learning:3003
      IMMICH_TRUSTED_PROXIES: ${HEARTH_PROXY_NETWORK:-172.16.0.0/12}
    ports:
      - "2283:2283"
    volumes:
      - ./photos:/data

  machine-learning:
    image: ghcr.io/immich-app/immich-machine-learning:v3.1.0
    restart: unless-stopped
    volumes:
      - ./models:/cache

  database:
    image: ghcr.io/immich-app/postgres:18-vectorchord1.1.1
    restart: unless-stopped
    shm_size: 128mb
    environment:
      POSTGRES_USER: postgres
      POSTGRES_PASSWORD: ${DB_PASSWORD:?set a password of letters and digits}
      POSTGRES_DB: immich
    # PostgreSQL 18 keeps its data in a folder for each major version below this one.
    volumes:
      - ./database:/var/lib/postgresql
    # Over TCP, because PostgreSQL only answers on its socket while it creates the database.
    healthcheck:
      test: ["CMD", "pg_isready", "-h", "127.0.0.1", "-U", "postgres", "-d", "immich"]
      interval: 10s
      timeout: 5s
      retries: 5
      start_period: 2m

  valkey:
    image: valkey/valkey:9.1.1
    restart: unless-stopped
    volumes:
      - ./queue:/data
    healthcheck:
      test: ["CMD", "valkey-cli", "ping"]
      interval: 10s
      timeout: 5s
      retries: 5
