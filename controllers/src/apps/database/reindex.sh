#!/bin/sh
# Rebuilds PostgreSQL's indexes in the sort order of this image, while its server is stopped. It may be killed and run again.
# It takes the server's arguments. reindex.rs explains the exit codes.
#
# With IS_REVERTING it undoes a failed attempt. It then skips an index that its own contents keep from being rebuilt, since
# that attempt cannot have rebuilt it either.
set -eu
# A replica gets the indexes of its primary.
[ -e "$PGDATA/PG_VERSION" ] && [ ! -e "$PGDATA/standby.signal" ] || exit 0
run=$(mktemp -d)
owner=$(stat -c %u:%g "$PGDATA/PG_VERSION")
export run PGHOST="$run" PGPORT=5432 PGDATABASE=template1
# These override what the owner of a database has set for it.
export PGOPTIONS='-c search_path=pg_catalog -c role=none -c local_preload_libraries= -c statement_timeout=0
    -c lock_timeout=60s -c default_transaction_read_only=off -c max_parallel_maintenance_workers=0'

fail() {
    [ "$(df -Pk "$PGDATA" | awk 'NR == 2 { print $4 }')" -gt 32768 ] || exit 19
    exit "$1"
}

# as_owner COMMAND: the new image may have another ID for its user, so the owner of the data counts.
as_owner() {
    if [ "$(id -u)" != 0 ]; then
        sh -c "$1"
    elif switch=$(command -v gosu || command -v su-exec); then
        "$switch" "$owner" sh -c "$1"
    else
        su -p -s /bin/sh hearth-owner -c "PATH='$PATH'; $1"
    fi
}

sql() { psql -XqAt -v ON_ERROR_STOP=1 -v VERBOSITY=terse "$@"; }

# Of the server's arguments, only those without which the data cannot be opened.
write_settings() {
    echo 'local all all trust' >"$run/hba"
    echo "include_if_exists '$PGDATA/postgresql.conf'" >"$run/settings"
    for word; do
        word=${word#--}
        case ${word%%=*} in
        shared_preload_libraries | wal_level | max_wal_senders | max_replication_slots | max_prepared_transactions)
            echo "${word%%=*} = '$(echo "${word#*=}" | tr -d "'\"")'" >>"$run/settings"
            ;;
        esac
    done
    chmod 644 "$run/hba" "$run/settings"
}

# The configured libraries, and those that images load through their own command.
list_libraries() {
    list=$(as_owner "$postgres -C shared_preload_libraries") || return
    for name in vchord vectors; do
        [ ! -e "$(pg_config --pkglibdir 2>/dev/null)/$name.so" ] || list=${list:+$list,}$name
    done
    echo "$list"
}

# shellcheck disable=SC2016 # the owner's shell expands the variables
start_server() {
    postgres='exec postgres -D "$PGDATA" -c config_file="$run/settings"'
    libraries=$(list_libraries) || return
    export libraries
    postgres="$postgres"' -c shared_preload_libraries="$libraries"'
    rm -f "$PGDATA/postmaster.pid"
    echo "COPY (SELECT rolname FROM pg_authid WHERE oid = 10) TO '$run/user'" |
        as_owner 'exec postgres --single -D "$PGDATA" -c config_file="$run/settings" template1' >/dev/null || return
    PGUSER=$(cat "$run/user") || return
    export PGUSER
    as_owner "$postgres"' -k "$run" -p 5432 -c listen_addresses= -c hba_file="$run/hba" -c ssl=off -c archive_mode=off \
        -c autovacuum=off -c synchronous_standby_names= -c restart_after_crash=off -c log_min_error_statement=panic \
        -c log_error_verbosity=terse' &
    server=$!
    until pg_isready -q; do
        kill -0 "$server" 2>/dev/null || return
        sleep 1
    done
}

# Vector indexes take long to build and contain no text. Invalid indexes are not used. Functions in an index may need the
# schema public, which must not be on the path of any query here.
rebuild_indexes() {
    sql -v is_reverting="${IS_REVERTING:-false}" <<'SQL'
SELECT 'SET search_path = public',
    CASE WHEN :is_reverting THEN format('DO %L', format('BEGIN %s; EXCEPTION WHEN insufficient_resources OR system_error
        THEN RAISE; WHEN OTHERS THEN RAISE WARNING ''skipped an index: %%'', SQLERRM; END', command)) ELSE command END,
    'RESET search_path'
FROM (SELECT format('REINDEX INDEX %I.%I', nspname, relname) AS command
    FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_namespace n ON n.oid = relnamespace
    WHERE relkind = 'i' AND relpersistence <> 't' AND indisvalid AND nspname NOT IN ('pg_catalog', 'pg_toast')
        AND (relam < 16384 OR 0 <> ANY (indcollation::oid[])) ORDER BY c.oid) AS indexes \gexec
SQL
}

# This only ends the warnings about another version, which old versions and some libraries do not record.
refresh_versions() {
    psql -Xq >/dev/null 2>&1 <<'SQL' || :
SELECT format('ALTER DATABASE %I REFRESH COLLATION VERSION', current_database()) \gexec
SELECT format('ALTER COLLATION %I.%I REFRESH VERSION', nspname, collname)
    FROM pg_collation c JOIN pg_namespace n ON n.oid = collnamespace
    WHERE c.oid IN (SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass) \gexec
SQL
}

if [ "$(id -u)" = 0 ]; then
    echo "hearth-owner:x:$owner::/:/bin/sh" >>/etc/passwd
    chown "$owner" "$run"
fi
cd "$run"
write_settings "$@"
start_server || fail 30
# This setting is unknown before version 11.
[ "$(cut -d . -f 1 "$PGDATA/PG_VERSION")" -ge 11 ] || PGOPTIONS=${PGOPTIONS% -c *}
sql -c 'SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2' >databases || fail 30
code=0
while IFS= read -r PGDATABASE; do
    echo "Rebuilding the indexes of $PGDATABASE"
    if ! rebuild_indexes 2>errors; then
        if grep -q 'could not create unique index' errors; then code=32; else code=31; fi
    fi
    cat errors >&2
    [ "$code" = 0 ] || break
    refresh_versions
done <databases
as_owner "kill -INT $(head -n 1 "$PGDATA/postmaster.pid")" || :
wait "$server" || fail 31
[ "$code" = 0 ] || fail "$code"
