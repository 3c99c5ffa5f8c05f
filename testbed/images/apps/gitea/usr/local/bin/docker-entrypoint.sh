#!/bin/sh
# Starts like Gitea's image without root: prepares the folders and the settings, then runs its arguments or the server.
set -e
docker-setup.sh
[ "$#" -gt 0 ] || set -- gitea web
exec "$@"
