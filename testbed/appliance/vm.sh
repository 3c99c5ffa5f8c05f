# shellcheck shell=bash
# A virtual PC with UEFI that boots $WORK/disk. It reaches nothing outside, and sees $WORK/shared as /mnt.
# What tests need in it comes as credentials of systemd, so the image is the one that people get.

# The guest's clock runs slower by this factor, as its processor does. So all time limits stay as they are shipped.
SLOWDOWN=8

ensure_qemu() {
    local package missing=()
    for package in qemu-system-x86 ovmf openssh-client smbclient busybox-static jq openssl; do
        is_installed "$package" || missing+=("$package")
    done
    install_debian "${missing[@]}"
    # Debian 12's own version emulates much more slowly.
    [[ $(qemu-system-x86_64 --version) = *'version 7.'* ]] || return 0
    [ -d "$RUN_DIR/qemu" ] || unpack_newer_qemu
    PATH=$RUN_DIR/qemu/usr/bin:$PATH
}

unpack_newer_qemu() {
    local folder file
    folder=$(mktemp -d)
    prepare_release "$folder" bookworm-backports
    (cd "$folder" && quietly apt-download-qemu apt-get "${RELEASE_OPTIONS[@]}" download qemu-system-{x86,common,data})
    for file in "$folder"/*.deb; do dpkg-deb -x "$file" "$folder/qemu"; done
    mv "$folder/qemu" "$RUN_DIR/qemu"
    rm -r "$folder"
}

# create_vm IMAGE
create_vm() {
    cut_power
    rm -f "$WORK"/{key,known-hosts} "$RUN_DIR/appliance-vm.log"
    cp --sparse=always "$1" "$WORK/disk"
    truncate --size 16G "$WORK/disk"
    cp /usr/share/OVMF/OVMF_VARS_4M.fd "$WORK/firmware-settings"
    ssh-keygen -q -t ed25519 -N '' -f "$WORK/key"
}

# credential NAME LINE...
credential() {
    QEMU_OPTIONS+=(-smbios "type=11,value=io.systemd.credential.binary:$1=$(printf '%s\n' "${@:2}" | base64 -w 0)")
}

add_credentials() {
    local timer=hearth-slot-deadline.timer
    credential ssh.authorized_keys.root "$(<"$WORK/key.pub")"
    credential fstab.extra 'shared /mnt 9p ro,nofail,x-systemd.automount,msize=512000 0 0'
    # QEMU names no router in a network without a way out.
    credential tmpfiles.extra 'f /run/systemd/network/80-wired.network.d/test.conf - - - - [Network]\nGateway=10.0.2.2'
    credential systemd.unit-dropin.systemd-networkd.service '[Unit]' After=systemd-tmpfiles-setup.service
    # A start with this unit as its goal never finishes. It shortens the wait for the time limit.
    credential systemd.extra-unit.hang.service '[Service]' "ExecStart=sh -c 'mkdir /run/systemd/system/$timer.d && \
        printf \"[Timer]\\nOnBootSec=30\" >/run/systemd/system/$timer.d/test.conf && systemctl daemon-reload'"
}

kernel_arguments() {
    local kilohertz
    kilohertz=$(awk '/^cpu MHz/ { printf "%d", $4 * 1000; exit }' /proc/cpuinfo)
    echo -n "console=ttyS0,115200 systemd.tty.rows.console=24 systemd.tty.columns.console=160 systemd.show_status=error "
    echo -n "tsc_early_khz=$((kilohertz * SLOWDOWN)) tsc=reliable clocksource=tsc no_timer_check pmtmr=0 "
    # These only save work for the emulator.
    echo mitigations=off norandmaps init_on_alloc=0 cryptomgr.notests nowatchdog audit=0 lsm=apparmor SYSTEMD_SECCOMP=0 \
        initcall_blacklist=tracer_init_tracefs,trace_eval_init,ftrace_check_for_weak_functions,slab_sysfs_init \
        systemd.mask={user@0,serial-getty@ttyS0}.service \
        {rd.,}systemd.mask={modprobe@.service,sys-kernel-{debug,tracing}.mount,dev-{hugepages,mqueue}.mount,systemd-binfmt.service}
}

switch_on() {
    ! is_on || return 0
    local port network=user,model=virtio-net-pci,restrict=on
    for port in 22 80 445; do
        free_port >"$WORK/port-$port"
        network+=",hostfwd=tcp:127.0.0.1:$(<"$WORK/port-$port")-:$port"
    done
    QEMU_OPTIONS=(-machine 'q35,smm=off,sata=off,smbus=off,i8042=off' -nodefaults -accel tcg -m 3072
        -cpu 'qemu64,+ssse3,+sse4.1,+sse4.2,+sha-ni' -action watchdog=none -display none -serial stdio
        -drive 'if=pflash,format=raw,readonly=on,file=/usr/share/OVMF/OVMF_CODE_4M.fd'
        -drive "if=pflash,format=raw,file=$WORK/firmware-settings"
        -drive "if=none,id=disk,format=raw,cache=unsafe,discard=unmap,file=$WORK/disk" -device 'virtio-blk-pci,drive=disk,bootindex=0'
        -nic "$network" -global virtio-net-pci.romfile= -device virtio-rng-pci
        -virtfs "local,path=$WORK/shared,mount_tag=shared,security_model=none,readonly=on"
        -smbios "type=11,value=io.systemd.stub.kernel-cmdline-extra=$(kernel_arguments | sed 's/,/,,/g')")
    add_credentials
    start_own appliance-vm qemu-system-x86_64 "${QEMU_OPTIONS[@]}"
    until_true 10 is_on || fail "QEMU did not start; see $RUN_DIR/appliance-vm.log"
}

is_on() { runs "$RUN_DIR/appliance-vm.pid" qemu-system-x86; }

# QEMU ends at once, without a word to the guest.
cut_power() { stop_own appliance-vm qemu-system-x86 10; }

# guest COMMAND: as root. It fails if the host key has changed since the first start.
guest() {
    ssh -F none -i "$WORK/key" -p "$(<"$WORK/port-22")" -o BatchMode=yes -o LogLevel=error -o ConnectTimeout=30 \
        -o HostKeyAlias=appliance -o "UserKnownHostsFile=$WORK/known-hosts" -o StrictHostKeyChecking=accept-new \
        -o ControlMaster=auto -o "ControlPath=$WORK/ssh" -o ControlPersist=600 -o ServerAliveInterval=20 \
        root@127.0.0.1 "$@"
}

visit() { curl --silent --show-error --fail-with-body --noproxy '*' --max-time 600 --connect-to "::127.0.0.1:$(<"$WORK/port-80")" "$@"; }

# eventually COMMAND...: with long pauses, because each question takes the guest's only processor.
eventually() {
    local end=$((SECONDS + 3600))
    until "$@" >"$WORK/answer" 2>&1; do
        { is_on && [ $SECONDS -lt $end ]; } ||
            fail "'$*' did not succeed: $(<"$WORK/answer"); the console is in $RUN_DIR/appliance-vm.log"
        sleep 15
    done
}

# prints TEXT COMMAND...
prints() {
    local output
    output=$("${@:2}" 2>&1) || true
    [[ $output != *"$1"* ]] || return 0
    echo "expected '$1' from '${*:2}', and got: $output" >&2
    return 1
}
