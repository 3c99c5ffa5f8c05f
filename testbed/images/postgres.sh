# shellcheck shell=bash
# Two major versions of PostgreSQL with the layout and the variables of the official images, for the long tests of
# migrations. Debian 12 has only version 15, so 18 comes from conda-forge if micromamba is installed.

POSTGRES_PROGRAMS=(postgres initdb pg_config pg_ctl pg_dump pg_dumpall pg_isready psql)

ensure_postgres_versions() {
    local folder
    if ! command -v micromamba >/dev/null; then
        NOT_TRIED+=("migrations of databases: install micromamba")
        return 0
    fi
    folder=$(mktemp -d)
    UNPACKED=$folder/unpacked
    unpack_family_packages "$folder"
    quietly micromamba-postgres micromamba create --yes --override-channels --channel conda-forge \
        --prefix "$UNPACKED/opt/postgres" --relocate-prefix /opt/postgres postgresql=18

    lay_postgres "$folder/15" 999 /var/lib/postgresql/data
    add_files "${POSTGRES_PROGRAMS[@]/#/usr/lib/postgresql/15/bin/}" usr/share/postgresql/15 usr/share/zoneinfo/UTC \
        usr/lib/postgresql/15/lib/{plpgsql,dict_snowball,citext,adminpack,utf8_and_iso8859_1}.so
    push_postgres 15 /usr/lib/postgresql/15/bin /var/lib/postgresql/data /var/lib/postgresql/data

    # With the user ID of the Alpine variant.
    lay_postgres "$folder/18" 70 /var/lib/postgresql
    add_files "${POSTGRES_PROGRAMS[@]/#/opt/postgres/bin/}" \
        opt/postgres/share/{'*.*',extension,timezonesets,tsearch_data,zoneinfo/UTC} \
        opt/postgres/lib/{plpgsql,dict_snowball,citext,utf8_and_iso8859_1}.so
    push_postgres 18 /opt/postgres/bin /var/lib/postgresql /var/lib/postgresql/18/docker
    rm -r "$folder"
    export HEARTH_TEST_POSTGRES_VERSIONS=1
}

# lay_postgres FOLDER USER_ID VOLUME
lay_postgres() {
    ROOT=$1
    lay_family postgres
    ln -s s6-setuidgid "$ROOT/usr/bin/gosu"
    add_user postgres "$2" "$3" /var/run/postgresql
    chmod 1777 "$ROOT/var/run/postgresql"
    printf '#!/bin/sh\necho C\n' | install /dev/stdin "$ROOT/bin/locale"
}

# push_postgres MAJOR PROGRAMS VOLUME PGDATA
push_postgres() {
    push_sample "$ROOT" postgres "$1" 'CMD ["start"]' "ENV PATH=/bin:/usr/bin:$2 PG_MAJOR=$1 PGDATA=$4" "VOLUME $3"
}
