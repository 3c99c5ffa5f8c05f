#!/bin/sh
# Starts like the published image: root gives the data to the broker's user.
[ "$(id -u)" != 0 ] || chown -R "${PUID:-1883}:${PGID:-1883}" /mosquitto/data
exec "$@"
