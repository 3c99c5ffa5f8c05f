services:
  mealie:
    image: ghcr.io/mealie-recipes/mealie:v3.33.0
    restart: unless-stopped
    # The image's own user. Our start script creates the database, so it must not run as root.
    user: "911:911"
    entrypoint: ["/bin/sh", "/with-mail.sh"]
    command: ["/bin/sh", "/start.sh"]
    environment:
      TZ: ${TZ:-Etc/UTC}
      BASE_URL: ${HEARTH_APP_URL:-http://localhost:9000}
      ALLOW_SIGNUP: "false"
      FIRST_PASSWORD: ${ADMIN_PASSWORD:?set a password}
      HEARTH_MAIL_HOST: ${HEARTH_MAIL_HOST:-}
      HEARTH_MAIL_PORT: ${HEARTH_MAIL_PORT:-}
      HEARTH_MAIL_SECURITY: ${HEARTH_MAIL_SECURITY:-}
      HEARTH_MAIL_USER: ${HEARTH_MAIL_USER:-}
      HEARTH_MAIL_PASSWORD: ${HEARTH_MAIL_PASSWORD:-}
      HEARTH_MAIL_FROM: ${HEARTH_MAIL_FROM:-}
    configs:
      - source: with-mail
        target: /with-mail.sh
      - source: start
        target: /start.sh
    ports:
      - "9000:9000"
    # Restoring one of Mealie's own backups deletes the directories for photos, so they can't be separate volumes.
    volumes:
      - ./data:/app/data
      - ./backups:/app/data/backups
    # The server responds only after the migrations, and this path reads the database.
    healthcheck:
      test: ["CMD", "curl", "-fsS", "-o", "/dev/null", "http://127.0.0.1:9000/api/app/about"]
      interval: 15s
      timeout: 10s
      retries: 5
      start_period: 3m

configs:
  # Mealie creates its admin with a published password, and has no setting for another. This script replaces that password
  # before the server listens. It also replaces the email address, or the sign-in page would still suggest the old password.
  start:
    content: |
      set -e
      [ -e /app/data/mealie.db ] || rm -f /app/data/.password-set
      if [ ! -e /app/data/.password-set ]; then
        python <<'END'
      import os
      from mealie.core.security.hasher import get_hasher
      from mealie.db import init_db
      from mealie.db.db_setup import session_context
      from mealie.db.models.users.users import User
      init_db.main()
      with session_context() as session:
          for user in session.query(User).filter_by(username="admin").all():
              if get_hasher().verify("MyPassword", user.password):
                  user.password = get_hasher().hash(os.environ["FIRST_PASSWORD"])
                  if user.email == "changeme@example.com":
                      user.email, user.full_name = "admin@example.com", "Admin"
          session.commit()
      END
        touch /app/data/.password-set
      fi
      unset FIRST_PASSWORD
      exec /app/run.sh
  # Mealie's TLS means STARTTLS.
  with-mail:
    content: |
      if [ -n "$$HEARTH_MAIL_HOST" ]; then
        case $$HEARTH_MAIL_SECURITY in tls) SMTP_AUTH_STRATEGY=SSL ;; none) SMTP_AUTH_STRATEGY=NONE ;; *) SMTP_AUTH_STRATEGY=TLS ;; esac
        export SMTP_AUTH_STRATEGY SMTP_HOST="$$HEARTH_MAIL_HOST" SMTP_PORT="$$HEARTH_MAIL_PORT" SMTP_FROM_EMAIL="$$HEARTH_MAIL_FROM" \
          SMTP_USER="$$HEARTH_MAIL_USER" SMTP_PASSWORD="$$HEARTH_MAIL_PASSWORD"
      fi
      exec "$$@"
