# shellcheck shell=bash
# Installs or unpacks Debian packages on the build host, and finds its Cargo.

PATH=$RUN_DIR/bin:$PATH
export PATH

has() { command -v "$1" >/dev/null 2>&1; }

# What every path needs, also the fake one: a compiler for the C parts of the
# dependencies, and curl to look at the result.
ensure_basics() {
    local missing=()
    has cc || missing+=(gcc libc6-dev)
    has curl || missing+=(curl ca-certificates)
    has python3 || missing+=(python3)
    install_debian "${missing[@]}"
}

install_debian() {
    [ "$#" -gt 0 ] || return 0
    has apt-get || fail "these are missing and this is not a Debian machine: $*; install them and try again"
    [ "$(id -u)" = 0 ] || fail "these packages are missing and only root can install them: $*; run this with sudo"
    note "installing $*"
    update_debian
    quietly apt-install env DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "$@"
}

update_debian() {
    [ -z "${DEBIAN_UPDATED:-}" ] || return 0
    quietly apt-update apt-get update
    DEBIAN_UPDATED=1
}

# unpack_only PACKAGE [PROGRAM [NAME]]: its program into $RUN_DIR/bin, under NAME
# if one is given, without its service.
unpack_only() {
    local folder program=${2:-$1} name=${3:-${2:-$1}}
    folder=$(mktemp -d)
    unpack_into "$folder" "$1"
    install -m 755 "$folder/usr/bin/$program" "$RUN_DIR/bin/$name"
    rm -r "$folder"
}

# unpack_into FOLDER PACKAGE...
unpack_into() {
    local target=$1 downloads file
    shift
    downloads=$(mktemp -d)
    note "unpacking $*"
    update_debian
    chmod 755 "$downloads" # apt drops to its own user for downloads
    (cd "$downloads" && quietly "apt-download-${1%%=*}" apt-get download "$@")
    for file in "$downloads"/*.deb; do dpkg-deb -x "$file" "$target"; done
    rm -r "$downloads"
}

# prepare_release FOLDER RELEASE [APT OPTION...]: fetches the package lists of another Debian release from this machine's
# mirror into FOLDER, and sets RELEASE_OPTIONS, with which apt uses them. This machine's own lists stay as they are.
prepare_release() {
    RELEASE_OPTIONS=(-o "Dir::State::lists=$1/lists" -o "Dir::State::status=$1/status" -o "Dir::Cache=$1"
        -o Dir::Cache::pkgcache=packages.bin -o "Dir::Etc::sourcelist=$1/sources.list" -o Dir::Etc::sourceparts=- "${@:3}")
    mkdir -p "$1/lists/partial"
    touch "$1/status"
    [ -n "$(release_sources "$2")" ] || update_debian
    release_sources "$2" >"$1/sources.list"
    quietly "apt-update-$2" apt-get "${RELEASE_OPTIONS[@]}" --error-on=any update
}

# release_sources RELEASE: empty until apt has lists of its own.
release_sources() {
    # shellcheck disable=SC2016 # a field of apt
    apt-get indextargets --format 'deb $(REPO_URI) '"$1 main" 'Label: Debian' 'Identifier: Packages' | sort -u
}

# Cargo of the person who called sudo, when root has none of its own.
ensure_cargo() {
    local home
    for home in "$HOME" "$(getent passwd "${SUDO_USER:-}" 2>/dev/null | cut -d: -f6)"; do
        if ! has cargo && [ -x "$home/.cargo/bin/cargo" ]; then
            PATH=$PATH:$home/.cargo/bin
            # With another home, Cargo would build everything again.
            export CARGO_HOME=${CARGO_HOME:-$home/.cargo} RUSTUP_HOME=${RUSTUP_HOME:-$home/.rustup}
        fi
    done
    has cargo || fail "cargo is missing: install Rust ($(rust_wanted) or newer), then try again"
}

rust_wanted() { sed -n 's/^rust-version = "\(.*\)"/\1/p' "$REPO/Cargo.toml"; }

# Builds as the owner of the checkout, so that "sudo testbed/run" leaves no
# root-owned files in target/.
as_owner() {
    if [ "$(id -u)" = 0 ] && [ -n "${SUDO_USER:-}" ] && [ "$(stat -c %U "$REPO")" = "$SUDO_USER" ]; then
        runuser -u "$SUDO_USER" -- env "HOME=$(getent passwd "$SUDO_USER" | cut -d: -f6)" "PATH=$PATH" "$@"
    else
        "$@"
    fi
}
