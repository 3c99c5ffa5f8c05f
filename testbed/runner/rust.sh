# shellcheck shell=bash
# Builds and runs the Rust tests. testbed/nextest.toml selects them.

# Cargo's profile: `test`, or `optimized` for the long run.
BUILD_PROFILE='test'

built_hearth() { echo "$TARGET_DIR/${BUILD_PROFILE/test/debug}/hearth"; }

build_tests() { as_owner cargo test --no-run --locked --workspace --profile "$BUILD_PROFILE"; }

# A part of what build_tests builds. There are no examples, but asking for them enables the features of the tests.
build_executable() { as_owner cargo build --locked --workspace --examples --bin hearth --profile "$BUILD_PROFILE"; }

# run_tests MODE [OPTION...]
run_tests() {
    step "tests"
    local rc=0 profile=${1/quick/default} ignored=all pending=() options runner
    [ "$profile" != default ] || ignored=default
    options=(--locked --workspace --cargo-profile "$BUILD_PROFILE" --config-file "$TESTBED/nextest.toml"
        --profile "$profile" --run-ignored "$ignored" --cargo-quiet "${@:2}")
    if [ -s "$RESULTS/passed" ]; then
        counted nextest cargo nextest list "${options[@]}" --message-format oneline >"$RESULTS/selected" || return 0
        mapfile -t pending < <(grep -vxFf "$RESULTS/passed" "$RESULTS/selected" | cut -d ' ' -f 2)
        [ "${#pending[@]}" != 0 ] || return 0
        options+=(-- --exact "${pending[@]}")
    fi
    # A link, so that the report of an interrupted run is in its place too.
    mkdir -p "$TESTBED/.run/nextest/$profile"
    ln --symbolic --force "$RESULTS/$ATTEMPT-rust.xml" "$TESTBED/.run/nextest/$profile/junit.xml"
    runner=CARGO_TARGET_$(rustc --print host-tuple | tr 'a-z-' 'A-Z_')_RUNNER
    env "$runner=$TESTBED/runner/measure-test" cargo nextest run --no-tests=fail "${options[@]}" || rc=$?
    # With 100, the report names the tests that failed.
    [ "$rc" != 100 ] || rc=0
    record_check nextest "$rc"
}
