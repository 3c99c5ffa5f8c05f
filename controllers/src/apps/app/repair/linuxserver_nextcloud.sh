#!/bin/sh
# Gives Nextcloud a new data fingerprint in the image of linuxserver.io. That image has no working `occ` until its start
# scripts have run, and those start the web server too. So this changes the setting `data-fingerprint` itself.
set -eu
directory=/config/www/nextcloud/config
for path in /config /config/www /config/www/nextcloud "$directory"; do
    if [ -d "$path" ] && [ ! -x "$path" ]; then
        echo "The user $(id -u) cannot open $path; check PUID and PGID" >&2
        exit 1
    fi
done
# A Nextcloud that is not installed yet has no clients.
[ -s "$directory/config.php" ] || exit 0

# Nextcloud would load a name that ends in `.config.php`.
new=$directory/config.php.hearth-repair
cp -p "$directory/config.php" "$new"
# The last assignment counts, and Nextcloud merges it into the array when it next saves its settings.
sed -i -e "/^\$CONFIG\['data-fingerprint'\]/d" -e 's/?>[[:space:]]*$//' "$new"
printf "\n\$CONFIG['data-fingerprint'] = '%s';\n" "$(head -c 32 /dev/urandom | md5sum | cut -c 1-32)" >>"$new"
php -l "$new"
sync "$new"
mv "$new" "$directory/config.php"
sync "$directory"
