services:
  navidrome:
    image: deluan/navidrome:0.63.2
    restart: unless-stopped
    environment:
      TZ: ${TZ:-Etc/UTC}
      ND_MUSICFOLDER: /media/music
      # Only used when the database is created.
      ND_DEVAUTOCREATEADMINPASSWORD: ${ADMIN_PASSWORD:?set a password}
    ports:
      - "4533:4533"
    volumes:
      - ./data:/data
    # The image declares a volume for music, which would stay empty.
    tmpfs:
      - /music:size=1m
    healthcheck:
      test: ["CMD", "wget", "-q", "-O", "/dev/null", "http://127.0.0.1:4533/ping"]
      interval: 15s
      timeout: 10s
      retries: 5
      start_period: 1m
