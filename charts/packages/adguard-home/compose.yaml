services:
  adguard-home:
    image: adguard/adguardhome:v0.107.79
    restart: unless-stopped
    entrypoint: ["/bin/sh", "/first-start.sh"]
    # Otherwise the setup uses port 3000, and the app moves to port 80 afterwards.
    command:
      - --no-check-update
      - --config
      - /opt/adguardhome/conf/AdGuardHome.yaml
      - --work-dir
      - /opt/adguardhome/work
      - --web-addr
      - 0.0.0.0:80
    environment:
      TZ: ${TZ:-Etc/UTC}
      FIRST_PASSWORD: ${ADMIN_PASSWORD:?set a password of at least 8 letters and digits}
    configs:
      - source: first-start
        target: /first-start.sh
    ports:
      - "8080:80"
      - "53:53/udp"
      - "53:53/tcp"
    volumes:
      - ./config:/opt/adguardhome/conf
      - ./work:/opt/adguardhome/work
    # The pages answer before the setup, which writes the settings.
    healthcheck:
      test: ["CMD-SHELL", "test -s /opt/adguardhome/conf/AdGuardHome.yaml && wget -q -O /dev/null http://127.0.0.1/login.html"]
      interval: 15s
      timeout: 10s
      retries: 5
      start_period: 1m

configs:
  # Without settings, the first visitor would choose the password. The script answers the questions of the setup instead.
  first-start:
    content: |
      setup=$$(printf '{"username": "admin", "password": "%s", %s, %s}' "$$FIRST_PASSWORD" \
        '"web": {"ip": "0.0.0.0", "port": 80}' '"dns": {"ip": "0.0.0.0", "port": 53}')
      until [ -e /opt/adguardhome/conf/AdGuardHome.yaml ]; do
        sleep 1
        wget -q -O /dev/null --header 'Content-Type: application/json' --post-data "$$setup" \
          http://127.0.0.1/control/install/configure
      done &
      exec /opt/adguardhome/AdGuardHome "$$@"
