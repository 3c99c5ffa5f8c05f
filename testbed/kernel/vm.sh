# shellcheck shell=bash
# A virtual PC with Debian 13 as it comes, and two USB drives. It sees $WORK/shared as /mnt/shared.

# shellcheck disable=SC2034 # for machine/vm.sh
VM=kernel-vm SLOWDOWN=3 PATIENCE_SECONDS=900

SYSTEM_PACKAGES="linux-image-amd64 initramfs-tools apparmor udev kmod mount openssh-server ${BARE_PACKAGES//,/ }"
GUEST_PACKAGES="$SYSTEM_PACKAGES $BOX_PACKAGES docker-cli ntfs-3g exfatprogs fdisk smartmontools busybox cifs-utils nfs-kernel-server"
GUEST_PACKAGES+=" cryptsetup-bin systemd-cryptsetup tpm2-tools conntrack python3"
# Slow enough that the power can be cut in the middle of a backup.
USB_BYTES_PER_SECOND=400000

# Sets SYSTEM, the directory with the disk, the kernel and the initramfs. It is made again when its recipe changes.
ensure_system() {
    SYSTEM=$RUN_DIR/kernel-system-$(cat <(declare -f configure_system) <(echo "$GUEST_PACKAGES") | tag_of)
    [ ! -d "$SYSTEM" ] || return 0
    step "Debian 13"
    has mmdebstrap || unpack_only mmdebstrap
    rm -rf "$RUN_DIR"/kernel-system-*
    quietly kernel-system make_system "$SYSTEM.new"
    mv "$SYSTEM.new" "$SYSTEM"
}

# shellcheck disable=SC2016 # mmdebstrap expands $1 in its hooks
make_system() {
    local sources RELEASE=trixie
    [ -n "$(debian_sources)" ] || update_debian
    sources=$(debian_sources)
    mkdir -p "$1"
    { declare -f configure_system && echo configure_system; } >"$1/configure"
    # The initramfs has only what finds the disk, since the emulator is slow to unpack it.
    unshare --mount mmdebstrap --variant=apt --include="$GUEST_PACKAGES" --dpkgopt=force-unsafe-io \
        --aptopt="$(apt-config dump | grep -iE '^Acquire::(https?::Proxy|Languages |Check-(Valid-Until|Date) )')" \
        --essential-hook='mkdir -p "$1/etc/initramfs-tools/conf.d" && echo MODULES=list >"$1/etc/initramfs-tools/conf.d/few"' \
        --customize-hook="chroot \"\$1\" bash -e <'$1/configure'" \
        $RELEASE "$1/root" - <<<"$sources" &&
        cp "$1"/root/boot/vmlinuz-* "$1/kernel" && cp "$1"/root/boot/initrd.img-* "$1/initramfs" &&
        mkfs.ext4 -q -d "$1/root" "$1/disk" 16G &&
        rm -rf --one-file-system "$1/root"
}

# Runs in the new system.
configure_system() {
    printf '%s\n' virtio_pci virtio_blk ext4 crc32c >>/etc/initramfs-tools/modules
    update-initramfs -u
    printf '%s\n' '/dev/vda / ext4 errors=remount-ro 0 1' 'shared /mnt/shared 9p ro,msize=512000 0 0' >/etc/fstab
    # QEMU names no router in a network without a way out.
    printf '%s\n' '[Match]' 'Name=en*' '[Network]' Address=10.0.2.15/24 Gateway=10.0.2.2 >/etc/systemd/network/wired.network
    systemctl enable systemd-networkd
    echo attic >/etc/hostname
    printf '%s\n' '127.0.0.1 localhost attic' >/etc/hosts
    echo nameserver 127.0.0.1 >/etc/resolv.conf
    printf '%s\n' 'AuthorizedKeysFile /mnt/shared/key.pub' 'StrictModes no' >/etc/ssh/sshd_config.d/test.conf
    # Only the story of a NAS starts them.
    rm -f /etc/systemd/system/*.wants/{nfs,rpcbind}*
    # Nobody else is there to use the processor or the console.
    systemctl mask user@0.service serial-getty@ttyS0.service apt-daily.timer apt-daily-upgrade.timer
}

# The system's disk is in qcow2, whose new blocks are lost in a power cut unless the guest has flushed the drive's cache.
create_vm() {
    cut_power
    rm -rf "$WORK"
    mkdir -p "$WORK/shared"
    create_key
    cp "$WORK/key.pub" "$WORK/shared"
    qemu-img create -q -f qcow2 -F raw -b "$SYSTEM/disk" "$WORK/disk"
    truncate --size 512M "$WORK"/{exfat,ntfs}
}

switch_on() {
    ! is_on || return 0
    local drive options=(-device qemu-xhci)
    for drive in exfat ntfs; do
        options+=(-drive "if=none,id=$drive,format=raw,cache=unsafe,throttling.bps-write=$USB_BYTES_PER_SECOND,file=$WORK/$drive"
            -device "usb-storage,drive=$drive,serial=$drive")
    done
    attach_encrypted_drive
    options+=("${ENCRYPTION_OPTIONS[@]}")
    # The last three arguments only save work for the emulator.
    start_qemu "${options[@]}" -drive "if=virtio,format=qcow2,file=$WORK/disk" -kernel "$SYSTEM/kernel" -initrd "$SYSTEM/initramfs" \
        -append "root=/dev/vda ro console=ttyS0 quiet $(clock_arguments) mitigations=off cryptomgr.notests init_on_alloc=0"
    eventually guest true
}

restart() {
    local boot
    boot=$(guest cat /proc/sys/kernel/random/boot_id)
    # The restart may end the connection, for which ssh has the code 255.
    guest systemctl reboot || [ $? = 255 ]
    eventually guest "! grep $boot /proc/sys/kernel/random/boot_id"
}

# The bytes that were ever written to a USB drive.
used_on() { du --block-size 1 "$WORK/$1" | cut -f 1; }
