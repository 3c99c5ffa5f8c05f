# shellcheck shell=bash
# Prepares Docker, the sample images and a release build for the benchmarks that use the real machine.

here=$(dirname "${BASH_SOURCE[0]}")
source "$here/../setup/shell.sh"
source "$here/../setup/packages.sh"
source "$here/../setup/tools.sh"
source "$here/../setup/docker.sh"
source "$here/../setup/registry.sh"
source "$here/../images/sample.sh"
BUILD_PROFILE=release
source "$here/../setup/hearth.sh"

[ "$(id -u)" = 0 ] || fail "this needs root: 'sudo $0'"
ensure_basics
ensure_packages
ensure_caddy

# measure SCRIPT ARGUMENT...
measure() {
    ensure_docker
    ensure_registry
    ensure_images
    start_build
    finish_build
    step "measuring (some minutes)"
    exec python3 "$TESTBED/benches/$1" --hearth "$HEARTH" --images "$IMAGE_PREFIX" --caddy-image "$CADDY_IMAGE" "${@:2}"
}
