# shellcheck shell=bash
# Images that start as popular ones do. Only tests use them.
#
# Each is busybox, a start script of testbed/images, and real programs with the libraries that they load. The programs
# come from Debian 12 packages, which are unpacked and never installed.

FAMILY_PACKAGES=(postgresql-15 postgresql-client-15 mariadb-server-core mariadb-client-core redis-tools nginx
    apache2-bin libapache2-mod-php8.2 php8.2-pgsql s6 tzdata)

ensure_family_images() {
    local stamp=$RUN_DIR/images/families folder name
    [ "$(cat "$stamp" 2>/dev/null)" != "$(family_stamp)" ] || return 0
    folder=$(mktemp -d)
    UNPACKED=$folder/unpacked
    unpack_family_packages "$folder"
    for name in postgres mariadb redis nginx php s6; do
        ROOT=$folder/$name
        lay_family "$name"
        "make_$name"
    done
    ROOT=$folder/sandbox
    make_sandbox_images
    rm -r "$folder"
    family_stamp >"$stamp"
}

# lay_family NAME: what every image has, into $ROOT.
lay_family() {
    lay_sample "$ROOT"
    install -m 755 "$TESTBED/images/families/$1" "$ROOT/bin/start"
    add_files usr/bin/s6-{setuidgid,envuidgid,applyuidgid}
    printf 'passwd: files\ngroup: files\nhosts: files dns\n' >"$ROOT/etc/nsswitch.conf"
}

# Changes with the scripts, and if the registry has lost the image that is pushed last.
family_stamp() {
    checksum "$TESTBED/images"
    sha256sum <"$TESTBED/images/families.sh"
    digest_in_registry volume 1
}

# Also the libraries that this machine lacks, except for large ones that nothing here loads.
unpack_family_packages() {
    local libraries package
    note "unpacking ${FAMILY_PACKAGES[*]}"
    update_debian
    mapfile -t libraries < <(apt-get install --simulate --no-install-recommends "${FAMILY_PACKAGES[@]}" |
        awk '$1 == "Inst" && $2 ~ /^lib/ && $2 !~ /llvm|z3|perl|l10n|^libc6|-dev$/ { print $2 }')
    chmod 755 "$1" # apt drops to its own user for downloads
    (cd "$1" && quietly apt-download-families apt-get download "${FAMILY_PACKAGES[@]}" "${libraries[@]}")
    for package in "$1"/*.deb; do dpkg-deb --extract "$package" "$UNPACKED"; done
}

# add_files PATTERN...: from the packages into $ROOT, with the libraries that they load.
add_files() (
    cd "$UNPACKED" || exit
    local pattern file library loaded search
    search=$(printf '%s:' "$UNPACKED"/{usr/,}lib/*-linux-*)$UNPACKED/usr/lib
    mkdir -p "$ROOT/usr/lib"
    for pattern; do
        for file in $pattern; do
            cp --recursive --dereference --parents "$file" "$ROOT"
            loaded=$(LD_LIBRARY_PATH=$search ldd "$file" 2>/dev/null) || continue
            [[ $loaded != *'not found'* ]] || fail "$file needs a library that is missing: $loaded"
            while read -r library; do
                case $library in
                */ld-linux*) install -D "$library" "$ROOT$library" ;;
                *) cp --update --dereference "$library" "$ROOT/usr/lib/" ;;
                esac
            done < <(grep -o '/[^ ]*' <<<"$loaded")
        done
    done
)

# add_user NAME ID [DIRECTORY...]: with directories that belong to the user.
add_user() {
    local directory
    echo "$1:x:$2:$2::/:/bin/sh" >>"$ROOT/etc/passwd"
    echo "$1:x:$2:" >>"$ROOT/etc/group"
    for directory in "${@:3}"; do install -d -o "$2" -g "$2" "$ROOT$directory"; done
}

# push_family NAME [CHANGE...]
push_family() {
    push_sample "$ROOT" "$1" 1 'CMD ["start"]' 'ENV PATH=/bin:/usr/bin:/usr/sbin:/usr/lib/postgresql/15/bin' "${@:2}"
}

make_postgres() {
    add_files usr/lib/postgresql/15/{bin/{postgres,initdb,pg_isready,pg_dump,psql},lib/{amcheck,plpgsql,dict_snowball}.so} \
        usr/share/postgresql/15/{'*.*',extension/{'amcheck*','plpgsql*'},timezonesets,tsearch_data} usr/share/zoneinfo/UTC
    add_user postgres 999 /var/lib/postgresql/data /var/run/postgresql
    # initdb asks it for the locales of the system.
    printf '#!/bin/sh\necho C\n' | install /dev/stdin "$ROOT/bin/locale"
    push_family postgres 'VOLUME /var/lib/postgresql/data' 'EXPOSE 5432'
}

make_mariadb() {
    add_files usr/sbin/mariadbd usr/bin/{mariadb,mariadb-install-db,my_print_defaults} usr/share/mysql/{english,'*.sql'}
    add_user mysql 999 /var/lib/mysql /run/mysqld
    push_family mariadb 'VOLUME /var/lib/mysql' 'EXPOSE 3306'
}

make_redis() {
    add_files usr/bin/redis-{check-rdb,cli}
    ln -s redis-check-rdb "$ROOT/usr/bin/redis-server" # one program with several names
    add_user redis 999 /data
    push_family redis 'VOLUME /data' 'EXPOSE 6379'
}

make_nginx() {
    add_files usr/sbin/nginx
    add_user www-data 33
    mkdir -p "$ROOT"/{run,var/lib/nginx,usr/share/nginx/html}
    echo 'Hello from nginx' >"$ROOT/usr/share/nginx/html/index.html"
    push_family nginx 'EXPOSE 80'
}

make_php() {
    add_files usr/sbin/apache2 usr/lib/apache2/modules/{mod_{mpm_prefork,authz_core,dir},'libphp*'}.so \
        'usr/lib/php/*/pgsql.so' usr/share/zoneinfo/UTC
    add_user www-data 33 /var/www/html
    install -D -m 644 "$TESTBED/images/families/index.php" "$ROOT/usr/src/index.php"
    push_family php 'VOLUME /var/www/html' 'EXPOSE 80'
}

make_s6() {
    add_files usr/bin/s6-{svscan,supervise}
    push_family s6 'VOLUME /config'
}

# Images of busybox alone.
make_sandbox_images() {
    lay_sample "$ROOT"
    install -m 755 "$TESTBED"/images/sandbox/* "$ROOT/bin/"
    # As Caddy and AdGuard Home: not root, and allowed to listen on port 80 by a file capability.
    install -m 755 "$ROOT/bin/busybox" "$ROOT/bin/busybox-server"
    setcap cap_net_bind_service=+ep "$ROOT/bin/busybox-server"
    add_user keeper 1500 /state /state/defaults
    echo hello >"$ROOT/state/defaults/greeting"
    # As images that are built with Nix.
    mv "$ROOT/etc/passwd" "$ROOT/lib/passwd"
    ln -s ../lib/passwd "$ROOT/etc/passwd"
    push_sample "$ROOT" privileges 1
    push_sample "$ROOT" nonroot 1 'USER 472'
    push_sample "$ROOT" filecap 1 'CMD ["busybox-server","httpd","-f","-p","80","-h","/etc"]' 'USER app'
    push_sample "$ROOT" volume 1 'USER keeper' 'VOLUME /state'
}
