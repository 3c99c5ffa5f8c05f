# shellcheck shell=bash
# A minimal Debian image, built from this machine's apt sources. The container for mkosi and the test boxes are
# based on it. Its tag is the checksum of its inputs.

BARE_PACKAGES=systemd,systemd-sysv,dbus,procps,iproute2

# choose_bare_image bookworm|trixie: sets RELEASE and BARE_IMAGE.
choose_bare_image() {
    RELEASE=$1 BARE_RECIPE=$BARE_PACKAGES
    [ "$RELEASE" = bookworm ] || BARE_RECIPE+=",mount $RELEASE"
    BARE_IMAGE=hearth/box-bare:$(cat "$PACKAGE_LIB"/box/* - <<<"$BARE_RECIPE" | tag_of)
}

tag_of() { sha256sum | cut -c 1-12; }

has_image() { docker image inspect "$1" >/dev/null 2>&1; }

ensure_bare_image() (
    ! has_image "$BARE_IMAGE" || return 0
    exec 9>"/run/lock/hearth-box-image-$RELEASE"
    flock 9
    has mmdebstrap || unpack_only mmdebstrap
    has_image "$BARE_IMAGE" || quietly "box-bare-image-$RELEASE" make_bare_image
)

# shellcheck disable=SC2016 # mmdebstrap expands $1 in its hooks
make_bare_image() (
    local archive sources
    archive=$(mktemp --suffix .tar)
    trap 'rm -f "$archive"' EXIT
    sources=$(debian_sources)
    [ -n "$sources" ] || { update_debian && sources=$(debian_sources); }
    # The package lists stay, so that nothing has to download them again.
    unshare --mount mmdebstrap --variant=apt --include="${BARE_RECIPE% *}" --skip=cleanup/apt/lists \
        --aptopt="$(apt-config dump | grep -iE '^Acquire::(https?::Proxy|Languages |Check-(Valid-Until|Date) )')" \
        --aptopt='Acquire::Retries "3"' --dpkgopt=force-unsafe-io \
        --customize-hook="copy-in '$PACKAGE_LIB/box' /opt" --customize-hook='chroot "$1" /opt/box/configure' \
        "$RELEASE" "$archive" - <<<"$sources" &&
        docker import --change 'ENV container=docker DEBIAN_FRONTEND=noninteractive' --change 'CMD ["/opt/box/init"]' \
            "$archive" "$BARE_IMAGE"
)

# This machine's mirrors, with the release of the box.
debian_sources() {
    # shellcheck disable=SC2016 # fields of apt
    apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) main' 'Origin: Debian' 'Identifier: Packages' |
        sed -E "s/^(deb [^ ]+) [a-z]+/\1 $RELEASE/" | sort -u
}

build_image() { DOCKER_BUILDKIT=0 docker build --force-rm --network host --tag "$1" -; }
