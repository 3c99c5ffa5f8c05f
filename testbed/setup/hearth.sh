# shellcheck shell=bash
# Builds Hearth, starts it in a session of its own, and stops it again.

# Each can be set from outside, or by the flag of testbed/run of the same name.
DATA_DIR=${HEARTH_DATA_DIR:-/var/lib/hearth}
LISTEN=${HEARTH_LISTEN:-}
EDGE_HTTP_PORT=${HEARTH_EDGE_HTTP_PORT:-80}
EDGE_HTTPS_PORT=${HEARTH_EDGE_HTTPS_PORT:-443}
export EDGE_HTTP_PORT EDGE_HTTPS_PORT

# Without optimisation by default, which would take several times as long.
BUILD_PROFILE=${BUILD_PROFILE:-dev}
HEARTH=${HEARTH_BINARY:-$TARGET_DIR/${BUILD_PROFILE/dev/debug}/hearth}

start_build() {
    [ -z "${HEARTH_BINARY:-}" ] || return 0
    ensure_cargo
    : >"$RUN_DIR/build.log"
    # With the profile and the features of the tests, testbed/test compiles no library again. There are no examples, but
    # asking for them enables the features of the development dependencies.
    local selection=(--profile test --workspace --examples)
    [ "$BUILD_PROFILE" = dev ] || selection=(--profile "$BUILD_PROFILE" --package hearth)
    in_background build as_owner cargo build --locked --manifest-path "$REPO/Cargo.toml" "${selection[@]}" --bin hearth
    BUILD_PID=$!
}

finish_build() {
    [ -z "${HEARTH_BINARY:-}" ] || return 0
    step "building (the first time takes some minutes)"
    tail --follow --pid "$BUILD_PID" "$RUN_DIR/build.log"
    wait_for build || fail "the build failed; the whole log is $RUN_DIR/build.log"
}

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
    pid=$(docker inspect --format '{{.State.Pid}}' hearth-system_caddy 2>/dev/null) &&
        ss --no-header --listening --tcp --numeric --processes "sport = :$1" | grep -q "pid=$pid,"
}

# What is not Hearth's and would go down with Docker.
others_use_docker() {
    local all ours
    all=$(docker ps --quiet 2>/dev/null | wc -l)
    ours=$(docker ps --quiet --filter label=hearth.dev/uid 2>/dev/null | wc -l)
    [ "$all" -gt "$ours" ]
}
