# shellcheck shell=bash
# The images of testbed/box, from this machine's apt sources. A tag is the checksum of what the image is made from.

source "$REPO/agent/package/lib/bare-image.sh"

# What Hearth's package depends on or recommends for disks, and the clients that tests use.
BOX_PACKAGES='docker.io avahi-daemon samba samba-vfs-modules zstd btrfs-progs mergerfs e2fsprogs acl ca-certificates libnss-mdns smbclient curl'
BOX_PACKAGES+=' wireguard-tools wireguard-go dnsmasq-base miniupnpc natpmpc'
# They are large, so only the boxes that need them get them. The last one makes the files of the tests.
# shellcheck disable=SC2034 # testbed/box uses it
PHOTO_PACKAGES='bubblewrap ffmpeg libvips-tools libimage-exiftool-perl'
# What the packages hearth and hearth-relay depend on together.
RELAY_PACKAGES='ca-certificates conntrack curl iptables libpam-modules-bin mount passwd wireguard-go wireguard-tools zstd'

# Debian's testing release moves, so no version is pinned. These need no newer library than Debian 13 has.
NEWEST_DOCKER_PACKAGES='docker.io docker-cli containerd runc tini tini-static'
NEWEST_DOCKER_RELEASE=forky
# The image store that is the default from Docker 29 on.
NEWEST_DOCKER_SETTINGS='{"features": {"containerd-snapshotter": true}}'
REMAPPING_SETTINGS='{"userns-remap": "dockremap", "features": {"containerd-snapshotter": false}}'

# choose_platform NAME: sets what the functions below make, and BARE_IMAGE and BOX_IMAGE.
choose_platform() {
    PLATFORM=$1
    case $PLATFORM in
    debian-12) choose_bare_image bookworm && SERVER_PACKAGES=$BOX_PACKAGES ;;
    debian-13 | docker-28) choose_bare_image trixie && SERVER_PACKAGES="$BOX_PACKAGES docker-cli" ;;
    *) fail "unknown platform $PLATFORM; the platforms are debian-12, debian-13 and docker-28" ;;
    esac
    DEBIAN_IMAGE=hearth/box:$(tag_of <<<"$BARE_IMAGE $SERVER_PACKAGES")
    BOX_IMAGE=$DEBIAN_IMAGE
    [ "$PLATFORM" != docker-28 ] || BOX_IMAGE=hearth/box:$(newest_docker_recipe | tag_of)
}

# ensure_box_images [PLATFORM]
ensure_box_images() (
    choose_platform "${1:-debian-12}"
    ensure_bare_image
    ! has_image "$BOX_IMAGE" || return 0
    exec 9>"/run/lock/hearth-box-image-$RELEASE"
    flock 9
    has_image "$DEBIAN_IMAGE" || quietly "box-image-$RELEASE" make_debian_image
    has_image "$BOX_IMAGE" || quietly "box-image-$PLATFORM" make_newest_docker_image
)

make_debian_image() {
    build_image "$DEBIAN_IMAGE" <<DOCKERFILE
FROM $BARE_IMAGE
RUN apt-get update && apt-get install --yes --no-install-recommends $SERVER_PACKAGES && rm /var/cache/apt/archives/*.deb
DOCKERFILE
}

make_newest_docker_image() { newest_docker_recipe | build_image "$BOX_IMAGE"; }

# The testing release has package lists of its own, so that apt in the box installs nothing else from it.
newest_docker_recipe() {
    cat <<DOCKERFILE
FROM $DEBIAN_IMAGE
RUN mkdir -p /tmp/newest/lists/partial && cd /tmp/newest && \\
    cat /etc/apt/sources.list /etc/apt/sources.list.d/*.list 2>/dev/null | \\
        sed -n 's/ $RELEASE main\$/ $NEWEST_DOCKER_RELEASE main/p' >sources.list && \\
    set -- -o Dir::State::lists=\$PWD/lists -o Dir::Etc::sourcelist=\$PWD/sources.list -o Dir::Etc::sourceparts=- && \\
    apt-get "\$@" --error-on=any update && apt-get "\$@" download $NEWEST_DOCKER_PACKAGES && \\
    dpkg --install --auto-deconfigure *.deb && rm -r /tmp/newest && \\
    mkdir -p /etc/docker && echo '$NEWEST_DOCKER_SETTINGS' >/etc/docker/daemon.json
DOCKERFILE
}

# choose_image_with NAME PACKAGES: replaces BOX_IMAGE by one that also has these, and builds that if it is missing.
choose_image_with() {
    local recipe="FROM $BOX_IMAGE
RUN apt-get update && apt-get install --yes --no-install-recommends $2 && rm /var/cache/apt/archives/*.deb"
    BOX_IMAGE=hearth/box:$(tag_of <<<"$recipe")
    has_image "$BOX_IMAGE" || quietly "box-image-$PLATFORM-$1" build_image "$BOX_IMAGE" <<<"$recipe"
}

choose_relay_image() {
    BOX_IMAGE=$BARE_IMAGE
    choose_image_with relay "$RELAY_PACKAGES"
}

# Replaces BOX_IMAGE by one whose Docker has userns-remap, and builds that if it is missing.
choose_remapping_image() {
    local recipe
    recipe=$(remapping_recipe)
    BOX_IMAGE=hearth/box:$(tag_of <<<"$recipe")
    has_image "$BOX_IMAGE" || quietly "box-image-$PLATFORM-remapping" build_image "$BOX_IMAGE" <<<"$recipe"
}

# The two ranges differ, so that tests notice a confusion of users and groups.
# A user namespace may mount proc and sysfs only if they are already mounted somewhere with nothing hidden.
remapping_recipe() {
    cat <<DOCKERFILE
FROM $BOX_IMAGE
RUN apt-get update && apt-get install --yes --no-install-recommends bindfs && useradd --system --user-group dockremap && \\
    echo dockremap:1000000000:1000000000 >/etc/subuid && echo dockremap:200000:65536 >/etc/subgid && \\
    mkdir -p /etc/docker /etc/systemd/system/docker.service.d && echo '$REMAPPING_SETTINGS' >/etc/docker/daemon.json && \\
    printf '[Service]\nExecStartPre=-mount --mkdir --types %s\n' 'proc proc /run/box/proc' 'sysfs -r sysfs /run/box/sys' \\
        >/etc/systemd/system/docker.service.d/remapping.conf
DOCKERFILE
}

# Replaces BOX_IMAGE by one that can be upgraded to Debian 13 without a network, and builds that if it is missing.
choose_mirror_image() {
    local recipe
    choose_image_with ssh 'sudo openssh-server'
    recipe="FROM $BOX_IMAGE
RUN echo $(base64 --wrap 0 "$REPO/testbed/images/make-mirror") | base64 --decode | bash"
    BOX_IMAGE=hearth/box:$(tag_of <<<"$recipe")
    has_image "$BOX_IMAGE" || quietly "box-image-$PLATFORM-mirror" build_image "$BOX_IMAGE" <<<"$recipe"
}
