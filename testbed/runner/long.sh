# shellcheck shell=bash
# Runs the parts of testbed/parts.toml, and records how each ended.

parts() { python3 -B "$TESTBED/runner/parts.py" "$@"; }

# run_parts MINUTES [PART...]: each in a process of its own, so that no failure ends the others.
run_parts() {
    local name names=("${@:2}") passed=0 failed=0
    [ "${#names[@]}" != 0 ] || mapfile -t names < <(parts names)
    for name in "${names[@]:-}"; do parts get "$name" about >/dev/null; done
    for name in "${names[@]}"; do
        if "$TESTBED/test" --long "$1" --part "$name" ${RESUME:+"$RESUME"}; then passed=$((passed + 1)); else failed=$((failed + 1)); fi
    done
    parts summary "$(current_commit)" || true
    echo "$passed passed, $failed failed"
    [ "$failed" = 0 ]
}

# run_part MINUTES PART
run_part() {
    local about filter stories commands command
    PART=$2 PART_START=$SECONDS
    about=$(parts get "$PART" about)
    echo "The part $PART: $about"
    if [ -n "$RESUME" ] && parts passed "$PART" "$(current_commit)"; then
        note "it has passed for this commit"
        return
    fi
    # A part that has passed for another commit starts over.
    [ ! -e "$RUN_DIR/results/$PART/finished" ] || RESUME=
    export HEARTH_TEST_LONG=10 HEARTH_SIMULATION_MINUTES=$1
    open_results "$PART" "$(od -An -N4 -tu4 /dev/urandom | tr -d ' ')"
    # Not the exit code, which the trap sees as 0 when a signal ends the part.
    PART_RESULT=1
    trap record_part EXIT
    filter=$(parts get "$PART" rust)
    mapfile -t stories < <(parts get "$PART" stories)
    mapfile -t commands < <(parts get "$PART" commands)
    prepare_part "${#stories[@]}"
    PART_START=$SECONDS
    if part_has checks; then
        ensure_lint_tools
        start_checks "${LINTS[@]}" dashboard_units conformance docs fuzz_targets
        finish_checks
    fi
    [ -z "$filter" ] || run_tests long --filterset "$filter"
    ! part_has dashboard || run_browser_tests long --project=dashboard
    if [ "${#stories[@]}" != 0 ]; then
        stories=("${stories[@]/#/installed/}")
        run_browser_tests long --project=installed "${stories[@]/%/.e2e.ts}"
    fi
    for command in "${commands[@]}"; do
        step "$command"
        has_passed "$command" || counted "$command" measured "check $command" bash -c "$command" || true
    done
    record_check "programs and images" "${#NOT_TRIED[@]}"
    summarize long
    touch "$RESULTS/finished"
    PART_RESULT=0
}

part_has() { [ -n "$(parts get "$PART" "$1")" ]; }

# A part that was resumed after a change has passed for no single commit, so it is recorded as "FIRST+LAST".
record_part() {
    local commits
    commits=$( (cat "$RESULTS/commits" && current_commit) | uniq | sed -n '1p; 2,${$p}' | paste -sd +)
    parts record "$PART" "$commits" "$PART_RESULT" $((SECONDS - PART_START))
}

# prepare_part STORIES: builds and images are kept, so only the first part that needs one makes it.
prepare_part() {
    local need build=build_executable
    # shellcheck disable=SC2034 # read by rust.sh
    BUILD_PROFILE=${HEARTH_TEST_PROFILE:-optimized}
    ensure_build_tools
    build_dashboard
    [ -z "${DASHBOARD_FAILED:-}" ] || fail "the long run needs the dashboard"
    if part_has rust || part_has checks; then build=build_tests; fi
    in_background build measured build "$build"
    prepare_machine
    ensure_browser
    ensure_clients
    step "$BUILD_PROFILE build"
    wait_for build || fail "the build failed"
    if [ "$1" != 0 ]; then
        ensure_boxes
        ensure_router_programs
        ensure_test_package
    fi
    for need in $(parts get "$PART" needs); do "ensure_$need"; done
}

# Otherwise each story would pack its own.
ensure_test_package() {
    [ -z "${HEARTH_TEST_DEB:-}" ] || return 0
    step "package"
    strip -o "$RUN_DIR/hearth" "$HEARTH_TEST_BINARY"
    quietly test-package "$TESTBED/package" --only deb --binary "$RUN_DIR/hearth" --version 1.0.0 --out "$RUN_DIR/package"
    HEARTH_TEST_DEB=$RUN_DIR/package/hearth_1.0.0_$(dpkg --print-architecture).deb
    export HEARTH_TEST_DEB
}

ensure_corpus() {
    [ -n "${HEARTH_CORPUS:-}" ] && compgen -G "$HEARTH_CORPUS/*/*/compose.yml" >/dev/null ||
        NOT_TRIED+=("published compose files: set HEARTH_CORPUS to a corpus as charts/README.md describes it")
}
