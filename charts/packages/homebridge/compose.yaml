services:
  homebridge:
    image: homebridge/homebridge:2026-06-24
    restart: unless-stopped
    entrypoint: ["/bin/sh", "/first-start.sh"]
    environment:
      TZ: ${TZ:-Etc/UTC}
      FIRST_PASSWORD: ${ADMIN_PASSWORD:?set a password of at least 8 letters and digits}
      # Homebridge announces itself; a second Avahi would compete with that of the machine.
      ENABLE_AVAHI: "0"
    configs:
      - source: first-start
        target: /first-start.sh
    ports:
      - "8581:8581"
    volumes:
      - ./data:/homebridge
    # The first start downloads Homebridge.
    healthcheck:
      test: ["CMD", "curl", "-fsS", "-o", "/dev/null", "http://127.0.0.1:8581/"]
      interval: 15s
      timeout: 10s
      retries: 5
      start_period: 10m

configs:
  # Without this file the first visitor becomes the administrator, who can run any code as a plugin.
  first-start:
    content: |
      set -e
      if [ ! -e /homebridge/auth.json ]; then
        PATH=/opt/homebridge/bin:$$PATH node > /homebridge/auth.json.new <<'END'
      const crypto = require('crypto');
      const salt = crypto.randomBytes(32).toString('hex');
      const hashedPassword = crypto.pbkdf2Sync(process.env.FIRST_PASSWORD, salt, 1000, 64, 'sha512').toString('hex');
      console.log(JSON.stringify([{ id: 1, username: 'admin', name: 'Administrator', hashedPassword, salt, admin: true }]));
      END
        mv /homebridge/auth.json.new /homebridge/auth.json
      fi
      exec /init
