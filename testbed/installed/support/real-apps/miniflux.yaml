# In the manner of Miniflux's manual: port 80, passwords in the file, and a named volume.
services:
  miniflux:
    image: miniflux/miniflux:latest
    depends_on:
      db:
        condition: service_healthy
    ports:
      - "80:8080"
    environment:
      - RUN_MIGRATIONS=1
      - DATABASE_URL=postgres://miniflux:secret@db/miniflux?sslmode=disable
      - CREATE_ADMIN=1
      - ADMIN_USERNAME=admin
      - ADMIN_PASSWORD=test123
  db:
    image: postgres:17
    environment:
      - POSTGRES_DB=miniflux
      - POSTGRES_USER=miniflux
      - POSTGRES_PASSWORD=secret
    healthcheck:
      test: ["CMD", "pg_isready", "-U", "miniflux"]
      start_period: 30s
      interval: 10s
    volumes:
      - miniflux-db:/var/lib/postgresql/data
volumes:
  miniflux-db:
