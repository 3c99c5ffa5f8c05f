# shellcheck shell=bash
# Debian 13's mkosi and the tools of systemd that it brings, in a container for machines that lack them.

has_mkosi() { [[ $(mkosi --version 2>/dev/null) = 'mkosi 25'* ]]; }

ensure_mkosi_image() {
    docker info >/dev/null 2>&1 || fail "this needs either mkosi 25, as Debian 13 has it, or a running Docker"
    choose_bare_image trixie
    MKOSI_IMAGE=hearth/mkosi:${BARE_IMAGE#*:}
    ! has_image "$MKOSI_IMAGE" || return 0
    ensure_bare_image
    quietly mkosi-image build_image "$MKOSI_IMAGE" <<DOCKERFILE
FROM $BARE_IMAGE
RUN apt-get update && apt-get install --yes --no-install-recommends mkosi apt-utils ca-certificates udev
DOCKERFILE
}

# in_mkosi_container PATH... -- COMMAND...: the repository and the paths are at the same places as on this machine.
in_mkosi_container() {
    local mounts=(--volume "$REPO:$REPO:ro" --volume "$RUN_DIR:$RUN_DIR")
    while [ "$1" != -- ]; do
        mounts+=(--volume "$1:$1")
        shift
    done
    ensure_mkosi_image
    # mkosi makes a sandbox of its own with namespaces and mounts.
    docker run --rm --init --pull never --network host --cap-add SYS_ADMIN --security-opt seccomp=unconfined \
        --security-opt apparmor=unconfined --env "HEARTH_RUN_DIR=$RUN_DIR" "${mounts[@]}" "$MKOSI_IMAGE" "${@:2}"
}
