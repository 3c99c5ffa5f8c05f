services:
  minecraft:
    image: itzg/minecraft-server:2026.8.1-java25
    restart: unless-stopped
    # The server saves the world when it stops.
    stop_grace_period: 2m
    entrypoint: ["/bin/sh", "/with-lists.sh"]
    environment:
      TZ: ${TZ:-Etc/UTC}
      # Otherwise the image kills the server after 60 seconds, even while it is saving.
      STOP_DURATION: "110"
      EULA: ${EULA:-false}
      # The question has a number as its default. A world with an empty answer must not go back to that.
      VERSION: ${GAME_VERSION:-LATEST}
      MEMORY: ${GAME_MEMORY:-1G}
      MODE: ${GAME_MODE:-survival}
      DIFFICULTY: ${DIFFICULTY:-easy}
      WHITELIST: ${WHITELIST:-}
      OPS: ${OPS:-}
      # By default the image only adds names.
      EXISTING_WHITELIST_FILE: SYNCHRONIZE
      EXISTING_OPS_FILE: SYNCHRONIZE
    configs:
      - source: with-lists
        target: /with-lists.sh
    ports:
      - "25565:25565"
    volumes:
      - ./world:/data

configs:
  # The image's start script would turn the whitelist on for an empty list, and leaves the files alone without a list.
  # Removing the last player must not open the server to everyone.
  with-lists:
    content: |
      set -e
      if [ -z "$$WHITELIST" ]; then
        unset WHITELIST
        if grep -qs '^white-list=true' /data/server.properties; then export ENABLE_WHITELIST=true; fi
        if [ -f /data/whitelist.json ]; then echo '[]' > /data/whitelist.json; fi
      fi
      if [ -z "$$OPS" ]; then
        unset OPS
        if [ -f /data/ops.json ]; then echo '[]' > /data/ops.json; fi
      fi
      exec /image/scripts/start
