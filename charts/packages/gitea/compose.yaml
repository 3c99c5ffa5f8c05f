services:
  gitea:
    # The variant without root has an SSH server of its own, which needs no further capability.
    image: gitea/gitea:1.27.2-rootless
    restart: unless-stopped
    user: "1000:1000"
    command: ["/bin/sh", "/first-start.sh"]
    environment:
      TZ: ${TZ:-Etc/UTC}
      FIRST_PASSWORD: ${ADMIN_PASSWORD:?set a password}
      GITEA__service__DISABLE_REGISTRATION: ${DISABLE_REGISTRATION:-true}
      GITEA__database__DB_TYPE: sqlite3
      GITEA__security__INSTALL_LOCK: "true"
      GITEA__security__SECRET_KEY: ${SECRET_KEY:?set a long random text}
      GITEA__server__ROOT_URL: ${HEARTH_APP_URL:-http://localhost:3000}/
      GITEA__server__DOMAIN: ${HEARTH_APP_HOST:-localhost}
      GITEA__server__SSH_DOMAIN: ${HEARTH_APP_HOST:-localhost}
      GITEA__server__SSH_PORT: "2222"
      GITEA__server__SSH_LISTEN_PORT: "2222"
    configs:
      - source: first-start
        target: /first-start.sh
    ports:
      - "3000:3000"
      - "2222:2222"
    volumes:
      - ./data:/var/lib/gitea
      - ./config:/etc/gitea
    healthcheck:
      test: ["CMD", "curl", "-fsS", "http://127.0.0.1:3000/api/healthz"]
      interval: 15s
      timeout: 10s
      retries: 5
      start_period: 1m

configs:
  # The image writes the settings and then runs this script. It creates the administrator before the pages answer, and
  # only if there is no account at all.
  first-start:
    content: |
      set -e
      gitea -c "$$GITEA_APP_INI" migrate
      accounts=$$(gitea -c "$$GITEA_APP_INI" admin user list)
      if ! echo "$$accounts" | grep -Eq '^[0-9]+[[:space:]]'; then
        gitea -c "$$GITEA_APP_INI" admin user create --admin --username admin --email admin@example.com \
          --password "$$FIRST_PASSWORD" --must-change-password=false
      fi
      unset FIRST_PASSWORD
      exec gitea -c "$$GITEA_APP_INI" web
