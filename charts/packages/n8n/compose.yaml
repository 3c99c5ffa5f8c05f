services:
  n8n:
    image: ghcr.io/n8n-io/n8n:2.36.5
    restart: unless-stopped
    user: "1000:1000"
    environment:
      TZ: ${TZ:-Etc/UTC}
      GENERIC_TIMEZONE: ${TZ:-Etc/UTC}
      N8N_HOST: ${HEARTH_APP_HOST:-localhost}
      N8N_EDITOR_BASE_URL: ${HEARTH_APP_URL:-http://localhost:5678}
      N8N_WEBHOOK_URL: ${HEARTH_APP_URL:-http://localhost:5678}/
      N8N_PROXY_HOPS: "1"
      # Otherwise nobody can sign in over http.
      N8N_SECURE_COOKIE: "false"
    ports:
      - "5678:5678"
    volumes:
      - ./data:/home/node/.n8n
    # /healthz alone also answers without a database.
    healthcheck:
      test: ["CMD", "node", "-e", "fetch('http://127.0.0.1:5678/healthz/readiness').then(r => process.exit(r.ok ? 0 : 1), () => process.exit(1))"]
      interval: 15s
      timeout: 10s
      retries: 5
      start_period: 2m
