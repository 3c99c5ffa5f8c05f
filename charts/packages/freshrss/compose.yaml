services:
  freshrss:
    image: freshrss/freshrss:1.31.2
    restart: unless-stopped
    command: ["/bin/sh", "/start.sh"]
    # TRUSTED_PROXY stays unset. With it, FreshRSS's HTTP authentication would accept a username from a request header.
    environment:
      TZ: ${TZ:-Etc/UTC}
      BASE_URL: ${HEARTH_APP_URL:-http://localhost:8080}
      # Without this schedule, feeds are refreshed only while the web UI is open.
      CRON_MIN: "13,43"
      # Only used for the first start.
      FRESHRSS_INSTALL: --default-user admin --auth-type form --db-type sqlite --api-enabled
      # Only used if there is no account of this name.
      FRESHRSS_USER: --user admin --password ${ADMIN_PASSWORD:?set a password of letters and digits} --no-default-feeds
    configs:
      - source: start
        target: /start.sh
    ports:
      - "8080:80"
    volumes:
      - ./data:/var/www/FreshRSS/data
      - ./cache:/var/www/FreshRSS/data/cache
      - ./extensions:/var/www/FreshRSS/extensions
    # Apache starts only after the installation.
    healthcheck:
      test: ["CMD", "php", "cli/health.php"]
      interval: 15s
      timeout: 10s
      retries: 5
      start_period: 1m

configs:
  # The image runs this script after the installation. FreshRSS has no variable for its URL, and without one it shows a wrong
  # API URL for mobile apps.
  start:
    content: |
      su www-data -s /bin/sh -c 'php cli/reconfigure.php --base-url "$$BASE_URL"' || exit
      cron || exit
      . /etc/apache2/envvars
      exec apache2 -D FOREGROUND
