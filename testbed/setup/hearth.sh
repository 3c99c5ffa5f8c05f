# shellcheck shell=bash
# Builds Hearth in the background.

source "$REPO/agent/package/lib/dashboard.sh"

# By default, it shares the build of the tests.
BUILD_PROFILE=${BUILD_PROFILE:-dev}
# shellcheck disable=SC2034 # read by the callers
HEARTH=${HEARTH_BINARY:-$TARGET_DIR/${BUILD_PROFILE/dev/debug}/hearth}

start_build() {
    [ -z "${HEARTH_BINARY:-}" ] || return 0
    ensure_cargo
    build_dashboard
    : >"$RUN_DIR/build.log"
    # With the features of the tests, testbed/test compiles no library again. There are no examples, but
    # asking for them enables the features of the development dependencies.
    local selection=(--workspace --examples)
    [ "$BUILD_PROFILE" = dev ] || selection=(--profile "$BUILD_PROFILE" --package hearth)
    in_background build as_owner cargo build --locked --manifest-path "$REPO/Cargo.toml" "${selection[@]}" --bin hearth
    BUILD_PID=$!
}

finish_build() {
    [ -z "${HEARTH_BINARY:-}" ] || return 0
    step "building (the first time takes some minutes)"
    tail --follow --pid "$BUILD_PID" "$RUN_DIR/build.log"
    wait_for build || fail "the build failed; the whole log is $RUN_DIR/build.log"
}
