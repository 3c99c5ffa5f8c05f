# shellcheck shell=bash
# The tools that the checks and tests use, from Debian or from the sources of tools.sh.

# What cannot be tried on this machine, each with its reason; printed at the end.
NOT_TRIED=()

ensure_build_tools() {
    step "build tools"
    ensure_basics
    has git || install_debian git
    ensure_cargo
    ensure_component clippy
    ensure_runner
}

ensure_lint_tools() {
    step "linters"
    ensure_component fmt
    ensure_tool typos
    ensure_shellcheck
    [ -z "$(new_python_files)" ] || ensure_python_environment linters "$TESTBED/setup/linters.txt"
}

ensure_clients() {
    step "Docker Compose and kubectl"
    if [ "$(uname -m)" = x86_64 ]; then
        ensure_compose
        ensure_tool kubectl
        ensure_old_kubectl
    else
        NOT_TRIED+=("Docker Compose and kubectl: none to fetch for $(uname -m)")
    fi
}

ensure_compose() {
    [ "$(uname -m)" = x86_64 ] || return 0
    ensure_tool docker-compose
    export HEARTH_COMPOSE_PROGRAM=$RUN_DIR/bin/docker-compose
}

ensure_shellcheck() {
    has shellcheck && return 0
    if has apt-get && [ "$(id -u)" = 0 ]; then
        install_debian shellcheck
    else
        NOT_TRIED+=("the check of the scripts: install shellcheck")
    fi
}

# Chromium without its windows, which opens pages much faster, and a font.
ensure_browser() {
    local missing=()
    export HEARTH_CHROMIUM=${HEARTH_CHROMIUM:-/usr/bin/chromium-headless-shell}
    [ -x "$HEARTH_CHROMIUM" ] || missing+=(chromium-headless-shell)
    [ -n "$(find /usr/share/fonts -name 'LiberationSans-*' -print -quit 2>/dev/null)" ] || missing+=(fonts-liberation)
    if has apt-get && [ "$(id -u)" = 0 ]; then install_debian "${missing[@]}"; fi
    [ -x "$HEARTH_CHROMIUM" ] || NOT_TRIED+=("the dashboard in a browser: set HEARTH_CHROMIUM to the path of a Chromium")
}

# The test runner: as a program where there is one, else built.
ensure_runner() {
    cargo nextest --version >/dev/null 2>&1 && return
    case $(uname -m) in
    x86_64 | aarch64) ensure_tool cargo-nextest ;;
    *)
        note "building cargo-nextest, the test runner (some minutes, once)"
        quietly install-nextest cargo install --locked cargo-nextest
        ;;
    esac
}

ensure_component() {
    cargo "$1" --version >/dev/null 2>&1 && return
    note "adding cargo $1"
    quietly "rustup-$1" rustup component add "${1/fmt/rustfmt}" ||
        fail "cargo $1 is missing: install it for your Rust, then try again"
}

# Debian 12's, which is much older than the protocol.
ensure_old_kubectl() {
    has kubectl-debian && return 0
    if has apt-get && [ "$(id -u)" = 0 ]; then
        unpack_only kubernetes-client kubectl kubectl-debian
    else
        NOT_TRIED+=("Debian's older kubectl: fetching it needs root and apt-get")
    fi
}

# Kubernetes clients in Python, in an environment of their own. Only the long run makes random requests with them.
ensure_python_clients() {
    ensure_python_environment clients "$TESTBED/conformance/clients/requirements.txt"
}
