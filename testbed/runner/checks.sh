# shellcheck shell=bash
# What is checked besides the tests: format, lints, spelling, scripts, and what kubectl gets from the API.

STARTED_CHECKS=()
CHECK_JOBS=()
# shellcheck disable=SC2034 # read by the callers of start_checks
LINTS=(format spelling scripts slots python runner dashboard_lints clippy)
# These have no type annotations, and ruff and mypy leave them alone.
UNCHECKED_PYTHON=(
    testbed/benches/{compose_files,docker_compose,docker_relay,gate,snapshots,update_downtime,watches}.py
    testbed/conformance/clients/{checks,kubernetes_client,lightkube_client,schemathesis_hooks}.py
)

# start_checks CHECK...: one after the other in the background. Each runs even if one before it failed, so that one
# run shows everything.
start_checks() {
    local name pending=()
    for name; do has_passed "$name" || pending+=("$name"); done
    STARTED_CHECKS+=("${pending[@]}")
    CHECK_JOBS+=("checks_from_$1")
    in_background "checks_from_$1" run_checks "${pending[@]}"
}

run_checks() {
    local name
    for name; do
        record_check "$name" unfinished
    done
    for name; do
        # A function called in a condition would go on after an error.
        measured "check $name" "check_$name" >"$RESULTS/check-$name.log" 2>&1 &
        counted "$name" wait "$!" || true
    done
}

# Waits for the checks, and shows what failed.
finish_checks() {
    step "checks"
    local name
    for name in "${CHECK_JOBS[@]}"; do wait_for "$name" || true; done
    for name in "${STARTED_CHECKS[@]}"; do
        ! grep --quiet --line-regexp "$name"$'\t0' "$RESULTS/checks.tsv" || continue
        tail -n 60 "$RESULTS/check-$name.log" >&2 || true
        printf 'error: the check "%s" failed; the whole log is %s\n' "$name" "$RESULTS/check-$name.log" >&2
    done
}

check_format() { cargo fmt --all --check && cargo fmt --check --manifest-path "$TESTBED/fuzz/Cargo.toml"; }
# The build runs Clippy, and Cargo remembers its warnings.
check_clippy() { CARGO_BUILD_WARNINGS=deny build_tests; }
check_docs() { RUSTDOCFLAGS="-D warnings" nice -n 19 cargo doc --quiet --locked --workspace --no-deps; }
check_spelling() { typos --config .typos.toml; }
check_runner() { python3 -B -m unittest discover --start-directory "$TESTBED/runner"; }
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
    [ -z "${HEARTH_TEST_LONG:-}" ] || python=$RUN_DIR/clients/bin/python
    "$TESTBED/conformance/run" "$(built_hearth)" "$(command -v kubectl)" \
        "$(command -v kubectl-debian || true)" "$python"
}

# Not `xargs grep`: it splits a long list of files, and fails if one part has no script.
shell_scripts() { git grep --untracked -lE '^(#!.*[ /](sh|bash)$|# shellcheck shell=)'; }
