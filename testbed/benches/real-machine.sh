# shellcheck shell=bash
# Prepares Docker, the sample images and a release build for the benchmarks that use the real machine.

machine=$(dirname "${BASH_SOURCE[0]}")/../machine
source "$machine/output.sh"
source "$machine/packages.sh"
source "$machine/tools.sh"
source "$machine/docker.sh"
source "$machine/registry.sh"
source "$machine/images.sh"
BUILD_PROFILE=release
source "$machine/hearth.sh"

[ "$(id -u)" = 0 ] || fail "this needs root: 'sudo $0'"
ensure_basics
ensure_packages
ensure_tool caddy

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
