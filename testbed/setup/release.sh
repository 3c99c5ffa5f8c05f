# shellcheck shell=bash
# The package of the last release, which is built once from the history.

LAST_RELEASE=6feb8e34

ensure_released_package() {
    step "package of the last release"
    local folder=$RUN_DIR/release-$LAST_RELEASE
    if ! git -C "$REPO" cat-file -e "$LAST_RELEASE^{commit}" 2>/dev/null; then
        NOT_TRIED+=("the upgrade from the last release: fetch the whole history")
        return 0
    fi
    HEARTH_TEST_RELEASED_DEB=$folder/hearth_0.4.0_$(dpkg --print-architecture).deb
    export HEARTH_TEST_RELEASED_DEB
    [ -f "$HEARTH_TEST_RELEASED_DEB" ] || quietly release build_released_package "$folder"
}

# build_released_package FOLDER: with the release's own script, and without optimisation.
build_released_package() (
    export CARGO_TARGET_DIR=$1/source/target HEARTH_RUN_DIR=$RUN_DIR
    mkdir -p "$1/source" && cd "$1/source" &&
        git -C "$REPO" archive "$LAST_RELEASE" | tar --extract --touch &&
        npm --prefix ui-api/dashboard ci --no-audit --no-fund &&
        npm --prefix ui-api/dashboard run build &&
        cargo build --locked --package hearth &&
        testbed/package --only deb --binary "$CARGO_TARGET_DIR/debug/hearth" --out "$1" &&
        rm -rf "$1/source"
)
