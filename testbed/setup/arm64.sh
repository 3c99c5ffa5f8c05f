# shellcheck shell=bash
# An unoptimised executable for arm64, and the emulator in which installed/system/arm64.e2e.ts runs it.

ensure_arm64_binary() {
    step "executable for arm64"
    # Only unpacked, since the package would register itself with the kernel.
    has qemu-aarch64-static || unpack_only qemu-user-static qemu-aarch64-static
    export HEARTH_TEST_ARM64_BINARY=$RUN_DIR/arm64/hearth
    quietly compile-arm64 "$REPO/agent/package/compile" arm64 "$HEARTH_TEST_ARM64_BINARY" test
}
