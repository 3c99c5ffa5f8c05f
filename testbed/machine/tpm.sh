# shellcheck shell=bash
# A software TPM for the PC of vm.sh, which has one if the directory $WORK/tpm exists.

# Starts it, and sets TPM_OPTIONS for QEMU. It ends with QEMU.
start_tpm() {
    TPM_OPTIONS=()
    [ -d "$WORK/tpm" ] || return 0
    has swtpm || install_debian swtpm
    stop_own "$VM-tpm" swtpm 5
    rm -f "$WORK/tpm/socket"
    start_own "$VM-tpm" swtpm socket --tpm2 --tpmstate "dir=$WORK/tpm" --ctrl "type=unixio,path=$WORK/tpm/socket" --terminate
    until_true 10 test -S "$WORK/tpm/socket" || fail "swtpm did not start; see $RUN_DIR/$VM-tpm.log"
    # The instructions for AES save the emulator much work on an encrypted disk.
    # shellcheck disable=SC2034 # for the caller
    TPM_OPTIONS=(-chardev "socket,id=tpm,path=$WORK/tpm/socket" -tpmdev 'emulator,id=tpm,chardev=tpm' -device 'tpm-tis,tpmdev=tpm'
        -global qemu64-x86_64-cpu.aes=on)
}

# While the PC is off.
clear_tpm() {
    stop_own "$VM-tpm" swtpm 5
    rm -r "$WORK/tpm"
    mkdir "$WORK/tpm"
}
