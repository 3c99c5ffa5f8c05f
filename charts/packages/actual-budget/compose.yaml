services:
  actual:
    image: ghcr.io/actualbudget/actual:27.1.0
    restart: unless-stopped
    # The image has this user, but runs as root by default.
    user: "1001:1001"
    environment:
      TZ: ${TZ:-Etc/UTC}
      # The limit for wrong passwords applies to each device, not to all of them together.
      ACTUAL_TRUSTED_PROXIES: ${HEARTH_PROXY_NETWORK:-172.16.0.0/12}
    ports:
      - "5006:5006"
    volumes:
      - ./data:/data
    # The server listens only after the migrations.
    healthcheck:
      test: ["CMD", "node", "scripts/health-check.js"]
      interval: 30s
      timeout: 15s
      retries: 5
      start_period: 1m
