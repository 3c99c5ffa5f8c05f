#!/bin/sh
# Runs in the image of an engine. The arguments are the script of the server, the name of the image, and the job of an app.
set -eux
script=$1 engine=$2 job=$3

# The images of the tests lack a locale and a few programs of the official ones.
mkdir /tmp/bin
provide() { printf '#!/bin/sh\n%s\n' "$2" >"/tmp/bin/$1" && chmod +x "/tmp/bin/$1"; }
provide initdb "exec $(command -v initdb || true) \"\$@\" --locale C --no-sync"
provide mariadb-install-db 'exec /usr/bin/mariadb-install-db "$@" --force'
provide mariadb-upgrade true
provide printenv 'echo secret'
PATH=/tmp/bin:$PATH

# as NAME STATEMENT...: in one session of the account app_NAME.
if [ "$engine" = postgres ]; then
    root() { psql -XqAt -h /data/run -U postgres -c "$1"; }
    as() {
        name=app_$1 && shift
        printf '%s;\n' "$@" | PGPASSWORD=secret psql -XqAt -v ON_ERROR_STOP=1 -h 127.0.0.1 -U "$name" "${DATABASE:-$name}"
    }
    list_databases() { root 'SELECT datname FROM pg_database'; }
    is_waiting() { root "SELECT usename FROM pg_stat_activity WHERE wait_event = 'PgSleep'" | grep -qx "app_$1"; }
    wait='SELECT pg_sleep(600)' limit='SHOW max_connections'
else
    root() { mariadb --no-defaults --socket /data/run/socket --user mysql -Nse "$1"; }
    as() {
        name=app_$1 && shift
        printf '%s;\n' "$@" | mariadb --no-defaults -Ns -h 127.0.0.1 -u "$name" -psecret "${DATABASE:-$name}"
    }
    list_databases() { root 'SHOW DATABASES'; }
    is_waiting() { root "SELECT user FROM information_schema.processlist WHERE state = 'User sleep'" | grep -qx "app_$1"; }
    wait='SELECT sleep(600)' limit='SELECT @@max_connections'
fi

eventually() { for _ in $(seq 200); do if "$@"; then return; fi; sleep 0.3; done; exit 1; }
fails() { if "$@"; then exit 1; fi; }
has_database() { list_databases | grep -qx "app_$1"; }
# hold NAME STATEMENT...: leaves the session open.
hold() { as "$@" "$wait" >/dev/null 2>&1 & eventually is_waiting "$1"; }
# apply EXIT_CODE ACTION:NAME...
apply() {
    expected=$1 code=0 ACCOUNTS='' && shift
    for account; do
        ACCOUNTS="$ACCOUNTS${account%:*} app_${account#*:} hash 127.0.0.0 255.0.0.0
"
        export "PASSWORD_app_${account#*:}=secret"
    done
    ACCOUNTS=$ACCOUNTS timeout 60 sh -c "$script" job accounts || code=$?
    [ "$code" = "$expected" ]
}

no_app_reaches_another() {
    for statement in 'DROP DATABASE app_good' 'CREATE DATABASE other' 'DROP USER app_good' 'SELECT * FROM app_good.notes'; do
        fails as bad "$statement"
    done
    (DATABASE=app_good && fails as bad 'SELECT 1')
    # All databases of one app leave connections for the others.
    [ "$(root "$limit")" -gt 450 ]
}

postgres_refuses_abuse() {
    for statement in "ALTER ROLE app_good SET work_mem = 64" 'ALTER DATABASE app_good CONNECTION LIMIT 0' \
        'ALTER ROLE app_bad CONNECTION LIMIT 500' 'ALTER DEFAULT PRIVILEGES FOR ROLE app_good GRANT ALL ON TABLES TO app_bad' \
        'GRANT app_good TO app_bad' "BEGIN; PREPARE TRANSACTION 'x'" 'BEGIN; LOCK pg_authid' \
        "SELECT pg_create_physical_replication_slot('x')"; do
        fails as bad "$statement"
    done
    (DATABASE=template1 && fails as bad 'SELECT 1')
}

mariadb_refuses_abuse() {
    for statement in 'FLUSH TABLES WITH READ LOCK' 'BACKUP LOCK app_good.notes' 'SET GLOBAL max_connections = 10' \
        'CREATE TABLE child (id int, FOREIGN KEY (id) REFERENCES app_good.notes (id))' 'CREATE DATABASE appxbad' \
        'GRANT ALL ON app_bad.* TO app_good' 'ALTER USER CURRENT_USER WITH MAX_USER_CONNECTIONS 500'; do
        fails as bad "$statement"
    done
}

postgres_holds_up_no_restore() {
    run_job() { ENGINE=PostgreSQL HOST=127.0.0.1 ACCOUNT=app_good PASSWORD=secret timeout 60 sh -c "$job" job "$1"; }
    as good 'SELECT lo_create(7)' 'CREATE SCHEMA more'
    run_job prepare && run_job save && cp /database/dump.sql /tmp && run_job prepare || exit 1
    as good 'DELETE FROM notes'
    as bad 'GRANT ALL ON DATABASE app_bad TO app_good'
    hold bad BEGIN 'ALTER DATABASE app_bad CONNECTION LIMIT 90'
    cp /tmp/dump.sql /database && run_job prepare || exit 1
    root "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE usename = 'app_bad'"
}

# The app prepares for its own removal, and for that of app_old.
postgres_obstructs() {
    as bad 'ALTER DATABASE app_bad IS_TEMPLATE true' 'ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO app_old'
    hold bad BEGIN "ALTER ROLE app_bad PASSWORD 'other'" 'ALTER ROLE app_bad IN DATABASE app_old SET work_mem = 64'
}

mariadb_obstructs() {
    as bad 'CREATE TABLE IF NOT EXISTS kept (id int)' 'CREATE TABLE IF NOT EXISTS locked (id int)'
    id="'it''s\\\\;', 'part', 7"
    as bad "XA START $id" 'INSERT INTO kept VALUES (1)' "XA END $id" "XA PREPARE $id"
    as bad "XA START 'plain'" 'INSERT INTO kept VALUES (1)' "XA END 'plain'" "XA PREPARE 'plain'"
    hold bad 'LOCK TABLES locked WRITE'
}

sh -c "$script" server serve >/tmp/server.log 2>&1 &
eventually root 'SELECT 1'
apply 0 open:bad open:good open:old open:stopped
as good 'CREATE TABLE notes (id int PRIMARY KEY)' 'INSERT INTO notes VALUES (7)'
no_app_reaches_another
"${engine}_refuses_abuse"
[ "$engine" != postgres ] || postgres_holds_up_no_restore

# Whatever one app holds, the others are opened, closed and dropped, and keep their sessions.
"${engine}_obstructs"
hold good && hold stopped
apply 0 drop:old open:bad open:good open:new
as new 'SELECT 1' && as bad 'SELECT 1' && is_waiting good || exit 1
fails has_database old
fails as stopped 'SELECT 1'
fails is_waiting stopped

is_waiting bad || hold bad BEGIN "ALTER ROLE app_bad PASSWORD 'other'"
apply 0 drop:bad open:good
fails has_database bad

# A database that cannot be dropped, here by a fault of the server, keeps no later account closed.
if [ "$engine" = postgres ]; then
    provide psql "case \"\$*\" in *name=app_stuck*) exit 1 ;; esac; exec $(command -v psql) \"\$@\""
else
    root 'CREATE DATABASE app_stuck'
    mkdir -p /data/server/app_stuck/more && touch /data/server/app_stuck/more/file
fi
apply 20 drop:stuck open:good open:later
as later 'SELECT 1'
[ "$(as good 'SELECT id FROM notes')" = 7 ]
