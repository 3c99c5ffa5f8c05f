# shellcheck shell=bash
# The programs for disks, and a kernel with the device mapper for tpm-host, since this machine's may have none.

ensure_disk_programs() {
    local missing=()
    has mkfs.btrfs || missing+=(btrfs-progs)
    has mergerfs || missing+=(mergerfs)
    has ntfs-3g || missing+=(ntfs-3g)
    has mkfs.exfat || missing+=(exfatprogs)
    has mount.exfat-fuse || missing+=(exfat-fuse)
    install_debian "${missing[@]}"
}

ensure_xfs() { has mkfs.xfs || install_debian xfsprogs; }

ensure_tpm_host() {
    local package missing=()
    [ "$(uname -m)" = x86_64 ] || return 0
    for package in qemu-system-x86 swtpm cryptsetup-bin systemd tpm2-tools; do
        is_installed "$package" || missing+=("$package")
    done
    install_debian "${missing[@]}"
    [ -f "$RUN_DIR/kernel/initrd" ] || make_initrd "$RUN_DIR/kernel"
}

# Its init mounts the files of this machine, runs the command of tpm-host there, and switches off.
make_initrd() {
    local unpacked root=$1/root modules part
    unpacked=$(mktemp -d)
    update_debian
    unpack_into "$unpacked" "$(apt-cache depends linux-image-amd64 | sed -n 's/.*Depends: //p' | head -1)"
    modules=$(find "$unpacked" -path '*/lib/modules/*' -maxdepth 4 -name kernel)
    rm -rf "$1"
    mkdir -p "$root"/{bin,sbin,dev,proc,host} "$root/lib/${modules#*/lib/}"
    for part in arch/x86/crypto crypto lib net/9p fs/{9p,btrfs,ext4,jbd2,mbcache.ko,netfs,fscache} drivers/{block/virtio_blk.ko,md,virtio}; do
        (cd "$modules" && cp -a --parents "$part"* "$root/lib/${modules#*/lib/}" 2>/dev/null) || true
    done
    cp "$unpacked"/boot/vmlinuz-* "$1/vmlinuz"
    cp "$(command -v busybox)" "$root/bin/busybox"
    ln -s ../bin/busybox "$root/sbin/modprobe"
    install -m 755 /dev/stdin "$root/init" <<'SCRIPT'
#!/bin/busybox sh
/bin/busybox --install -s /bin
mount -t proc proc /proc
depmod
for module in virtio_pci virtio_blk 9pnet_virtio 9p dm-crypt crc32c_generic ext4 btrfs; do modprobe $module; done
mount -t 9p -o ro,msize=512000,cache=loose root /host
for type in proc:proc sysfs:sys devtmpfs:dev tmpfs:run tmpfs:tmp tmpfs:mnt tmpfs:var/lib; do mount -t ${type%:*} none /host/${type#*:}; done
mkdir /host/mnt/shared
mount -t 9p -o msize=512000 shared /host/mnt/shared
chroot /host /bin/bash /mnt/shared/command
sync
poweroff -f
SCRIPT
    (cd "$root" && find . | busybox cpio -o -H newc) >"$1/initrd.new"
    rm -r "$unpacked" "$root"
    mv "$1/initrd.new" "$1/initrd"
}
