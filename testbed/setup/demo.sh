# shellcheck shell=bash
# Starts the server of testbed/run in a session of its own, and stops it with everything that it needs.

# The data, Docker names and subnets differ from the package's, so that it finds a fresh machine afterward.
DATA_DIR=${HEARTH_DATA_DIR:-}
NAME_PREFIX=${HEARTH_NAME_PREFIX:-demo}
NETWORK_POOL=${HEARTH_NETWORK_POOL:-10.87.0.0/16}
LISTEN=${HEARTH_LISTEN:-}
EDGE_HTTP_PORT=${HEARTH_EDGE_HTTP_PORT:-80}
EDGE_HTTPS_PORT=${HEARTH_EDGE_HTTPS_PORT:-443}
export NETWORK_POOL EDGE_HTTP_PORT EDGE_HTTPS_PORT

# Lists the systemd units that were not running before the demo.
STARTED_UNITS=$RUN_DIR/demo.units
DOCKER_UNITS=(docker.socket docker.service containerd.service)
# Samba comes first, because it would start Avahi again.
OTHER_UNITS=(smbd.service nmbd.service avahi-daemon.socket avahi-daemon.service)

# serve_hearth NAME ARGS...: starts this build with these arguments, unless it
# already runs so. NAME is "hearth" with real backends and "fake" with fake ones.
serve_hearth() {
    local name=$1
    shift
    step "starting Hearth"
    if ! is_current "$name" "$*"; then
        stop_own "$name" hearth 20
        can_listen "${LISTEN%:*}" "${LISTEN##*:}" ||
            fail "$LISTEN is taken by another program; choose another with --listen"
        echo "$*" >"$RUN_DIR/$name.args"
        start_own "$name" "$HEARTH" "$@"
    fi
    until_true 60 is_ready_or_dead "$name"
    is_ready >/dev/null || fail "Hearth is not ready at https://$LISTEN/readyz; see $RUN_DIR/$name.log"
    HEARTH_KUBECONFIG=$DATA_DIR/admin.kubeconfig
    export HEARTH_KUBECONFIG
    note "Hearth answers on https://$LISTEN, its log is $RUN_DIR/$name.log"
}

# A binary that was built again since shows as deleted.
is_current() {
    runs "$RUN_DIR/$1.pid" hearth &&
        [ "$(readlink "/proc/$(cat "$RUN_DIR/$1.pid")/exe")" = "$(readlink -f "$HEARTH")" ] &&
        [ "$(cat "$RUN_DIR/$1.args" 2>/dev/null)" = "$2" ]
}

# Its certificate is from its own new authority, which curl does not know.
is_ready() { curl --insecure --fail --silent --max-time 5 "https://$LISTEN/readyz"; }

is_ready_or_dead() { is_ready || ! is_alive "$(cat "$RUN_DIR/$1.pid")"; }

# edge_port WANTED NAME: the port wanted, unless another program has it; then a
# free one, the same at each run.
edge_port() {
    local port kept=$RUN_DIR/edge-$2.port
    for port in "$1" "$(cat "$kept" 2>/dev/null)" "$(free_port)"; do
        if [ -n "$port" ] && { can_listen 0.0.0.0 "$port" || is_our_edge "$port"; }; then break; fi
    done
    echo "$port" >"$kept"
    [ "$port" = "$1" ] || note "port $1 is taken by another program: using $port for $2" >&2
    echo "$port"
}

# The proxy is on the host network, where Docker does not know its ports.
is_our_edge() {
    local pid
    pid=$(docker inspect --format '{{.State.Pid}}' "$NAME_PREFIX-system_caddy" 2>/dev/null) &&
        ss --no-header --listening --tcp --numeric --processes "sport = :$1" | grep -q "pid=$pid,"
}

# Before anything is installed, because apt starts the services that it installs.
record_stopped_units() {
    [ -d /run/systemd/system ] || return 0
    local unit
    for unit in "${DOCKER_UNITS[@]}" "${OTHER_UNITS[@]}"; do
        systemctl --quiet is-active "$unit" || echo "$unit"
    done >>"$STARTED_UNITS"
}

# stop_started_units UNIT...
stop_started_units() {
    local unit
    for unit; do
        grep --quiet --no-messages --line-regexp --fixed-strings "$unit" "$STARTED_UNITS" || continue
        ! systemctl --quiet is-active "$unit" || { systemctl --quiet stop "$unit" && note "$unit stopped"; }
    done
}

# The containers are kept, because apps may have written outside their volumes.
stop_containers() {
    local id containers
    mapfile -t containers < <(docker ps --all --quiet --filter label=hearth.dev/uid --filter "name=^/?${1}[-_]")
    for id in "${containers[@]}"; do
        # With this policy, the container would start again together with Docker.
        [ "$(docker inspect --format '{{.HostConfig.RestartPolicy.Name}}' "$id")" != always ] ||
            docker update --restart unless-stopped "$id" >/dev/null
    done
    [ "${#containers[@]}" = 0 ] || { docker stop "${containers[@]}" >/dev/null && note "${#containers[@]} containers stopped"; }
}

# Each record is kept until its step has succeeded, so that a second call can finish the work.
stop_real_demo() {
    [ -e "$RUN_DIR/hearth.args" ] || [ -e "$STARTED_UNITS" ] ||
        { started_here dockerd && [ -e "$RUN_DIR/dockerd.pid" ]; } || return 0
    [ "$(id -u)" = 0 ] || fail "only root can stop the demo on real Docker; run this with sudo"
    local prefix
    stop_own hearth hearth 20
    prefix=$(sed -n 's/.* --name-prefix \([^ ]*\).*/\1/p' "$RUN_DIR/hearth.args" 2>/dev/null) || true
    if [ -n "$prefix" ]; then
        # The containers may still run, or start again with Docker, so their firewall rules must stay.
        docker_answers >/dev/null 2>&1 ||
            fail "Docker is not responding, so the demo's apps can't be stopped; start Docker and run this again"
        stop_containers "$prefix"
        "$TESTBED/machine/remove-firewall-rules" "$prefix"
    fi
    rm -f "$RUN_DIR/hearth.args"
    stop_avahi
    stop_samba
    ! started_here registry || stop_registry
    if [ -e /usr/lib/hearth/launcher ]; then
        note "Docker, Avahi and Samba keep running, because Hearth's package is installed"
    elif [ -n "$(docker ps --quiet 2>/dev/null)" ]; then
        stop_started_units "${OTHER_UNITS[@]}"
        note "Docker keeps running, because other containers use it"
    else
        stop_started_units "${OTHER_UNITS[@]}" "${DOCKER_UNITS[@]}"
        ! started_here dockerd || stop_docker
    fi
    rm -f "$STARTED_UNITS"
}
