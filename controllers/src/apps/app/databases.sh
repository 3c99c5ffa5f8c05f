#!/bin/sh
# Ties an app's shared database to a data directory, which snapshots and backups copy. It has only the app's own rights.
# "save" dumps the database while the app is stopped. "prepare" runs before the app starts again, and loads the dump if
# the directory was replaced meanwhile. Either may be killed and run again. databases.rs explains the exit codes.
#
# The comment of the database says what it holds: nothing at first, then "live", "loading", or the hash of its dump.
# "save discard" puts "discard:" before it: a person agrees to lose the data if it cannot be dumped. The next comment
# ends that agreement.
# shellcheck disable=SC2153 # the container has the variables
set -eu
umask 077
cd /database

if [ "$ENGINE" = PostgreSQL ]; then
    export PGHOST="$HOST" PGUSER="$ACCOUNT" PGDATABASE="$ACCOUNT" PGPASSWORD="$PASSWORD" PGCONNECT_TIMEOUT=5
    export PGOPTIONS='-c statement_timeout=0 -c default_transaction_read_only=off -c client_min_messages=warning'
    sql() { psql -XqAt -v ON_ERROR_STOP=1 -v VERBOSITY=terse "$@"; }
    read_state() { sql -c "SELECT shobj_description(oid, 'pg_database') FROM pg_database WHERE datname = current_database()"; }
    set_state() { sql -c "COMMENT ON DATABASE $ACCOUNT IS '$1'"; }
    # On its standard output, pg_dump reports success although the last block did not fit on the disk.
    dump() { pg_dump --no-owner --no-privileges --file dump.new; }
    count_tables() { sql -c 'SELECT count(*) FROM pg_class WHERE relowner = current_user::text::regrole'; }
    # This also revokes what another app has granted to this one, and that app can keep it waiting.
    drop_owned() {
        sql -c "SET lock_timeout = '5s'" -c 'DROP OWNED BY CURRENT_USER CASCADE' || sql >/dev/null <<'SQL'
SELECT format('DROP PUBLICATION %I', pubname) FROM pg_publication \gexec
SELECT format('DROP SCHEMA %I CASCADE', nspname) FROM pg_namespace WHERE pg_has_role(nspowner, 'USAGE') \gexec
SELECT lo_unlink(oid) FROM pg_largeobject_metadata;
SQL
    }
    # A dump expects the schema public. The app may have renamed it, or replaced it with its own, which is dropped.
    empty() {
        set_state loading && drop_owned && sql <<'SQL'
SELECT format('DROP SCHEMA %I CASCADE', nspname) FROM pg_namespace
    WHERE nspowner = 'pg_database_owner'::regrole AND nspname <> 'public' \gexec
CREATE SCHEMA IF NOT EXISTS public AUTHORIZATION pg_database_owner;
SQL
    }
    load() { sql <dump.sql >/dev/null; }
else
    export MYSQL_PWD="$PASSWORD"
    as_app() {
        program=$1 && shift
        "$program" --no-defaults --host "$HOST" --user "$ACCOUNT" --skip-ssl --max-allowed-packet=256M "$@"
    }
    sql() { as_app mariadb --batch --skip-column-names --connect-timeout=5 "$@"; }
    read_state() { sql -e "SELECT schema_comment FROM information_schema.schemata WHERE schema_name = '$ACCOUNT'"; }
    set_state() { sql -e "ALTER DATABASE $ACCOUNT COMMENT '$1'"; }
    # A copy of the app has another user, which may not define anything in the name of the original, and another database.
    dump() {
        rm -f /tmp/dumped
        { as_app mariadb-dump --single-transaction --routines --events --hex-blob "$ACCOUNT" && touch /tmp/dumped; } |
            LC_ALL=C sed -E '/^(\/\*!|CREATE DEFINER)/ s/DEFINER=[^ @]+@[^ *]+//; /^ALTER DATABASE /s/ [^ ]+ CHAR/ CHAR/' >dump.new &&
            rm /tmp/dumped && is_whole dump.new
    }
    count_tables() { sql -e "SELECT count(*) FROM information_schema.tables WHERE table_schema = '$ACCOUNT'"; }
    empty() { sql -e "CREATE OR REPLACE DATABASE $ACCOUNT COMMENT 'loading'"; }
    load() { sql --binary-mode --comments "$ACCOUNT" <dump.sql >/dev/null; }
fi

is_whole() { tail -n 20 "$1" | grep -Eq '^-- (PostgreSQL database dump complete|Dump completed)'; }

state_of_dump() { echo "dump $(sha256sum <dump.sql | cut -d ' ' -f 1)"; }

# connect SECONDS
connect() {
    end=$(($(date +%s) + $1))
    until comment=$(read_state); do
        [ "$(date +%s)" -lt "$end" ] || exit 10
        sleep 2
    done
    state=${comment#discard:}
}

require_data() { case $state in '' | loading) exit 11 ;; esac }

# record_agreement [discard]
record_agreement() {
    case $state in loading | dump\ *) return ;; esac
    agreed=${1:+discard:}${state:+live}
    [ "$agreed" = "$comment" ] || set_state "$agreed" || exit 10
}

# save [discard]
save() {
    [ -e created ] || [ -n "${1:-}" ] || return 0
    connect 60
    record_agreement "${1:-}"
    [ -e created ] || return 0
    # A dump that was restored and is not loaded yet is newer than the database.
    if [ -e dump.sql ] && [ "$(state_of_dump)" != "$state" ]; then return; fi
    require_data
    dump || { rm -f dump.new && exit 12; }
    sync dump.new
    mv dump.new dump.sql
    set_state "$(state_of_dump)" || exit 10
}

# An app that creates its database again removes the comment.
has_unsaved_data() {
    case $state in
    loading | dump\ *) false ;;
    '') [ "$(count_tables)" != 0 ] ;;
    esac
}

keep_replaced() { dump && sync dump.new && mv dump.new "replaced-$(date -u +%Y%m%d-%H%M%S).sql" && sync -f .; }

# The only place that empties a database.
make_room() {
    if has_unsaved_data && ! keep_replaced; then
        rm -f dump.new
        [ "$comment" = "discard:$state" ] || exit 14
    fi
    empty || exit 13
}

prepare() {
    connect 900
    if [ -e dump.sql ]; then
        saved=$(state_of_dump)
        if [ "$saved" != "$state" ]; then
            is_whole dump.sql || exit 15
            make_room
            load || exit 13
            set_state "$saved" || exit 10
        fi
        touch created
        rm dump.sql
        sync -f .
    elif [ -e created ]; then
        require_data
    elif [ -n "$state" ]; then
        # The app went back to a time before it had this database.
        make_room
    fi
    set_state live || exit 10
    touch created
    sync -f .
}

"$@"
