#!/bin/sh
# "serve" runs the shared PostgreSQL. "accounts" applies $ACCOUNTS to it. Either may be killed and run again.
#
# Each account is set up on its own, and no lock of an app is awaited for long. "accounts" exits with 20 if it has failed
# although every account exists, so that no other app has to wait.
set -eu
export PGHOST=/data/run PGUSER=postgres PGDATABASE=postgres

serve() {
    mkdir -p /data/run
    if [ ! -e /data/server ]; then
        rm -rf /data/new
        # This order of texts does not depend on the C library of the image.
        initdb --pgdata /data/new --username postgres --encoding UTF8 --locale C.UTF-8 --data-checksums --auth reject
        echo 'local all postgres trust' >/data/new/pg_hba.conf
        sync -f /data/new
        mv /data/new /data/server
    fi
    # One app may have 4 databases with 100 connections each.
    exec postgres -D /data/server -k /data/run -c listen_addresses='*' -c max_connections=500
}

sql() { psql -Xq -v ON_ERROR_STOP=1 -v VERBOSITY=terse "$@"; }

open_account() {
    sql -v name="$1" -v variable="PASSWORD_$1" <<'SQL'
\getenv password :variable
SET log_min_error_statement = panic;
SELECT format('CREATE ROLE %I', :'name') WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = :'name') \gexec
ALTER ROLE :"name" LOGIN CONNECTION LIMIT 100 PASSWORD :'password';
SELECT format('CREATE DATABASE %I OWNER %I', :'name', :'name')
    WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'name') \gexec
REVOKE ALL ON DATABASE :"name" FROM PUBLIC;
SQL
}

# An app can make its database a template. Another one can grant something to its role, which then stays without a login.
drop_account() {
    sql -v name="$1" <<'SQL' || return
SELECT format('ALTER DATABASE %I IS_TEMPLATE false', datname) FROM pg_database WHERE datname = :'name' AND datistemplate \gexec
DROP DATABASE IF EXISTS :"name" WITH (FORCE);
SELECT format('ALTER ROLE %I NOLOGIN PASSWORD NULL', rolname) FROM pg_roles WHERE rolname = :'name' \gexec
SQL
    sql -c "DROP ROLE IF EXISTS $1" || true
}

exists() { [ "$(sql -Atc "SELECT count(*) FROM pg_database WHERE datname = '$1'")" = 1 ]; }

# allow_open_accounts [EXCEPT]: ends the sessions of all others.
allow_open_accounts() {
    rules=/data/server/pg_hba.conf
    open=$(printf '%s' "$ACCOUNTS" | awk -v except="${1:-}" '$1 == "open" && $2 != except')
    { echo 'local all postgres trust' && echo "$open" | awk 'NF { print "host", $2, $2, $4, $5, "scram-sha-256" }'; } >"$rules.new"
    sync "$rules.new"
    mv "$rules.new" "$rules"
    names=$(echo "$open" | awk '{ printf " %s", $2 }')
    sql -c 'SELECT pg_reload_conf(), pg_sleep(0.2)' -c "SELECT pg_terminate_backend(pid, 1000) FROM pg_stat_activity
        WHERE starts_with(usename, 'app_') AND usename <> ALL (string_to_array('$names', ' '))" >/dev/null
}

# Any app can lock the database of another against being dropped, by changing its own settings for it.
end_locks() {
    sql -c "SELECT pg_terminate_backend(pid, 1000) FROM pg_locks JOIN pg_database ON objid = pg_database.oid
        WHERE classid = 'pg_database'::regclass AND datname = '$1'" >/dev/null
}

accounts() {
    export PGOPTIONS='-c lock_timeout=3s'
    code=0
    # First, so that nothing keeps a stopped account open.
    allow_open_accounts
    while read -r action name _; do
        if [ -z "$action" ] || "${action}_account" "$name"; then continue; fi
        allow_open_accounts "$name"
        if ! { end_locks "$name" && "${action}_account" "$name"; }; then
            if [ "$code" != 1 ] && { [ "$action" = drop ] || exists "$name"; }; then code=20; else code=1; fi
        fi
        allow_open_accounts
    done <<END
$ACCOUNTS
END
    exit "$code"
}

"$1"
