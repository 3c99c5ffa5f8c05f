# shellcheck shell=sh
# A device with its own D-Bus and Avahi, in namespaces of its own: host.sh FOLDER ADDRESS
# It answers commands on its standard input, and ends with it.
folder=$1 address=$2
mount --make-rprivate /
mount -t tmpfs none /run
mkdir /run/dbus /run/avahi-daemon
ip link set lo up

cat >"$folder/avahi.conf" <<CONF
[server]
host-name=$(basename "$folder")
use-ipv6=no
allow-interfaces=eth0
[publish]
publish-workstation=no
publish-hinfo=no
CONF
export DBUS_SYSTEM_BUS_ADDRESS="unix:path=$folder/bus"

start_avahi() {
    avahi-daemon -f "$folder/avahi.conf" --no-rlimits --no-drop-root --no-chroot >>"$folder/avahi.log" 2>&1 &
    avahi=$!
}
stop_avahi() {
    kill "$avahi"
    wait "$avahi"
}

dbus-daemon --system --nofork --nopidfile --address="$DBUS_SYSTEM_BUS_ADDRESS" >"$folder/dbus.log" 2>&1 &
dbus=$!
until [ -S "$folder/bus" ]; do sleep 0.02; done
echo ready
while read -r command argument; do
    case $command in
    network) # The interface exists now.
        ip addr add "$address/24" brd + dev eth0
        # A link-local address would appear at a random moment.
        ip link set eth0 addrgenmode none
        ip link set eth0 up
        start_avahi
        ;;
    ipv6) ip addr add "$argument/64" dev eth0 nodad ;;
    restart) stop_avahi && start_avahi ;;
    stop) stop_avahi ;;
    address)
        ip addr del "$address/24" dev eth0
        ip addr add "$argument/24" brd + dev eth0
        address=$argument
        ;;
    esac
    echo "done"
done
kill "$avahi" "$dbus"
