services:
  paperless:
    image: ghcr.io/paperless-ngx/paperless-ngx:3.0.5
    restart: unless-stopped
    depends_on:
      valkey: { condition: service_healthy }
    environment:
      PAPERLESS_DBENGINE: sqlite
      PAPERLESS_REDIS: redis://valkey:6379
      PAPERLESS_URL: ${HEARTH_APP_URL:-http://localhost:8000}
      PAPERLESS_PROXY_SSL_HEADER: '["HTTP_X_FORWARDED_PROTO", "https"]'
      # The limit for wrong passwords applies to each device, not to all of them together.
      PAPERLESS_ALLAUTH_TRUSTED_CLIENT_IP_HEADER: X-Real-IP
      # Only used if there is no administrator.
      PAPERLESS_ADMIN_USER: admin
      PAPERLESS_ADMIN_PASSWORD: ${ADMIN_PASSWORD:?set a password}
      # A shared inbox is mounted inside the app's own, so that it hides no waiting scans.
      PAPERLESS_CONSUMER_RECURSIVE: "true"
      PAPERLESS_SECRET_KEY: ${SECRET_KEY:?set a long random text}
      PAPERLESS_TIME_ZONE: ${TZ:-Etc/UTC}
      PAPERLESS_OCR_LANGUAGE: ${OCR_LANGUAGE:-eng}
    ports:
      - "8000:8000"
    volumes:
      - ./data:/usr/src/paperless/data
      - ./documents:/usr/src/paperless/media
      - ./inbox:/usr/src/paperless/consume
      - ./export:/usr/src/paperless/export
    # The check of the image allows two seconds, which a small machine exceeds while it reads a scan.
    healthcheck:
      test: ["CMD", "curl", "-fsSL", "-o", "/dev/null", "http://localhost:8000"]
      interval: 30s
      timeout: 30s
      retries: 5
      start_period: 5m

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
