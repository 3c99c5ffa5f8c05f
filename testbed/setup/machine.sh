# shellcheck shell=bash
# Installs and starts what the tests on real backends need.

# Enough for a server with an app behind Caddy.
prepare_docker() {
    ensure_basics
    ensure_packages
    ensure_servers
    ensure_caddy
    ensure_restic
    ensure_docker
    ensure_registry
    ensure_images
    write_machine_env
}

prepare_machine() {
    prepare_docker
    step "servers and tools"
    ensure_backup_programs
    ensure_disk_programs
    ensure_domain_servers
    ensure_notification_servers
    ensure_promtool
    ensure_tunnel_programs
    ensure_git_programs
    ensure_family_images
}

# The servers of restic's targets: REST, S3 and SFTP.
ensure_backup_programs() {
    ensure_tool restic-rest-server
    ensure_tool rclone
    ln --symbolic --force "$RUN_DIR/servers/usr/sbin/sshd" "$RUN_DIR/bin/sshd"
}

# Servers for ntfy and SMTP. Neither installs a service; tests start them on the loopback.
ensure_notification_servers() {
    ensure_tool ntfy
    is_installed python3-aiosmtpd || install_debian python3-aiosmtpd
}

# Unpacked, because installing the package would start Prometheus. Debian 13 has promtool in a package of its own.
ensure_promtool() {
    [ ! -x "$RUN_DIR/bin/promtool" ] || return 0
    local package=prometheus
    ! apt-cache show promtool 2>/dev/null | grep --quiet '^Package:' || package=promtool
    unpack_only "$package" promtool
}

# Hearth runs Debian's git, whichever one is on the PATH.
ensure_git_programs() {
    local package missing=()
    for package in bubblewrap git openssl python3; do is_installed "$package" || missing+=("$package"); done
    install_debian "${missing[@]}"
    ensure_tool sops
}

# None of them installs a service.
ensure_tunnel_programs() {
    local package missing=()
    for package in wireguard-tools wireguard-go dnsmasq-base; do is_installed "$package" || missing+=("$package"); done
    install_debian "${missing[@]}"
}

ensure_boxes() {
    step "box images"
    ensure_box_images debian-12
    ensure_box_images docker-28
    ensure_runc
}

# What the real suites look for.
write_machine_env() {
    cat >"$RUN_DIR/machine.env" <<ENV
export PATH='$RUN_DIR/bin':"\$PATH"
export HEARTH_TEST_DOCKER='$DOCKER_HOST'
export HEARTH_TEST_CADDY='$(readlink -f "$RUN_DIR/bin/caddy")'
export HEARTH_TEST_CADDY_IMAGE='$CADDY_IMAGE'
export HEARTH_TEST_BUSYBOX='$(readlink -f "$(command -v busybox)")'
export HEARTH_TEST_REGISTRY='$REGISTRY'
export HEARTH_TEST_IMAGE_PREFIX='$IMAGE_PREFIX'
export HEARTH_TEST_SERVERS='$RUN_DIR/servers'
export HEARTH_TEST_BINARY='$(built_hearth)'
ENV
    # shellcheck source=/dev/null
    source "$RUN_DIR/machine.env"
    note "the real tests read $RUN_DIR/machine.env"
}
