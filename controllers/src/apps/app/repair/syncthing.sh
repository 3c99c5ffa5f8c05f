#!/bin/sh
# Rebuilds Syncthing's index, without a network. With the restored index, Syncthing would take files that were not restored
# for deleted, and delete them on every device. The arguments are the service's own, which may name its directories.
set -eu
previous=
for word; do
    case $word in -*=*) previous=${word%%=*} word=${word#*=} ;; esac
    case $previous in
    -home | --home | -H) export STHOMEDIR="$word" ;;
    -config | --config | -C) export STCONFDIR="$word" ;;
    -data | --data | -D) export STDATADIR="$word" ;;
    esac
    previous=$word
done
# The image of linuxserver.io names its directory only in its start script.
if [ -e /config/config.xml ]; then home=/config; else home=/var/syncthing/config; fi
config=${STCONFDIR:-${STHOMEDIR:-$home}}
data=${STDATADIR:-$config}
unset STHOMEDIR STCONFDIR STDATADIR STGUIADDRESS
if [ -d "$config" ] && [ ! -x "$config" ]; then
    echo "The user $(id -u) cannot open $config; check PUID and PGID" >&2
    exit 1
fi
# It has never run.
[ -e "$config/config.xml" ] || exit 0

case $(syncthing --version) in
'syncthing v1.'*) syncthing --reset-database --config="$config" --data="$data" ;;
*) syncthing debug reset-database --config="$config" --data="$data" ;;
esac

# The first scan dates each file as the latest change of the scanning device. Under the server's own device ID, a restored
# file would therefore overwrite a newer version that the server has sent out since. Under a temporary ID the two are in
# conflict, and Syncthing keeps both.
identity=$(mktemp -d)
cp "$config/config.xml" "$identity/"
STNOUPGRADE=1 syncthing serve --config="$identity" --data="$data" --gui-address=http://127.0.0.1:8385 --gui-apikey=repair \
    --no-browser --no-restart --unpaused &
server=$!
post() { curl -sS -o /dev/null -w '%{http_code}' -X POST -H 'X-API-Key: repair' "http://127.0.0.1:8385/rest/$1"; }
until post system/ping >/dev/null 2>&1; do
    kill -0 "$server"
    sleep 1
done
# A folder may still be starting. One that keeps failing has the same error in the service, which shows it.
for _ in 1 2 3; do
    status=$(post db/scan)
    [ "$status" != 200 ] || break
    sleep 2
done
post system/shutdown >/dev/null
wait "$server"
