# shellcheck shell=bash
# An emulated PC that reaches nothing outside. The caller sets:
#
#   VM                the name of its console's log in $RUN_DIR
#   WORK              the directory of its files
#   SLOWDOWN          the guest's clock runs slower by this factor, as its processor does. So time limits stay as they are shipped
#   PATIENCE_SECONDS  how long `eventually` tries
#   SERIAL            optional: where QEMU connects the console instead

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

# Forgets the host key and the console of an earlier guest.
create_key() {
    rm -f "$WORK"/{key,known-hosts} "$RUN_DIR/$VM.log"
    ssh-keygen -q -t ed25519 -N '' -f "$WORK/key"
}

clock_arguments() {
    local kilohertz
    kilohertz=$(awk '/^cpu MHz/ { printf "%d", $4 * 1000; exit }' /proc/cpuinfo)
    echo "tsc_early_khz=$((kilohertz * SLOWDOWN)) tsc=reliable clocksource=tsc no_timer_check pmtmr=0"
}

# start_qemu OPTION...: the guest has the address 10.0.2.15, and sees $WORK/shared under the tag "shared".
start_qemu() {
    local port network=user,model=virtio-net-pci,restrict=on
    for port in 22 80 445; do
        free_port >"$WORK/port-$port"
        network+=",hostfwd=tcp:127.0.0.1:$(<"$WORK/port-$port")-:$port"
    done
    start_own "$VM" qemu-system-x86_64 -machine 'q35,smm=off,sata=off,smbus=off,i8042=off' -nodefaults -accel tcg -m 3072 \
        -cpu 'qemu64,+ssse3,+sse4.1,+sse4.2,+sha-ni' -action watchdog=none -display none -serial "${SERIAL:-stdio}" \
        -nic "$network" -global virtio-net-pci.romfile= -device virtio-rng-pci \
        -virtfs "local,path=$WORK/shared,mount_tag=shared,security_model=none,readonly=on" "$@"
    until_true 10 is_on || fail "QEMU did not start; see $RUN_DIR/$VM.log"
}

is_on() { runs "$RUN_DIR/$VM.pid" qemu-system-x86; }

is_off() { ! is_on; }

# QEMU ends at once, without a word to the guest and without writing what it has cached.
cut_power() {
    is_on || return 0
    kill -9 "$(<"$RUN_DIR/$VM.pid")"
    until_true 10 is_off
}

# guest COMMAND: as root. It fails if the host key has changed since the first start.
guest() {
    ssh -F none -i "$WORK/key" -p "$(<"$WORK/port-22")" -o BatchMode=yes -o LogLevel=error -o ConnectTimeout=30 \
        -o HostKeyAlias=guest -o "UserKnownHostsFile=$WORK/known-hosts" -o StrictHostKeyChecking=accept-new \
        -o ControlMaster=auto -o "ControlPath=$WORK/ssh" -o ControlPersist=600 -o ServerAliveInterval=20 \
        root@127.0.0.1 "$@"
}

visit() { curl --silent --show-error --fail-with-body --noproxy '*' --max-time 600 --connect-to "::127.0.0.1:$(<"$WORK/port-80")" "$@"; }

# eventually COMMAND...: with long pauses, because each question takes the guest's only processor.
eventually() {
    local end=$((SECONDS + PATIENCE_SECONDS))
    until "$@" >"$WORK/answer" 2>&1; do
        { is_on && [ $SECONDS -lt $end ]; } ||
            fail "'$*' did not succeed: $(<"$WORK/answer"); the console is in $RUN_DIR/$VM.log"
        sleep $((2 * SLOWDOWN))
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
