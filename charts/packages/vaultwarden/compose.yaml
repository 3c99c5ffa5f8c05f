services:
  vaultwarden:
    image: vaultwarden/server:1.37.2
    restart: unless-stopped
    environment:
      TZ: ${TZ:-Etc/UTC}
      DOMAIN: ${HEARTH_APP_URL:-http://localhost:8080}
      SIGNUPS_ALLOWED: ${SIGNUPS_ALLOWED:-true}
      PUBLIC_SIGNUPS: ${PUBLIC_SIGNUPS:-false}
      HEARTH_APP_PUBLIC: ${HEARTH_APP_PUBLIC:-false}
      # The limit for wrong passwords applies to each device, not to all of them together.
      IP_HEADER: X-Forwarded-For
      IP_HEADER_TRUSTED_PROXIES: ${HEARTH_PROXY_NETWORK:-172.16.0.0/12}
      HEARTH_MAIL_HOST: ${HEARTH_MAIL_HOST:-}
      HEARTH_MAIL_PORT: ${HEARTH_MAIL_PORT:-}
      HEARTH_MAIL_SECURITY: ${HEARTH_MAIL_SECURITY:-}
      HEARTH_MAIL_USER: ${HEARTH_MAIL_USER:-}
      HEARTH_MAIL_PASSWORD: ${HEARTH_MAIL_PASSWORD:-}
      HEARTH_MAIL_FROM: ${HEARTH_MAIL_FROM:-}
    configs:
      - source: with-mail
        target: /etc/vaultwarden.d/with-mail.sh
      - source: sign-ups
        target: /etc/vaultwarden.d/sign-ups.sh
    ports:
      - "8080:80"
    volumes:
      - ./data:/data
    healthcheck:
      test: ["CMD", "/healthcheck.sh"]
      interval: 15s
      timeout: 10s
      retries: 5
      start_period: 1m

configs:
  # The start script of the image includes this one. Vaultwarden does not start with only a part of the settings for mail.
  with-mail:
    content: |
      if [ -n "$$HEARTH_MAIL_HOST" ]; then
        case $$HEARTH_MAIL_SECURITY in tls) SMTP_SECURITY=force_tls ;; none) SMTP_SECURITY=off ;; *) SMTP_SECURITY=starttls ;; esac
        export SMTP_SECURITY SMTP_HOST="$$HEARTH_MAIL_HOST" SMTP_PORT="$$HEARTH_MAIL_PORT" SMTP_FROM="$$HEARTH_MAIL_FROM"
        [ -z "$$HEARTH_MAIL_USER" ] || export SMTP_USERNAME="$$HEARTH_MAIL_USER" SMTP_PASSWORD="$$HEARTH_MAIL_PASSWORD"
      fi
  # Invited users can still create an account.
  sign-ups:
    content: |
      if [ "$$HEARTH_APP_PUBLIC" = true ] && [ "$$PUBLIC_SIGNUPS" != true ]; then export SIGNUPS_ALLOWED=false; fi
