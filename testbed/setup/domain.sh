# shellcheck shell=bash
# Knot and Pebble for domain-servers. They are only unpacked, since Knot's package would start a name server.

ensure_domain_servers() {
    local library missing=()
    [ ! -x "$RUN_DIR/domain/usr/sbin/knotd" ] || [ ! -x "$RUN_DIR/domain/pebble" ] || return 0
    update_debian
    for library in openssl $(apt-cache depends knot | sed -n 's/^ *Depends: \(lib.*\)/\1/p'); do
        is_installed "$library" || missing+=("$library")
    done
    install_debian "${missing[@]}"
    unpack_into "$RUN_DIR/domain" knot
    # Debian 12's Pebble suggests no time for a renewal.
    unpack_from_release pebble "$RUN_DIR/domain" trixie || fail "cannot get Pebble from Debian 13"
}
