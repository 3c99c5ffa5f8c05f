#!/bin/sh
# The trial of an address: `begin` applies it and waits, and `finish` keeps it or puts the former one back.
# The unit sets the variables in upper case. ADDRESS is empty for DHCP. SOURCE is the file of ifupdown or
# systemd-networkd, or the connection of NetworkManager.
set -u
umask 022
here=$(dirname "$0")
# Of two files with the same name, networkd reads the one in /etc. So this name sorts first.
networkd_trial=/run/systemd/network/00-hearth-0.network

# Programs ignore the name that ends in ~. The mode is kept, because the file may have the password of a wireless network.
replace() {
    install -D -m "$(stat -c %a "$2" 2>/dev/null || echo 644)" "$1" "$2~" && sync "$2~" && mv "$2~" "$2" && sync "$(dirname "$2")"
}

network_manager() {
    nmcli "$@" ipv4.method "$([ -n "$ADDRESS" ] && echo manual || echo auto)" \
        ipv4.addresses "$ADDRESS" ipv4.gateway "$GATEWAY" ipv4.dns "$NAME_SERVERS"
}

# The reload applies the other file, except to an interface that has failed. Any other must not be configured twice: if
# that interrupts the arrival of a DHCP lease, systemd 252 never sets that address again until networkd is restarted.
networkd() {
    networkctl reload || return
    ! networkctl list --no-legend -- "$INTERFACE" | grep -q ' failed *$' || networkctl reconfigure -- "$INTERFACE"
}

# Arguments: the file that describes the interface now, and the one that is to describe it.
ifupdown() {
    ifdown --force --interfaces "$1" "$INTERFACE"
    ip -4 address flush dev "$INTERFACE"
    timeout 90 ifup --force --interfaces "$2" "$INTERFACE"
}

# A plain file gets its servers only from a DHCP client. The former ones stay behind the new ones, so a power cut during
# the trial leaves a file that works.
set_name_servers() {
    [ -n "$ADDRESS" ] && [ "$MANAGER" != NetworkManager ] && [ ! -L /etc/resolv.conf ] || return 0
    # shellcheck disable=SC2086 # one line for each server
    { printf 'nameserver %s\n' $NAME_SERVERS && cat "$here/resolv.conf"; } | awk '!seen[$0]++' >/etc/resolv.conf
}

apply() {
    cat /etc/resolv.conf >"$here/resolv.conf"
    case $MANAGER in
    NetworkManager) network_manager device modify "$INTERFACE" ;;
    networkd) replace "$here/settings" $networkd_trial && networkd ;;
    ifupdown) ifupdown "$SOURCE" "$here/settings" ;;
    esac && set_name_servers
}

keep() {
    case $MANAGER in
    NetworkManager) network_manager connection modify "$SOURCE" ;;
    networkd) replace "$here/settings" "/etc/systemd/network/00-hearth-$INTERFACE.network" && rm $networkd_trial && networkctl reload ;;
    ifupdown) replace "$here/settings" "$SOURCE" ;;
    esac
}

revert() {
    case $MANAGER in
    NetworkManager) nmcli connection up "$SOURCE" ifname "$INTERFACE" ;;
    networkd) rm -f $networkd_trial && networkd ;;
    ifupdown) ifupdown "$here/settings" "$SOURCE" ;;
    esac
    [ "$MANAGER" = NetworkManager ] || [ -L /etc/resolv.conf ] || cat "$here/resolv.conf" >/etc/resolv.conf
}

if [ "$1" = begin ]; then
    # The answer to the request still has to reach the browser.
    sleep 2
    if ! apply; then
        echo "The machine could not use the new address" >"$here/result"
        exit 1
    fi
    echo $(($(date +%s) + TRIAL_SECONDS)) >"$here/end"
    exec sleep "$TRIAL_SECONDS"
fi

rm -f "$here/end"
if [ -e "$here/confirmed" ] && keep; then
    echo kept >"$here/result"
else
    [ ! -e "$here/confirmed" ] || echo "The machine could not save the new address" >"$here/result"
    [ ! -e "$here/resolv.conf" ] || revert
fi
[ ! -e "$here/result" ] || replace "$here/result" "$RESULT"
rm -r "$here"
