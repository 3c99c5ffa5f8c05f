# shellcheck shell=bash
# The story of docs/storage/encryption.md, whose commands it runs. It takes the place of install, and gives the PC a drive and a TPM.
# shellcheck disable=SC2016 # the guest expands its commands

DISK_PASSPHRASE='a cellar full of quinces'
APP_SECRET=only-the-app-knows-this

story_install_encrypted() {
    [ -f "${HEARTH_TEST_DEB:-}" ] || fail "set HEARTH_TEST_DEB to a package of agent/package/build"
    create_vm
    mkdir "$WORK/tpm"
    truncate --size 8G "$WORK/encrypted"
    cp "$HEARTH_TEST_DEB" "$WORK/shared/hearth.deb"
    switch_on
    # The first block installs programs, which this machine has.
    guest "dpkg --status $(manual_block 1 | cut -d ' ' -f 4-)" >/dev/null
    follow_manual 2
    follow_manual 3
    follow_manual 4
    # The installation would start them, had this machine not had them already.
    guest systemctl start docker smbd
    move_in
    install_app keeper 'exec web' "\"environment\": {\"PASSWORD\": \"$APP_SECRET\"}"
    expect_working

    restart
    expect_locked
    follow_manual 5
    # It has failed at each request for the locked disk.
    guest systemctl reset-failed systemd-cryptsetup@hearth
    expect_working

    follow_manual 6
    restart
    expect_working
    expect_nothing_in_the_clear
}

# Sets ENCRYPTION_OPTIONS for QEMU.
attach_encrypted_drive() {
    start_tpm
    ENCRYPTION_OPTIONS=("${TPM_OPTIONS[@]}")
    [ -e "$WORK/encrypted" ] || return 0
    # At a high address, so that the system's disk keeps its name.
    ENCRYPTION_OPTIONS+=(-drive "if=none,id=encrypted,format=raw,file=$WORK/encrypted"
        -device 'virtio-blk-pci,addr=0x10,drive=encrypted,serial=encrypted')
}

manual_block() { awk -v wanted="$1" '/^```/ { inside = /sh$/ && ++count == wanted; next } inside' "$REPO/docs/storage/encryption.md"; }

# follow_manual BLOCK: a replacement of sudo runs the commands as root, and types the passphrase where it is asked for.
follow_manual() {
    {
        echo 'DRIVE=/dev/disk/by-id/virtio-encrypted; udevadm settle'
        echo "export PASSWORD='$DISK_PASSPHRASE'"
        echo 'sudo() { if [ "$1" = cryptsetup ]; then "$@" <<<"$PASSWORD"; else "$@"; fi; }'
        manual_block "$1"
    } >"$WORK/shared/manual"
    quietly "kernel-manual-$1" guest bash -ex /mnt/shared/manual
}

expect_locked() {
    eventually prints 'disk is missing' visit --header 'Accept: text/html' http://hearth.local/
    ! guest systemctl start docker 2>/dev/null || fail "Docker starts without the disk"
    ! guest systemctl start smbd 2>/dev/null || fail "Samba starts without the disk"
    [ -z "$(guest ls -A /var/lib/hearth)" ] || fail "something was written in place of the locked disk"
}

# Searches the drives themselves, with what was deleted. The name of the share is in /etc, and shows that the search works.
expect_nothing_in_the_clear() {
    guest "grep --quiet --recursive --include config.v2.json $APP_SECRET /var/lib/docker/containers && sync"
    qemu-img convert --force-share -O raw "$WORK/disk" "$WORK/disk.raw"
    grep --quiet --fixed-strings '[photos]' "$WORK/disk.raw" || fail "the search does not find even the name of a share"
    ! grep --files-with-matches --fixed-strings -e $APP_SECRET -e "$PASSWORD" -e "$DISK_PASSPHRASE" "$WORK"/{disk.raw,encrypted} ||
        fail "these drives have a secret in the clear"
    rm "$WORK/disk.raw"
    guest 'for name in hearth docker containerd samba; do findmnt /var/lib/$name | grep /dev/mapper/hearth || exit; done' >/dev/null ||
        fail "not all directories with secrets are on the encrypted disk"
}
