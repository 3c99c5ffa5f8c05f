# shellcheck shell=bash
# Builds and tests the dashboard, which the server embeds. Hearth also builds and runs without it.

DASHBOARD=$REPO/ui-api/dashboard

# Before Hearth is built. Without network or Node.js there is a page that explains how to build it.
build_dashboard() {
    step "dashboard"
    (ensure_node && build_pages) && return
    note "Hearth is built without its current dashboard"
    DASHBOARD_FAILED=1
}

# Node.js 20 with npm. Debian 12 has only an older one.
ensure_node() {
    local major
    major=$(node --version 2>/dev/null | sed 's/^v\([0-9]*\).*/\1/')
    ! has npm || [ "${major:-0}" -lt 20 ] || return 0
    ensure_tool node
    link_tool npm "$RUN_DIR/tools/node"
}

# Builds again only after a change.
build_pages() (
    cd "$DASHBOARD" || return
    if ! cmp -s package-lock.json node_modules/.hearth-lock; then
        quietly npm-ci as_owner npm ci --no-audit --no-fund || return
        as_owner cp package-lock.json node_modules/.hearth-lock
    fi
    local changed
    changed=$(find src public scripts "$REPO/docs" index.html ./*.json ./*.ts -newer dist/index.html -print -quit 2>/dev/null || echo new)
    [ -n "$changed" ] || return 0
    quietly npm-build as_owner npm run build && return
    # A build that exceeds its budget has written the page, which would look up to date next time.
    rm -f dist/index.html
    return 1
)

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
    HEARTH_TEST_BINARY=$TARGET_DIR/debug/hearth PLAYWRIGHT_JUNIT_OUTPUT_FILE=$BROWSER_REPORT \
        npm --prefix "$DASHBOARD" run --silent e2e -- "${options[@]}" && return
    # The summary counts failed tests, but not a failure of the runner itself.
    grep -qsE '<(failure|error)' "$BROWSER_REPORT" || FAILED=$((FAILED + 1))
}

# For e2e/firefox.e2e.ts.
ensure_firefox() { has firefox-esr || install_debian firefox-esr; }
