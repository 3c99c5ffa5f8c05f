services:
  gitea:
    # The variant without root has an SSH server of its own, which needs no further capability.
    image: gitea/gitea:1.27.2-rootless
    restart: unless-stopped
    user: "1000:1000"
    command: ["/bin/sh", "/first-start.sh"]
    # Gitea waits up to 60 seconds for running requests, such as a push, before it closes its queues and database.
    stop_grace_period: 75s
    environment:
      TZ: ${TZ:-Etc/UTC}
      FIRST_PASSWORD: ${ADMIN_PASSWORD:?set a password}
      GITEA__service__DISABLE_REGISTRATION: ${DISABLE_REGISTRATION:-true}
      OIDC_ISSUER: ${HEARTH_OIDC_ISSUER:-}
      OIDC_CLIENT_ID: ${HEARTH_OIDC_CLIENT_ID:-}
      OIDC_CLIENT_SECRET: ${HEARTH_OIDC_CLIENT_SECRET:-}
      GITEA__oauth2_client__ENABLE_AUTO_REGISTRATION: ${HEARTH_OIDC_ISSUER:+true}
      HEARTH_MAIL_HOST: ${HEARTH_MAIL_HOST:-}
      HEARTH_MAIL_PORT: ${HEARTH_MAIL_PORT:-}
      HEARTH_MAIL_SECURITY: ${HEARTH_MAIL_SECURITY:-}
      HEARTH_MAIL_USER: ${HEARTH_MAIL_USER:-}
      HEARTH_MAIL_PASSWORD: ${HEARTH_MAIL_PASSWORD:-}
      HEARTH_MAIL_FROM: ${HEARTH_MAIL_FROM:-}
      GITEA__database__DB_TYPE: sqlite3
      GITEA__security__INSTALL_LOCK: "true"
      GITEA__security__SECRET_KEY: ${SECRET_KEY:?set a long random text}
      GITEA__server__ROOT_URL: ${HEARTH_APP_URL:-http://localhost:3000}/
      GITEA__server__DOMAIN: ${HEARTH_APP_HOST:-localhost}
      GITEA__server__SSH_DOMAIN: ${HEARTH_PORTS_HOST:-localhost}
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
  # only if there is no account at all. Gitea keeps the sign-in with Hearth in its database, and saves it only while the
  # issuer answers, which may be later after a boot. The mail server goes into a temporary copy of the settings, so that
  # its password is in no backup, and the owner's own mail settings apply again without it.
  first-start:
    content: |
      set -e
      # A power cut or a frozen backup can leave one of Git's lock files, which would reject every push to its branch.
      find /var/lib/gitea/git/repositories -path '*.git/objects/??' -prune -o -type f -name '*.lock' -exec rm {} + \
        2>/dev/null || true
      gitea -c "$$GITEA_APP_INI" migrate
      accounts=$$(gitea -c "$$GITEA_APP_INI" admin user list)
      if ! echo "$$accounts" | grep -Eq '^[0-9]+[[:space:]]'; then
        gitea -c "$$GITEA_APP_INI" admin user create --admin --username admin --email admin@example.com \
          --password "$$FIRST_PASSWORD" --must-change-password=false
      fi
      unset FIRST_PASSWORD
      auth() { gitea -c "$$GITEA_APP_INI" admin auth "$$@"; }
      use_hearth() {
        sources=$$(auth list) || return
        id=$$(echo "$$sources" | awk '$$2 == "Hearth" && $$3 == "OAuth2" { print $$1 }')
        if [ -z "$$OIDC_ISSUER" ]; then
          # Gitea refuses this while accounts use it, so nobody loses theirs.
          [ -z "$$id" ] || auth delete --id "$$id" || true
          return 0
        fi
        discovery=$$OIDC_ISSUER/.well-known/openid-configuration
        curl -fsS --max-time 5 --output /dev/null "$$discovery" || return
        if [ -n "$$id" ]; then set -- update-oauth --id "$$id"; else set -- add-oauth; fi
        auth "$$@" --name Hearth --provider openidConnect --auto-discover-url "$$discovery" \
          --key "$$OIDC_CLIENT_ID" --secret "$$OIDC_CLIENT_SECRET" --group-claim-name groups --admin-group admins
      }
      if ! use_hearth; then
        until sleep 10 && use_hearth; do :; done &
      fi
      settings=$$GITEA_APP_INI
      if [ -n "$$HEARTH_MAIL_HOST" ]; then
        case $$HEARTH_MAIL_SECURITY in tls) protocol=smtps ;; none) protocol=smtp ;; *) protocol=smtp+starttls ;; esac
        settings=$${GITEA_TEMP:-/tmp}/with-mail.ini
        {
          cat "$$GITEA_APP_INI"
          printf '\n[mailer]\n'
          # Between three quotes, every character stands for itself.
          printf '%s = """%s"""\n' ENABLED true PROTOCOL "$$protocol" SMTP_ADDR "$$HEARTH_MAIL_HOST" \
            SMTP_PORT "$$HEARTH_MAIL_PORT" USER "$$HEARTH_MAIL_USER" PASSWD "$$HEARTH_MAIL_PASSWORD" FROM "$$HEARTH_MAIL_FROM"
        } > "$$settings"
      fi
      unset HEARTH_MAIL_PASSWORD
      exec gitea -c "$$settings" web
