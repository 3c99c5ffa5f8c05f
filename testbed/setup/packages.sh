# shellcheck shell=bash
# The programs a bare Debian 12 machine lacks. Each is looked for first, so that
# a second run asks no package registry anything.

# Debian packages by the program they bring. "only" packages are unpacked beside
# us instead of installed, because they would start a service of their own.
ensure_packages() {
    step "packages"
    local missing=()
    has docker && has dockerd || missing+=(docker.io)
    has iptables || missing+=(iptables)
    has ss || missing+=(iproute2)
    is_static busybox || missing+=(busybox-static)
    has zstd || missing+=(zstd)
    has mkfs.ext4 || missing+=(e2fsprogs)
    has jq || missing+=(jq)
    has strace || missing+=(strace) # answers for a disk that fails
    has setcap || missing+=(libcap2-bin)
    has dbus-daemon || missing+=(dbus)
    has avahi-daemon || missing+=(avahi-daemon)
    install_debian "${missing[@]}"
    has docker-registry || unpack_only docker-registry
}

is_installed() { [ "$(dpkg-query --show --showformat '${db:Status-Status}' "$1" 2>/dev/null)" = installed ]; }

# Samba, sshd and the lookup of .local names, for private-host. Only clients and libraries are installed: the rest would
# listen on this machine's network or change how it resolves names.
ensure_servers() {
    local servers=$RUN_DIR/servers package missing=()
    for package in acl openssh-client libwrap0 procps smbclient samba-common-bin samba-vfs-modules libcups2; do
        is_installed "$package" || missing+=("$package")
    done
    install_debian "${missing[@]}"
    [ "$(cat "$servers/version" 2>/dev/null)" != "$(samba_version)" ] || return 0
    # Debian withdraws a version when it publishes the next one.
    is_offered samba "$(samba_version)" || install_debian smbclient samba-common-bin samba-vfs-modules
    rm -rf "$servers"
    unpack_into "$servers" "samba=$(samba_version)" openssh-server openssh-sftp-server libnss-mdns
    [ ! -d "$servers/lib" ] || cp -a "$servers/lib" "$servers/usr"
    samba_version >"$servers/version"
}

# That of the installed libraries, since smbd runs with no other.
samba_version() { dpkg-query --show --showformat '${Version}\n' samba-libs; }

# is_offered PACKAGE VERSION: whether it can be downloaded.
is_offered() {
    update_debian
    apt-get download --print-uris "$1=$2" >/dev/null 2>&1
}

is_static() {
    local path
    path=$(command -v "$1") && ! ldd "$(readlink -f "$path")" >/dev/null 2>&1
}
