# shellcheck shell=sh
# An apt repository with stand-in kernels, for a box. Like Ubuntu's, each kernel has an image, modules that the image needs,
# and extra modules that need the image. A script in /srv/hooks runs whenever an image is removed.

REPOSITORY=/srv/apt

# pack NAME VERSION [DEPENDS]: the files are in $REPOSITORY/root.
pack() (
    mkdir -p $REPOSITORY/root/DEBIAN && cd $REPOSITORY || exit
    printf 'Package: %s\nVersion: %s\nArchitecture: all\nSection: kernel\nMaintainer: none\nDescription: sample\n' "$1" "$2" >root/DEBIAN/control
    [ -z "${3:-}" ] || echo "Depends: $3" >>root/DEBIAN/control
    chmod -R 755 root
    dpkg-deb --build root "$1_$2.deb" >/dev/null
    { cat root/DEBIAN/control && printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$1_$2.deb" "$(wc -c <"$1_$2.deb")" "$(checksum "$1_$2.deb")"; } >>Packages
    rm -r root
    printf 'Suite: stable-security\nDate: %s\nSHA256:\n %s %s Packages\n' "$(date -Ru)" "$(checksum Packages)" "$(wc -c <Packages)" >Release
    # Unlike file:, this method puts packages into apt's cache.
    rm -f /etc/apt/sources.list.d/* /var/lib/apt/lists/_srv_* && echo "deb [trusted=yes] copy:$REPOSITORY ./" >/etc/apt/sources.list
)

checksum() { sha256sum "$1" | cut -c -64; }

# publish_image RELEASE VERSION: the image takes 1 MiB in /boot once it is configured.
publish_image() {
    mkdir -p $REPOSITORY/root/DEBIAN /srv/hooks
    printf '#!/bin/sh -e\nhead -c 1M /dev/zero >/boot/initrd.img-%s\n' "$1" >$REPOSITORY/root/DEBIAN/postinst
    printf '#!/bin/sh -e\nrm -f /boot/initrd.img-%s\nrun-parts --exit-on-error /srv/hooks\n' "$1" >$REPOSITORY/root/DEBIAN/postrm
    pack "linux-image-$1" "$2" "linux-modules-$1"
}

# publish_kernel RELEASE VERSION
publish_kernel() {
    publish_image "$1" "$2"
    pack "linux-modules-$1" "$2"
    pack "linux-modules-extra-$1" "$2" "linux-image-$1"
    pack linux-image-generic "$2" "linux-image-$1, linux-modules-extra-$1"
}

# install_kernel RELEASE VERSION: installs it in the way of earlier versions of Hearth.
install_kernel() {
    publish_kernel "$1" "$2" && apt-get update && apt-get install --yes linux-image-generic
}

# Makes the published packages unavailable, as Debian does with superseded versions.
withdraw_all() { rm -r $REPOSITORY; }

# add_hook COMMAND: replaces the script that runs when an image is removed.
add_hook() { printf '#!/bin/sh\n%s\n' "$1" >/srv/hooks/hook && chmod +x /srv/hooks/hook; }

# pretend_to_run RELEASE: apt still sees the real kernel, and so protects only the newest two.
pretend_to_run() {
    printf '#!/bin/sh\n[ "$*" = -r ] && echo %s || exec /bin/uname "$@"\n' "$1" >/usr/local/bin/uname
    chmod +x /usr/local/bin/uname
}

# Prints the releases of the packages with this prefix that dpkg knows in any state.
list_releases() { dpkg-query --show --showformat='${Package}\n' | sed -n "s/^$1-\([0-9]\)/\1/p" | sort -V | xargs; }
