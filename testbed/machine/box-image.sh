# shellcheck shell=bash
# The images of testbed/box, from this machine's apt sources. A tag is the checksum of what the image is made from.

BARE_PACKAGES=systemd,systemd-sysv,dbus,procps,iproute2
# What Hearth's package depends on, and the clients that tests use.
BOX_PACKAGES='docker.io avahi-daemon samba samba-vfs-modules zstd acl ca-certificates libnss-mdns smbclient curl'

BARE_IMAGE=hearth/box-bare:$(cat "$TESTBED"/images/box/* - <<<"$BARE_PACKAGES" | sha256sum | cut -c 1-12)
BOX_IMAGE=hearth/box:$(sha256sum <<<"$BARE_IMAGE $BOX_PACKAGES" | cut -c 1-12)

has_image() { docker image inspect "$1" >/dev/null 2>&1; }

ensure_box_images() (
    ! has_image "$BOX_IMAGE" || ! has_image "$BARE_IMAGE" || return 0
    exec 9>/run/lock/hearth-box-image
    flock 9
    has mmdebstrap || unpack_only mmdebstrap
    has_image "$BARE_IMAGE" || quietly box-bare-image make_bare_image
    has_image "$BOX_IMAGE" || quietly box-image make_box_image
)

# shellcheck disable=SC2016 # mmdebstrap expands $1 in its hooks
make_bare_image() (
    local archive sources
    archive=$(mktemp --suffix .tar)
    trap 'rm -f "$archive"' EXIT
    sources=$(debian_sources)
    [ -n "$sources" ] || { update_debian && sources=$(debian_sources); }
    # The package lists stay, so that nothing has to download them again.
    unshare --mount mmdebstrap --variant=apt --include="$BARE_PACKAGES" --skip=cleanup/apt/lists \
        --aptopt="$(apt-config dump | grep -iE '^Acquire::(https?::Proxy|Languages )')" --aptopt='Acquire::Retries "3"' \
        --dpkgopt=force-unsafe-io \
        --customize-hook="copy-in '$TESTBED/images/box' /opt" --customize-hook='chroot "$1" /opt/box/configure' \
        "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" "$archive" - <<<"$sources" &&
        docker import --change 'ENV container=docker DEBIAN_FRONTEND=noninteractive' --change 'CMD ["/opt/box/init"]' \
            "$archive" "$BARE_IMAGE"
)

debian_sources() {
    # shellcheck disable=SC2016 # fields of apt
    apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) main' 'Origin: Debian' 'Identifier: Packages' | sort -u
}

make_box_image() {
    DOCKER_BUILDKIT=0 docker build --force-rm --network host --tag "$BOX_IMAGE" - <<DOCKERFILE
FROM $BARE_IMAGE
RUN apt-get update && apt-get install --yes --no-install-recommends $BOX_PACKAGES && rm /var/cache/apt/archives/*.deb
DOCKERFILE
}
