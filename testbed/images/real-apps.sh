# shellcheck shell=bash
# Images of real apps that start as the published ones do, for the long story of the package in a box.
#
# They are called hearth/app-NAME:1 and :2, where 2 is a later release of the program. Each is busybox, the files of
# testbed/images/apps/NAME, and programs of Debian or conda-forge with their libraries. These programs call public
# servers, so they run only in boxes without a way out.

# Debian's testing release moves, so none of its versions is pinned.
APP_RELEASES=([1]=trixie [2]=forky)
APP_PACKAGES=(
    [1]='miniflux qbittorrent-nox python3-minimal bash curl s6 git dumb-init postgresql-17 postgresql-client-17
        libc-bin coreutils mariadb-server mariadb-server-core mariadb-client mariadb-client-core valkey-server valkey-tools'
    [2]='miniflux qbittorrent-nox python3-minimal bash curl s6 libc-bin ~n^postgresql-[0-9]+$ ~n^postgresql-client-[0-9]+$'
)
APP_CONDA_PACKAGES=([1]='gitea=1.25.4 syncthing=2.0.8' [2]='gitea=1.25.5 syncthing=2.0.15')

ensure_real_app_images() {
    step "images of real apps"
    local folder version name
    if ! has micromamba; then
        NOT_TRIED+=("the story of real apps: install micromamba")
        return 0
    fi
    export HEARTH_TEST_REAL_APPS=1
    APP_INPUTS=$({ pack "$TESTBED/images/apps" && cat "$TESTBED/images/real-apps.sh"; } | sha256sum | cut -c 1-16)
    [ "$(docker image ls --quiet --filter "label=hearth.testbed.inputs=$APP_INPUTS" 'hearth/app-*' | wc -l)" != 12 ] ||
        return 0
    folder=$(mktemp -d)
    chmod 755 "$folder" # apt drops to its own user for downloads
    for version in 1 2; do
        unpack_release "$folder/debian-$version" "${APP_RELEASES[version]}" "${APP_PACKAGES[version]}"
        # shellcheck disable=SC2086 # a list of words
        quietly micromamba-apps micromamba create --yes --no-deps --override-channels --channel conda-forge \
            --prefix "$folder/conda-$version" ${APP_CONDA_PACKAGES[version]}
        for name in gitea syncthing qbittorrent miniflux; do make_app "$folder" "$name" "$version"; done
    done
    for name in postgres mariadb valkey; do make_app "$folder" "$name" 1; done
    make_app "$folder" postgres 2
    rm -r "$folder"
}

# unpack_release FOLDER RELEASE PACKAGES: with their libraries into FOLDER/root, from this machine's mirror.
unpack_release() (
    local packages libraries package directory
    note "unpacking $3 of Debian $2"
    read -ra packages <<<"${3//$'\n'/}"
    mkdir -p "$1/root/usr"
    cd "$1" || exit
    prepare_release "$1" "$2"
    mapfile -t libraries < <(apt-get "${RELEASE_OPTIONS[@]}" install --simulate --no-install-recommends "${packages[@]}" |
        awk '$1 == "Inst" && $2 ~ /^(lib|zlib|python3.*-minimal)/ && $2 !~ /llvm|z3|perl|l10n/ { print $2 }')
    quietly apt-download-apps apt-get "${RELEASE_OPTIONS[@]}" download "${packages[@]}" "${libraries[@]}"
    for package in *.deb; do dpkg-deb --extract "$package" root; done
    for directory in lib lib64; do ln -sfT "usr/$directory" "root/$directory"; done
)

# make_app FOLDER NAME VERSION
make_app() {
    ROOT=$1/$2-$3 UNPACKED=$1/debian-$3/root CONDA=$1/conda-$3 APP_IMAGE=hearth/app-$2:$3
    # Where the app itself is not Debian's, both versions get the same tools.
    [[ $2 != gitea && $2 != syncthing ]] || UNPACKED=$1/debian-1/root
    note "making $APP_IMAGE"
    mkdir -p "$ROOT"/{bin,etc,run,usr/bin}
    install -d -m 1777 "$ROOT/tmp"
    install "$(command -v busybox)" "$ROOT/bin/"
    chroot "$ROOT" /bin/busybox --install -s /bin
    echo 'root:x:0:0::/root:/bin/sh' >"$ROOT/etc/passwd"
    echo 'root:x:0:' >"$ROOT/etc/group"
    printf 'passwd: files\ngroup: files\nhosts: files dns\n' >"$ROOT/etc/nsswitch.conf"
    [ ! -d "$TESTBED/images/apps/$2" ] || cp -r "$TESTBED/images/apps/$2/." "$ROOT"
    "make_app_$2"
}

# add_programs PATTERN...: as add_files, but asks the release's own loader, since this machine's is too old.
add_programs() (
    cd "$UNPACKED" || exit
    local loader pattern file loaded library
    loader=$(echo usr/lib/*-linux-*/ld-linux*)
    for pattern; do
        for file in $pattern; do
            cp --recursive -H --parents "$file" "$ROOT"
            cmp --silent --bytes 4 "$file" "$loader" 2>/dev/null || continue # not a program or library
            loaded=$(chroot . "/$loader" --list "/$file") || fail "$file needs a library that is missing"
            while read -r library; do
                [ -e "$ROOT$library" ] || install -D ".$library" "$ROOT$library"
            done < <(grep -o '/[^ ]*' <<<"$loaded")
        done
    done
)

# add_conda_program PATH: with Debian's libraries.
add_conda_program() {
    install -D "$CONDA/bin/${1##*/}" "$UNPACKED/$1"
    add_programs "$1"
}

# add_account NAME ID HOME [DIRECTORY...]: with directories that belong to the account.
add_account() {
    add_user "$1" "$2" "${@:4}"
    sed -i "/^$1:/s#::/:#::$3:#" "$ROOT/etc/passwd"
}

# import_app CHANGE...
import_app() {
    local change changes=()
    for change in "LABEL hearth.testbed.inputs=$APP_INPUTS" \
        'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' "$@"; do
        changes+=(--change "$change")
    done
    pack "$ROOT" | quietly import-app docker import "${changes[@]}" - "$APP_IMAGE"
}

# The variant without root.
make_app_gitea() {
    add_programs usr/bin/{bash,curl,dumb-init,git} usr/share/git-core/templates
    ln -s ../usr/bin/bash "$ROOT/bin/"
    ln -s ../../bin/env "$ROOT/usr/bin/"
    ln -s git "$ROOT/usr/bin/git-upload-pack"
    ln -s git "$ROOT/usr/bin/git-receive-pack"
    add_conda_program app/gitea/gitea
    add_account git 1000 /var/lib/gitea/git /var/lib/gitea /etc/gitea
    import_app 'USER 1000:1000' 'WORKDIR /var/lib/gitea' 'VOLUME /var/lib/gitea /etc/gitea' 'EXPOSE 2222 3000' \
        'ENV GITEA_WORK_DIR=/var/lib/gitea GITEA_CUSTOM=/var/lib/gitea/custom GITEA_APP_INI=/etc/gitea/app.ini' \
        'ENV GITEA_TEMP=/tmp/gitea TMPDIR=/tmp/gitea HOME=/var/lib/gitea/git' \
        'ENTRYPOINT ["/usr/bin/dumb-init","--","/usr/local/bin/docker-entrypoint.sh"]'
}

make_app_syncthing() {
    add_programs usr/bin/{curl,s6-applyuidgid}
    add_conda_program bin/syncthing
    import_app 'VOLUME /var/syncthing' 'EXPOSE 8384 22000/tcp 22000/udp 21027/udp' \
        'ENV PUID=1000 PGID=1000 HOME=/var/syncthing STHOMEDIR=/var/syncthing/config STGUIADDRESS=0.0.0.0:8384' \
        'HEALTHCHECK --interval=1m --timeout=10s CMD curl --fail --silent 127.0.0.1:8384/rest/noauth/health' \
        'ENTRYPOINT ["/bin/entrypoint.sh","/bin/syncthing"]'
}

# The image of linuxserver.io.
make_app_qbittorrent() {
    add_programs usr/bin/{bash,curl,python3,qbittorrent-nox,s6-{applyuidgid,supervise,svscan}} \
        'usr/lib/python3.*' 'usr/lib/python3.*/lib-dynload/_hashlib*' \
        'usr/lib/*-linux-*/qt6/plugins/'{sqldrivers,tls}'/*.so'
    ln -s ../usr/bin/bash "$ROOT/bin/"
    add_account abc 911 /config /config
    import_app 'VOLUME /config' 'EXPOSE 8080 6881 6881/udp' 'WORKDIR /' 'ENTRYPOINT ["/init"]' \
        'ENV HOME=/config XDG_CONFIG_HOME=/config XDG_DATA_HOME=/config LANG=C.UTF-8'
}

make_app_miniflux() {
    add_programs usr/bin/miniflux
    add_user nobody 65534
    import_app 'USER 65534' 'EXPOSE 8080' 'ENV LISTEN_ADDR=0.0.0.0:8080' 'CMD ["/usr/bin/miniflux"]'
}

make_app_postgres() {
    local majors=("$UNPACKED"/usr/lib/postgresql/*)
    local major=${majors[-1]##*/} lib=${majors[-1]#"$UNPACKED"/}
    add_programs "$lib"/bin/{createdb,initdb,pg_ctl,pg_dump,pg_isready,postgres,psql} \
        "$lib"/lib/{dict_snowball,hstore,plpgsql}.so usr/lib/locale/C.utf8 \
        "usr/share/postgresql/$major"/{'*.*',extension,timezonesets,tsearch_data} usr/bin/s6-applyuidgid
    install -D -m 644 /usr/share/zoneinfo/UTC "$ROOT/usr/share/zoneinfo/UTC"
    add_account postgres 999 /var/lib/postgresql /var/lib/postgresql/data /var/run/postgresql
    # initdb asks it for the locales of the system.
    printf '#!/bin/sh\necho C\n' | install /dev/stdin "$ROOT/bin/locale"
    import_app 'VOLUME /var/lib/postgresql/data' 'EXPOSE 5432' \
        "ENV PATH=/usr/local/bin:/usr/bin:/bin:/$lib/bin PG_MAJOR=$major PGDATA=/var/lib/postgresql/data" \
        'ENTRYPOINT ["docker-entrypoint.sh"]' 'CMD ["postgres"]'
    # Docker 20 cannot import this setting.
    printf 'FROM %s\nSTOPSIGNAL SIGINT\n' "$APP_IMAGE" | quietly build-app build_image "$APP_IMAGE"
}

make_app_mariadb() {
    add_programs usr/sbin/mariadbd usr/bin/mariadb{,-admin,-check,-dump,-install-db,-upgrade} \
        usr/bin/{my_print_defaults,printenv,resolveip} usr/share/mariadb usr/lib/mysql/plugin/auth_ed25519.so
    add_account mysql 999 /var/lib/mysql /var/lib/mysql
    import_app 'VOLUME /var/lib/mysql' 'EXPOSE 3306' 'CMD ["mariadbd"]'
}

make_app_valkey() {
    add_programs usr/bin/valkey-{server,cli}
    add_account valkey 999 /data /data
    import_app 'VOLUME /data' 'WORKDIR /data' 'EXPOSE 6379' 'CMD ["valkey-server"]'
}
