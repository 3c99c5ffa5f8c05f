# shellcheck shell=bash
# Runs the dashboard's checks and the browser tests.

source "$REPO/agent/package/lib/dashboard.sh"

check_dashboard_lints() { npm --prefix "$DASHBOARD" run lint; }
check_dashboard_units() { npm --prefix "$DASHBOARD" run test; }

# run_browser_tests MODE [OPTION...]: only checks of low priority may run meanwhile. A browser needs the processor.
run_browser_tests() {
    [ -x "$HEARTH_CHROMIUM" ] || return 0
    step "browser tests"
    local rc=0 report=$RESULTS/$ATTEMPT-browser.xml binary=$RUN_DIR/stripped/hearth
    local options=('--reporter=./e2e/reporter.ts,junit' --forbid-only "--output=$RESULTS/browser" "${@:2}")
    # Each failure waits for its time limit, which only the long run can afford.
    case $1 in
    quick) options+=(--grep=@sample --grep-invert=@real --max-failures=3) ;;
    default) options+=(--grep=@sample --max-failures=3) ;;
    all) options+=(--grep-invert=@long --max-failures=3) ;;
    box) options+=(--grep=@box) ;;
    esac
    if sed -n 's/^\([^ ]*\.e2e\.ts\) /\1 › /p' "$RESULTS/passed" | grep . >"$RESULTS/passed-in-browser"; then
        options+=("--test-list-invert=$RESULTS/passed-in-browser" --pass-with-no-tests)
    fi
    # Symbols are almost half of the file, which a box copies and hashes several times for each installation.
    # `--box` builds no executable if it is given a package.
    mkdir -p "${binary%/*}"
    rm -f "$binary"
    [ ! -e "$(built_hearth)" ] || strip -o "$binary" "$(built_hearth)"
    HEARTH_TEST_BINARY=$binary PLAYWRIGHT_JUNIT_OUTPUT_FILE=$report \
        measured "browser tests and their servers" npm --prefix "$DASHBOARD" run --silent e2e -- "${options[@]}" || rc=$?
    # The report names the tests that failed, but not a failure of the runner itself.
    ! grep -qsE '<(failure|error)' "$report" || rc=0
    record_check playwright "$rc"
}

# For e2e/firefox.e2e.ts.
ensure_firefox() { has firefox-esr || install_debian firefox-esr; }
