# shellcheck shell=bash
# miniupnpd and coturn for `router` and `internet`. They are only unpacked, since their packages would start services.

ensure_router_programs() {
    local package missing=()
    { is_installed miniupnpc && is_installed natpmpc; } || install_debian miniupnpc natpmpc
    [ ! -x "$RUN_DIR/router/usr/bin/turnserver" ] || ! has wg || ! has wireguard-go || return 0
    update_debian
    for package in nftables wireguard-{go,tools} $(apt-cache depends miniupnpd-nftables coturn | sed -n 's/^ *Depends: \(lib.*\)/\1/p'); do
        is_installed "$package" || missing+=("$package")
    done
    install_debian "${missing[@]}"
    unpack_into "$RUN_DIR/router" miniupnpd-nftables coturn
}
