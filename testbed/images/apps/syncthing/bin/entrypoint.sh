#!/bin/sh
# Starts like Syncthing's image: root gives only the home folder itself to the user of PUID and PGID, and becomes them.
[ "$(id -u)" = 0 ] || exec "$@"
chown "$PUID:$PGID" "$HOME"
exec s6-applyuidgid -u "$PUID" -g "$PGID" -G '' "$@"
