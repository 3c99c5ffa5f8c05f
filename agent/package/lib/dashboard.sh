# shellcheck shell=bash
# Builds the dashboard, which the server embeds. Hearth also builds and runs without it.

DASHBOARD=$REPO/ui-api/dashboard

# Before Hearth is built. Without network or Node.js there is a page that explains how to build it.
build_dashboard() {
    step "dashboard"
    (ensure_node && build_pages) && return
    note "Hearth is built without its current dashboard"
    # shellcheck disable=SC2034 # read by the callers
    DASHBOARD_FAILED=1
}

# Node.js 26 with npm. Debian 12 and 13 have only older ones.
ensure_node() {
    local major url package=nodejs=26.10
    major=$(node --version 2>/dev/null | sed 's/^v\([0-9]*\).*/\1/')
    ! has npm || [ "${major:-0}" -lt 26 ] || return 0
    url=https://nodejs.org/dist/v26.15.1/node-v26.15.1-linux-$(go_architecture | sed s/amd64/x64/).tar.gz
    fetch_once node "$url $package" download_or_conda node "$url" "$package"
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
    changed=$(find src public manual scripts "$REPO/docs" index.html ./*.json ./*.ts -newer dist/index.html -print -quit 2>/dev/null || echo new)
    [ -n "$changed" ] || return 0
    quietly npm-build as_owner npm run build && return
    # A build that exceeds its budget has written the page, which would look up to date next time.
    rm -f dist/index.html
    return 1
)
