# In the manner of Syncthing's manual: placeholders for paths, the host network, and the image's rare health check.
---
version: "3"
services:
  syncthing:
    image: syncthing/syncthing
    container_name: syncthing
    hostname: home-syncthing
    network_mode: host
    restart: unless-stopped
    environment:
      - PUID=1000
      - PGID=1000
    volumes:
      - /somewhere/syncthing:/var/syncthing
      - /path/to/music:/media/music
