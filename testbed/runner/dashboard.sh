# shellcheck shell=bash
# Runs the dashboard's checks and the browser tests.

source "$REPO/agent/package/lib/dashboard.sh"

# Types, lint and unit tests.
check_dashboard() {
    if [ -n "${DASHBOARD_FAILED:-}" ]; then
        echo "the dashboard does not build"
        build_pages # shows the error again
        return 1
    fi
    cd "$DASHBOARD" || return
    npm run check
}

# run_browser_tests MODE [OPTION...]: only checks of low priority may run meanwhile. A browser needs the processor.
run_browser_tests() {
    BROWSER_REPORT=$RUN_DIR/browser.xml
    rm -f "$BROWSER_REPORT"
    [ -z "${DASHBOARD_FAILED:-}" ] && [ -x "$HEARTH_CHROMIUM" ] || return 0
    step "browser tests"
    local options=('--reporter=./e2e/reporter.ts,junit' --forbid-only "${@:2}")
    # Each failure waits for its time limit, which the gate cannot afford for long.
    case $1 in
    quick) options+=('--grep-invert=@long|@real' --max-failures=3) ;;
    all) options+=(--grep-invert=@long --max-failures=3) ;;
    box) options+=(--grep=@box) ;;
    long) options+=("--output=$RUN_DIR/results/$PART") ;;
    esac
    # Symbols are almost half of the file, which a box copies and hashes several times for each installation.
    # `--box` builds no executable if it is given a package.
    mkdir -p "$RUN_DIR/stripped"
    rm -f "$RUN_DIR/stripped/hearth"
    [ ! -e "$TARGET_DIR/debug/hearth" ] || strip -o "$RUN_DIR/stripped/hearth" "$TARGET_DIR/debug/hearth"
    HEARTH_TEST_BINARY=$RUN_DIR/stripped/hearth PLAYWRIGHT_JUNIT_OUTPUT_FILE=$BROWSER_REPORT \
        npm --prefix "$DASHBOARD" run --silent e2e -- "${options[@]}" && return
    # The summary counts failed tests, but not a failure of the runner itself.
    grep -qsE '<(failure|error)' "$BROWSER_REPORT" || FAILED=$((FAILED + 1))
}

# For e2e/firefox.e2e.ts.
ensure_firefox() { has firefox-esr || install_debian firefox-esr; }
