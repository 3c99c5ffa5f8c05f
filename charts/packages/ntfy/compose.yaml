services:
  ntfy:
    image: binwiederhier/ntfy:v2.27.0
    restart: unless-stopped
    entrypoint: ["/bin/sh", "/first-start.sh"]
    environment:
      TZ: ${TZ:-Etc/UTC}
      FIRST_PASSWORD: ${ADMIN_PASSWORD:?set a password}
      NTFY_BASE_URL: ${HEARTH_APP_URL:-http://localhost}
      # The limits for requests and wrong passwords apply to each device, not to all of them together.
      NTFY_BEHIND_PROXY: "true"
      NTFY_AUTH_FILE: /var/lib/ntfy/user.db
      NTFY_AUTH_DEFAULT_ACCESS: ${VISITOR_ACCESS:-deny-all}
      NTFY_ENABLE_LOGIN: "true"
      NTFY_CACHE_FILE: /var/lib/ntfy/messages.db
      NTFY_ATTACHMENT_CACHE_DIR: /var/cache/ntfy
      NTFY_UPSTREAM_BASE_URL: ${IPHONE_RELAY:-}
      HEARTH_MAIL_HOST: ${HEARTH_MAIL_HOST:-}
      HEARTH_MAIL_PORT: ${HEARTH_MAIL_PORT:-}
      HEARTH_MAIL_SECURITY: ${HEARTH_MAIL_SECURITY:-}
      HEARTH_MAIL_USER: ${HEARTH_MAIL_USER:-}
      HEARTH_MAIL_PASSWORD: ${HEARTH_MAIL_PASSWORD:-}
      HEARTH_MAIL_FROM: ${HEARTH_MAIL_FROM:-}
    configs:
      - source: first-start
        target: /first-start.sh
    ports:
      - "80:80"
    volumes:
      - ./data:/var/lib/ntfy
      - ./attachments:/var/cache/ntfy
    healthcheck:
      test: ["CMD-SHELL", "wget -q -O - http://127.0.0.1:80/v1/health | grep -q '\"healthy\":true'"]
      interval: 15s
      timeout: 10s
      retries: 5
      start_period: 1m

configs:
  # The commands for accounts refuse to create their file, but accept an empty one. The list always has the visitor `*`.
  first-start:
    content: |
      set -e
      touch "$$NTFY_AUTH_FILE"
      accounts=$$(ntfy user list 2>&1) || { echo "$$accounts" >&2; exit 1; }
      if ! echo "$$accounts" | grep -q '^user [^*]'; then
        NTFY_PASSWORD=$$FIRST_PASSWORD ntfy user add --role=admin admin
      fi
      unset FIRST_PASSWORD
      if [ "$$HEARTH_MAIL_SECURITY" = tls ]; then
        echo "ntfy sends no mail, because it does not support TLS from the first byte; enter the mail server with STARTTLS" >&2
      elif [ -n "$$HEARTH_MAIL_HOST" ]; then
        case $$HEARTH_MAIL_HOST in *:*) host=[$$HEARTH_MAIL_HOST] ;; *) host=$$HEARTH_MAIL_HOST ;; esac
        export NTFY_SMTP_SENDER_ADDR="$$host:$$HEARTH_MAIL_PORT" NTFY_SMTP_SENDER_FROM="$$HEARTH_MAIL_FROM" \
          NTFY_SMTP_SENDER_USER="$$HEARTH_MAIL_USER" NTFY_SMTP_SENDER_PASS="$$HEARTH_MAIL_PASSWORD"
      fi
      exec ntfy serve
