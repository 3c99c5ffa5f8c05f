# shellcheck shell=bash
# What is checked besides the tests: format, lints, spelling, scripts, and what kubectl gets from the API.

PASSED=0
FAILED=0
FAILED_CHECKS=()
STARTED_CHECKS=()
CHECK_JOBS=()
# shellcheck disable=SC2034 # read by the callers of start_checks
{
    # These need no build.
    SOURCE_CHECKS=(format spelling scripts slots python parts)
    # Lints come last: while Cargo runs for them, the test runner could not start.
    BUILD_CHECKS=(conformance dashboard lints)
    LONG_CHECKS=(docs fuzz_targets)
}
# These have no type annotations, and ruff and mypy leave them alone.
UNCHECKED_PYTHON=(
    testbed/benches/{compose_files,docker_compose,docker_relay,gate,snapshots,update_downtime,watches}.py
    testbed/conformance/clients/{checks,kubernetes_client,lightkube_client,schemathesis_hooks}.py
    testbed/runner/summary.py
)

# start_checks MODE CHECK...: one after the other in the background. Each runs even if one before it failed, so that one
# run shows everything.
start_checks() {
    CHECK_MODE=$1
    shift
    STARTED_CHECKS+=("$@")
    CHECK_JOBS+=("checks_from_$1")
    in_background "checks_from_$1" run_checks "$@"
}

run_checks() {
    local name start rc
    for name; do
        rc=0 start=$SECONDS
        # A function called in a condition would go on after an error.
        (set -e && "check_$name") >"$RUN_DIR/check-$name.log" 2>&1 &
        wait "$!" || rc=$?
        echo "$rc $((SECONDS - start))" >"$RUN_DIR/check-$name.rc"
    done
}

# Waits for the checks, and shows what failed.
finish_checks() {
    step "checks"
    local name rc seconds
    for name in "${CHECK_JOBS[@]}"; do wait_for "$name" || true; done
    for name in "${STARTED_CHECKS[@]}"; do
        read -r rc seconds <"$RUN_DIR/check-$name.rc" || rc=1 seconds=0
        rm -f "$RUN_DIR/check-$name.rc"
        note "$(printf '%-12s %4s s' "$name" "$seconds")"
        if [ "$rc" = 0 ]; then
            PASSED=$((PASSED + 1))
        else
            FAILED=$((FAILED + 1))
            FAILED_CHECKS+=("$name")
            tail -n 60 "$RUN_DIR/check-$name.log" >&2 || true
            printf 'error: the check "%s" failed; the whole log is %s\n' "$name" "$RUN_DIR/check-$name.log" >&2
        fi
    done
}

check_format() { cargo fmt --all --check && cargo fmt --check --manifest-path "$TESTBED/fuzz/Cargo.toml"; }
# At the lowest priority, Clippy would still be running long after the last test, often on one core.
check_lints() { nice -n 8 cargo clippy --quiet --locked --workspace --all-targets -- -D warnings; }
check_docs() { RUSTDOCFLAGS="-D warnings" nice -n 19 cargo doc --quiet --locked --workspace --no-deps; }
check_spelling() { typos --config .typos.toml; }
check_parts() { python3 -B -m unittest discover --start-directory "$TESTBED/runner"; }
check_slots() { "$TESTBED/appliance/decisions" && "$TESTBED/appliance/dialogues"; }

check_fuzz_targets() {
    cp Cargo.lock "$TESTBED/fuzz/"
    CARGO_TARGET_DIR=$TARGET_DIR nice -n 19 cargo check --quiet --no-default-features \
        --manifest-path "$TESTBED/fuzz/Cargo.toml"
}

check_python() {
    local files sources linters=$RUN_DIR/linters/bin
    mapfile -t files < <(new_python_files)
    mapfile -t sources < <(new_python_files | grep -vE '(^|/)(tests/|test_[^/]*$)')
    [ "${#files[@]}" = 0 ] || "$linters/ruff" check --no-cache "${files[@]}"
    [ "${#sources[@]}" = 0 ] || "$linters/mypy" --strict --follow-imports silent --cache-dir /dev/null "${sources[@]}"
}

new_python_files() { git ls-files --cached --others --exclude-standard '*.py' "${UNCHECKED_PYTHON[@]/#/:!}"; }

check_scripts() {
    has shellcheck || return 0
    shell_scripts | xargs shellcheck
}

check_conformance() {
    has kubectl || return 0
    local python=
    [ "${CHECK_MODE:-}" != long ] || python=$RUN_DIR/clients/bin/python
    "$TESTBED/conformance/run" "$TARGET_DIR/debug/hearth" "$(command -v kubectl)" \
        "$(command -v kubectl-debian || true)" "$python"
}

# Not `xargs grep`: it splits a long list of files, and fails if one part has no script.
shell_scripts() { git grep --untracked -lE '^(#!.*[ /](sh|bash)$|# shellcheck shell=)'; }
