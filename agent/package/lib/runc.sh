# shellcheck shell=bash
# The runc of Hearth's package: its makers' static release. Where that cannot be downloaded, conda-forge's build stands in,
# or for another architecture that of Debian's testing release. Needs tools.sh.

# Holds the files that go to /usr/lib/hearth, and their version and builder in .origin. It exists only when it is complete.
RUNC_FILES=$RUN_DIR/runc-$(cat "$PACKAGE_LIB"/{pins,runc}.sh | sha256sum | cut -c 1-12)

ensure_runc() {
    [ ! -d "$RUNC_FILES" ] || return 0
    local folder architecture
    architecture=$(go_architecture)
    folder=$(mktemp -d "$RUNC_FILES.XXXXXX")
    if download_runc "$architecture" "$folder/runc"; then
        sha256sum --check --status <<<"${RUNC_SHA256[$architecture]}  $folder/runc" ||
            fail "the download of runc $RUNC_VERSION has the wrong checksum"
        echo "$RUNC_VERSION makers" >"$folder/.origin"
    elif ! is_native; then
        note "that failed; fetching that of Debian $DEBIAN_TESTING"
        unpack_from_release runc "$folder" || fail "cannot download runc for $architecture: check the network"
    elif has micromamba; then
        copy_conda_runc "$folder"
        echo "${RUNC_CONDA_PACKAGES[0]#*=} conda-forge" >"$folder/.origin"
    else
        fail "cannot download runc $RUNC_VERSION for $architecture: check the network, or install micromamba"
    fi
    chmod 755 "$folder" "$folder/runc"
    mv --no-target-directory "$folder" "$RUNC_FILES"
}

# download_runc ARCHITECTURE FILE
download_runc() {
    [ -n "${RUNC_SHA256[$1]:-}" ] || return
    note "fetching runc $RUNC_VERSION"
    curl --fail --silent --location --connect-timeout 10 --max-time 600 --output "$2" \
        "https://github.com/opencontainers/runc/releases/download/v$RUNC_VERSION/runc.$1"
}

# This build needs a newer libseccomp than Debian 12 has.
copy_conda_runc() {
    local prefix=$1/conda
    note "that failed; fetching conda-forge's ${RUNC_CONDA_PACKAGES[*]}"
    has patchelf || unpack_only patchelf
    quietly micromamba-runc micromamba create --yes --no-deps --override-channels --channel conda-forge \
        --prefix "$prefix" "${RUNC_CONDA_PACKAGES[@]}"
    cp --dereference --remove-destination "$prefix/bin/runc" "$prefix/lib/libseccomp.so.2" "$1"
    rm -r "$prefix"
    # As built, it also loads libraries from below /home, where an account could replace them.
    # The path is absolute because runc executes a copy of itself.
    patchelf --set-rpath /usr/lib/hearth "$1/runc"
    patchelf --remove-rpath "$1/libseccomp.so.2"
}
