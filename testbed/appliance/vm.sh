# shellcheck shell=bash
# A virtual PC with UEFI that boots $WORK/disk. It reaches nothing outside, and sees $WORK/shared as /mnt.
# What tests need in it comes as credentials of systemd, so the image is the one that people get.

# shellcheck disable=SC2034 # for machine/vm.sh
VM=appliance-vm SLOWDOWN=8 PATIENCE_SECONDS=3600

# create_vm IMAGE
create_vm() {
    cut_power
    create_key
    cp --sparse=always "$1" "$WORK/disk"
    truncate --size 16G "$WORK/disk"
    cp /usr/share/OVMF/OVMF_VARS_4M.fd "$WORK/firmware-settings"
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
    echo -n "console=ttyS0,115200 systemd.tty.rows.console=24 systemd.tty.columns.console=160 systemd.show_status=error "
    echo -n "$(clock_arguments) "
    # These only save work for the emulator.
    echo mitigations=off norandmaps init_on_alloc=0 cryptomgr.notests nowatchdog audit=0 lsm=apparmor SYSTEMD_SECCOMP=0 \
        initcall_blacklist=tracer_init_tracefs,trace_eval_init,ftrace_check_for_weak_functions,slab_sysfs_init \
        systemd.mask={user@0,serial-getty@ttyS0}.service \
        {rd.,}systemd.mask={modprobe@.service,sys-kernel-{debug,tracing}.mount,dev-{hugepages,mqueue}.mount,systemd-binfmt.service}
}

switch_on() {
    ! is_on || return 0
    QEMU_OPTIONS=(
        -drive 'if=pflash,format=raw,readonly=on,file=/usr/share/OVMF/OVMF_CODE_4M.fd'
        -drive "if=pflash,format=raw,file=$WORK/firmware-settings"
        -drive "if=none,id=disk,format=raw,cache=unsafe,discard=unmap,file=$WORK/disk" -device 'virtio-blk-pci,drive=disk,bootindex=0'
        -smbios "type=11,value=io.systemd.stub.kernel-cmdline-extra=$(kernel_arguments | sed 's/,/,,/g')")
    add_credentials
    start_tpm
    connect_keyboard
    start_qemu "${QEMU_OPTIONS[@]}" "${TPM_OPTIONS[@]}"
}

# QEMU reads the console's input from keyboard.in, and its output still goes to the log.
connect_keyboard() {
    [ -p "$WORK/keyboard.in" ] || mkfifo "$WORK/keyboard.in"
    ln -sf /dev/null "$WORK/keyboard.out"
    QEMU_OPTIONS+=(-chardev "pipe,id=console,path=$WORK/keyboard,logfile=$RUN_DIR/$VM.log,logappend=on")
    # shellcheck disable=SC2034 # for machine/vm.sh
    SERIAL=chardev:console
    skip_console
}

skip_console() { touch "$RUN_DIR/$VM.log" && stat --format %s "$RUN_DIR/$VM.log" >"$WORK/console-read"; }

# What it has printed since the start or the last answer.
read_console() { tail --bytes "+$(($(<"$WORK/console-read") + 1))" "$RUN_DIR/$VM.log"; }

is_on_console() { grep --quiet --text --fixed-strings "$1" <(read_console); }

expect_on_console() { until_true 900 is_on_console "$1" || fail "the console does not show '$1'; see $RUN_DIR/$VM.log"; }

# answer QUESTION LINE
answer() {
    expect_on_console "$1"
    skip_console
    echo "$2" 1<>"$WORK/keyboard.in"
}
