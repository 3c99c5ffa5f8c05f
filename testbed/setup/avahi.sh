# shellcheck shell=bash
# Avahi, which publishes the names of apps on the local network. One that runs
# already is used as it is. Hearth works without it.

SYSTEM_BUS=/run/dbus/system_bus_socket

avahi_runs() { avahi-daemon --check; }

# The socket stays after the bus has stopped.
bus_answers() { dbus-send --system --print-reply --dest=org.freedesktop.DBus / org.freedesktop.DBus.GetId; }

ensure_avahi() {
    step "Avahi"
    avahi_runs || start_avahi
    if until_true 10 avahi_runs; then
        note "Avahi publishes the names of apps on the local network"
    else
        note "Avahi does not run, so other devices cannot find apps by name; see $RUN_DIR/avahi.log"
    fi
}

start_avahi() {
    if [ -d /run/systemd/system ]; then
        quietly systemctl-avahi systemctl start avahi-daemon.service || true
        return
    fi
    if ! bus_answers >/dev/null 2>&1; then
        mkdir -p "${SYSTEM_BUS%/*}"
        start_own dbus dbus-daemon --system --nofork --nopidfile
        until_true 10 bus_answers || return 0
    fi
    start_own avahi avahi-daemon --no-rlimits
}

stop_avahi() {
    stop_own avahi avahi-daemon 10
    stop_own dbus dbus-daemon 10
}
