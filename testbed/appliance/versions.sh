# shellcheck shell=bash
# The systems that the stories install, each in $WORK/shared/VERSION, and a signed release of one.

# build_version VERSION BINARY [FUNCTION]: the function changes the unpacked package.
build_version() {
    local out=$WORK/shared/$1 package=$WORK/package
    [ ! -d "$out/system" ] || return 0
    rm -rf "$package"
    echo "$DIGESTS" >"$WORK/digests.json"
    quietly appliance-package "$REPO/agent/package/build" --only deb --binary "$2" --version "$1" --out "$package" \
        --digests "$WORK/digests.json"
    if [ -n "${3:-}" ]; then
        dpkg-deb --raw-extract "$package"/*.deb "$package/files"
        "$3" "$package/files"
        dpkg-deb -Znone --build "$package/files" "$package"/*.deb >/dev/null
    fi
    quietly appliance-build "$REPO/agent/appliance/build" --fast --cache "$WORK/cache" --deb "$package"/*.deb --out "$out"
    rm -r "$package"
}

build_first() { build_version "$FIRST" "$WORK/hearth"; }

build_good() { build_version "$GOOD" "$WORK/hearth" add_default_and_user; }

add_default_and_user() {
    echo 'useradd --system newcomer && echo arrived >/etc/new-default' >>"$1/DEBIAN/postinst"
}

# Its agent ruins both stores, as a bad migration would, runs the command that a story has left for it, and never answers.
build_faulty() {
    cat >"$WORK/faulty" <<'SCRIPT'
#!/bin/sh
[ "$1" = agent ] || exit 0
cd /var/lib/hearth
echo ruined | tee agent/store.db server/store.db agent/store.db-wal server/store.db-wal
sync
systemd-run sh /root/fault
exec sleep infinity
SCRIPT
    build_version "$FAULTY" "$WORK/faulty"
}

# build_unbootable ARGUMENT: the running kernel with one more argument, and a slot without a file system.
build_unbootable() {
    local out=$WORK/shared/$UNBOOTABLE/system spare='fsck.repair=yes quiet loglevel=3' running
    running=$(<"$WORK/version")
    mkdir -p "$out"
    head --bytes 1M /dev/zero >"$out/hearth_$UNBOOTABLE.usr"
    # Each replacement keeps the length.
    LC_ALL=C sed -E "s/(IMAGE_VERSION=\"?|PARTLABEL=hearth_)$running/\1$UNBOOTABLE/g; s|$spare|$(printf "%-${#spare}s" "$1")|" \
        "$WORK/shared/$running/system/hearth_$running.efi" >"$out/hearth_$UNBOOTABLE.efi"
}

# publish VERSION: serves a release of it on the guest's loopback, and makes that Hearth's source.
publish() {
    local release=$REPO/agent/package/release url=http://127.0.0.1:8999/
    rm -rf "$WORK/shared/releases"
    [ -d "$WORK/keys" ] || quietly appliance-release "$release" keys "$WORK/keys"
    quietly appliance-release "$release" add --out "$WORK/shared/releases" --keys "$WORK/keys" --url $url --version "$1" \
        --notes 'A test.' --architecture amd64 --binary "$WORK/hearth" --appliance "$WORK/shared/$1" --allow-unpinned all
    cp --update "$(command -v busybox)" "$WORK/shared"
    guest systemd-run --quiet /mnt/busybox httpd -f -p 127.0.0.1:8999 -h /mnt/releases
    openssl pkey -in "$WORK/keys/manifest.pem" -pubout | sed -n 2p |
        jq --raw-input --arg url $url '{$url, publicKeys: [.]}' | guest 'cat >/etc/hearth/release-source.json'
}
