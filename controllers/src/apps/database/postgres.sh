#!/bin/sh
# Migrates PostgreSQL: "dump" runs in the old image, then "restore" in the new one. Either may be killed and run again.
# The service is stopped and its data is in a snapshot. migration.rs explains the exit codes.
set -eu
old=${OLD_PGDATA:-$PGDATA}
work=$old/.hearth-dump
new=$PGDATA/.hearth-restore
run=$(mktemp -d)
export PGHOST="$run" PGPORT=5432 PGDATABASE=template1
export PGOPTIONS='-c statement_timeout=0 -c default_transaction_read_only=off'

fail() {
    free_kib=$(df -Pk "$old" | awk 'NR == 2 { print $4 }')
    # Restoring the snapshot needs the space. The empty dump makes a repeated job fail too.
    [ ! -e "$work/sql.gz" ] || : >"$work/sql.gz"
    rm -rf "$new" || :
    [ "$free_kib" -gt 32768 ] || exit 19
    exit "$1"
}

as_owner() { "$(command -v gosu || command -v su-exec)" "$OWNER" "$@"; }

sql() { psql -XqAt -v ON_ERROR_STOP=1 -v VERBOSITY=terse "$@"; }

in_each_database() {
    sql -c 'SELECT datname FROM pg_database WHERE datallowconn ORDER BY 1' >"$run/databases" || return
    while IFS= read -r database; do
        (PGDATABASE=$database && printf '%s\n' "$1" | sql) || return
    done <"$run/databases"
}

# Without the tables of extensions, which each version fills itself.
count_rows() {
    in_each_database "SELECT format('SELECT current_database(), %L, count(*) FROM ONLY %I.%I', relname, nspname, relname)
        FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
        WHERE relkind = 'r' AND nspname !~ '^(pg_|information_schema)' AND c.oid NOT IN
            (SELECT objid FROM pg_depend WHERE deptype = 'e' AND classid = 'pg_class'::regclass)
        ORDER BY nspname, relname \\gexec"
}

# The configured libraries, and those that images load through their own command.
libraries() {
    list=$(cat "$work/libraries")
    for name in vchord vectors; do
        [ ! -e "$(pg_config --pkglibdir)/$name.so" ] || list=${list:+$list,}$name
    done
    echo "$list"
}

start_server() {
    as_owner pg_ctl start -D "$1" -w -t 3600 -o "-k $run -p $PGPORT -c listen_addresses= -c hba_file=$run/hba \
        -c shared_preload_libraries='$(libraries)' -c ssl=off -c archive_mode=off -c autovacuum=off \
        -c max_locks_per_transaction=1024 -c log_min_error_statement=panic -c log_error_verbosity=terse ${2:-}"
}

stop_server() { as_owner pg_ctl stop -D "$1" -w -t 3600 -m fast; }

dump() {
    if [ ! -e "$old/PG_VERSION" ]; then
        if [ "$MAY_BE_CLIENT" = true ] && [ ! -e "$work" ]; then return; fi
        exit 20
    fi
    if [ -L "$old/pg_wal" ] || [ -n "$(ls "$old/pg_tblspc")" ]; then exit 11; fi
    rm -rf "$work" "$old/postmaster.pid"
    mkdir -m 700 "$work" || fail 12
    as_owner postgres -C shared_preload_libraries >"$work/libraries" || fail 10
    # POSTGRES_USER may have changed since the database was created.
    echo "COPY (SELECT rolname FROM pg_authid WHERE oid = 10) TO '$run/user'" |
        as_owner postgres --single template1 >/dev/null || fail 10
    cp "$run/user" "$work/user" || fail 10
    PGUSER=$(cat "$work/user") && export PGUSER
    start_server "$old" || fail 10
    count_rows >"$work/rows" || fail 12
    in_each_database 'SELECT extname FROM pg_extension' >"$work/extensions" || fail 12
    # With --clean, the default databases get their encoding and locale back too.
    { pg_dumpall --clean --if-exists --quote-all-identifiers && touch "$run/dumped"; } |
        gzip -1 >"$work/sql.gz" || fail 12
    [ -e "$run/dumped" ] || fail 12
    stop_server "$old"
    sync -f "$work"
}

# The first superuser exists already and cannot be dropped.
without_first_user() {
    while IFS= read -r line; do
        case $line in
        "DROP ROLE IF EXISTS \"$PGUSER\";") ;;
        "CREATE ROLE \"$PGUSER\";") break ;;
        *) printf '%s\n' "$line" ;;
        esac
    done
    cat
}

# Makes room for the new database. Settings stay, and so do files that are not PostgreSQL's.
remove_old_database() (
    cd "$old"
    rm -rf PG_VERSION postmaster.opts base global pg_clog pg_commit_ts pg_dynshmem pg_logical pg_multixact pg_notify \
        pg_replslot pg_serial pg_snapshots pg_stat pg_stat_tmp pg_subtrans pg_tblspc pg_twophase pg_vectors pg_wal \
        pg_xact pg_xlog
)

create_database() {
    rm -rf "$new"
    mkdir -p "$new" || fail 14
    directory=$new
    while [ "$directory" != / ]; do
        chown "$OWNER" "$directory"
        directory=$(dirname "$directory")
    done
    eval "as_owner initdb ${POSTGRES_INITDB_ARGS:-}" '-D "$new" -U "$PGUSER" -A trust -N' || fail 14
    start_server "$new" '-c fsync=off -c full_page_writes=off -c max_wal_size=256MB' || fail 14
}

load_dump() {
    sql -c 'SELECT name FROM pg_available_extensions' >"$run/extensions"
    if grep -vxFf "$run/extensions" "$work/extensions"; then fail 15; fi
    { gzip -dc "$work/sql.gz" && touch "$run/read"; } | without_first_user | sql -d postgres >/dev/null || fail 16
    [ -e "$run/read" ] || fail 16
    count_rows >"$run/rows" || fail 17
    cmp "$run/rows" "$work/rows" || fail 17
    in_each_database ANALYZE || fail 16
    stop_server "$new"
}

copy_settings() {
    for file in "$old"/*.conf "$old"/conf.d "$old"/*.crt "$old"/*.key; do
        [ -e "$file" ] || continue
        name=${file##*/}
        rm -f "$new/$name"
        [ -e "$PGDATA/$name" ] || cp -a "$file" "$new/"
    done
}

restore() {
    if [ -e "$work/sql.gz" ] && [ ! -e "$work/restored" ]; then
        PGUSER=$(cat "$work/user") && export PGUSER
        remove_old_database
        [ ! -e "$PGDATA/PG_VERSION" ] || exit 13
        create_database
        load_dump
        copy_settings
        sync -f "$new"
        touch "$work/restored"
        sync -f "$work"
    fi
    if [ -e "$work/restored" ]; then
        for file in "$new"/*; do [ ! -e "$file" ] || mv "$file" "$PGDATA/"; done
        chown -Rh "$OWNER" "$PGDATA"
        chmod 700 "$PGDATA"
        as_owner postgres -C port >/dev/null || exit 18
        sync -f "$PGDATA"
        # Before the marker, so that a repeated job does not begin again.
        rm -f "$work/sql.gz"
    fi
    # If the dump is missing, the service must not start empty beside its old data.
    [ ! -e "$old/PG_VERSION" ] || [ -e "$PGDATA/PG_VERSION" ] || exit 12
    rm -rf "$new" "$work"
}

# initdb needs a name for its user.
case $OWNER in [0-9]*) echo "owner:x:${OWNER%%:*}:0::/:/bin/sh" >>/etc/passwd ;; esac
echo 'local all all trust' >"$run/hba"
chown "$OWNER" "$run"
cd "$run"
case $1 in
dump) dump ;;
restore) restore ;;
esac
