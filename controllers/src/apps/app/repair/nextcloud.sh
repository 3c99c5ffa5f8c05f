#!/bin/sh
# Gives Nextcloud a new data fingerprint, so that sync clients upload the files that it lacks instead of deleting them.
set -u
occ() { php /var/www/html/occ "$@" --no-interaction; }
config=/var/www/html/config
attempts=0
# The database may still be starting.
until occ maintenance:data-fingerprint; do
    # A Nextcloud that is not installed yet has no clients.
    if [ -x "$config" ] || [ ! -e "$config" ]; then [ -e "$config/config.php" ] || exit 0; fi
    case $(occ status --output=json) in *'"installed":false'*) exit 0 ;; esac
    attempts=$((attempts + 1))
    [ "$attempts" -lt 60 ] || exit 1
    sleep 5
done
