#!/bin/sh
# "serve" runs the shared MariaDB. "accounts" applies $ACCOUNTS to it. Either may be killed and run again.
#
# Each account is set up on its own, and no lock of an app is awaited for long. "accounts" exits with 20 if it has failed
# although every account exists, so that no other app has to wait.
set -eu

serve() {
    mkdir -p /data/run
    if [ ! -e /data/server ]; then
        rm -rf /data/new
        mariadb-install-db --no-defaults --datadir=/data/new --skip-test-db --skip-name-resolve \
            --auth-root-authentication-method=socket --auth-root-socket-user=mysql >/dev/null
        sync -f /data/new
        mv /data/new /data/server
    fi
    # One app may have 4 databases with 100 connections each.
    exec mariadbd --no-defaults --datadir=/data/server --socket=/data/run/socket --pid-file=/data/run/pid \
        --skip-name-resolve --character-set-server=utf8mb4 --max-connections=500 --max-allowed-packet=256M
}

sql() {
    mariadb --no-defaults --socket /data/run/socket --user mysql --batch --skip-column-names \
        --init-command='SET lock_wait_timeout = 3, innodb_lock_wait_timeout = 3' "$@"
}

# for_each_user STATEMENT CONDITION: the statement has %s in the place of the user.
for_each_user() {
    statements=$(sql -e "SELECT REPLACE('$1;', '%s', CONCAT(QUOTE(user), '@', QUOTE(host))) FROM mysql.user WHERE $2") &&
        echo "$statements" | sql
}

exists() { [ "$(sql -e "SELECT count(*) FROM information_schema.schemata WHERE schema_name = '$1'")" = 1 ]; }

open_account() {
    user="'$1'@'$2'"
    password=$(printf '%s' "$(printenv "PASSWORD_$1")" | od -An -v -tx1 | tr -d ' \n')
    # In a grant, _ would match any character.
    pattern=$(echo "$1" | sed 's/_/\\_/g')
    # Even if the database exists, this would wait for the locks of its app.
    exists "$1" || sql -e "CREATE DATABASE IF NOT EXISTS $1" || return
    sql <<SQL
CREATE USER IF NOT EXISTS $user ACCOUNT LOCK;
SET @statement = CONCAT("ALTER USER $user IDENTIFIED BY ", QUOTE(CONVERT(UNHEX('$password') USING ascii)),
    ' WITH MAX_USER_CONNECTIONS 100 ACCOUNT UNLOCK');
EXECUTE IMMEDIATE @statement;
GRANT ALL ON \`$pattern\`.* TO $user;
SQL
}

# A prepared transaction keeps its locks after its session has ended, and the server does not say whose it is.
roll_back_prepared() {
    sql -e "XA RECOVER FORMAT = 'SQL'" | cut -f 4 | sed -nE "s/^(X?'[^'\\]*',?){1,2}-?[0-9]*$/XA ROLLBACK &;/p" | sql --force
}

drop_account() {
    for_each_user 'DROP USER %s' "user = '$1'" && sql -e "KILL USER $1" || return
    sql -e "DROP DATABASE IF EXISTS $1" || { roll_back_prepared; sql -e "DROP DATABASE IF EXISTS $1"; }
}

close_other_accounts() {
    open=$(printf '%s' "$ACCOUNTS" | while read -r _ name _ address mask; do printf "'%s'," "$name@$address/$mask"; done)
    names=$(printf '%s' "$ACCOUNTS" | while read -r _ name _; do printf "'%s'," "$name"; done)
    # They are not dropped, because views and triggers name the user that defined them.
    for_each_user 'ALTER USER %s ACCOUNT LOCK' "LEFT(user, 4) = 'app_' AND CONCAT(user, '@', host) NOT IN ($open'')" &&
        sql -e "SELECT DISTINCT CONCAT('KILL USER ', QUOTE(user), ';') FROM information_schema.processlist
            WHERE LEFT(user, 4) = 'app_' AND user NOT IN ($names'')" | sql
}

accounts() {
    code=0
    # A tag of a major version also leads to later minor ones. The upgrade checks the tables of apps, which may be locked.
    timeout 300 mariadb-upgrade --no-defaults --socket /data/run/socket --user mysql --silent || code=20
    close_other_accounts || code=20
    while read -r action name _ address mask; do
        if [ -z "$action" ] || "${action}_account" "$name" "$address/$mask"; then continue; fi
        if [ "$code" != 1 ] && [ "$action" = drop ]; then code=20; else code=1; fi
    done <<END
$ACCOUNTS
END
    exit "$code"
}

"$1"
