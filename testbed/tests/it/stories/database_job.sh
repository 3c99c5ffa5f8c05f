#!/bin/sh
# Runs beside PostgreSQL. The argument is the text of the job, whose directory /database is small.
set -eux
script=$1
export ENGINE=PostgreSQL HOST=127.0.0.1 ACCOUNT=notes PASSWORD=secret PGPASSWORD=secret
psql -qh $HOST -U postgres -c "CREATE ROLE notes LOGIN PASSWORD 'secret'" -c 'CREATE DATABASE notes OWNER notes'
cd /database

sql() { psql -qAth $HOST -U notes -v ON_ERROR_STOP=1 -c "$1"; }
write() { sql "UPDATE entries SET body = '$1'"; }
expect() { [ "$(sql 'SELECT body FROM entries')" = "$1" ]; }
# job EXIT_CODE ARGUMENT...
job() {
    expected=$1 code=0 && shift
    sh -c "$script" job "$@" || code=$?
    [ "$code" = "$expected" ]
}
back_up() { job 0 save && cp dump.sql /tmp/backup.sql && job 0 prepare; }
put_back() { rm -f ./* && touch created && cp /tmp/backup.sql dump.sql; }
fill_disk() { cat /dev/zero >filler || true; }

job 0 prepare
sql "CREATE TABLE entries AS SELECT 'saved' AS body"
back_up

# What was written since is kept, also if the app has removed the comment.
for comment in live ''; do
    write "newer $comment" && sql "COMMENT ON DATABASE notes IS '$comment'"
    put_back && job 0 prepare && expect saved && grep "newer $comment" replaced-*.sql || exit 1
done

# On a full disk nothing is emptied, until there is room again.
write precious && fill_disk && job 12 save && put_back && fill_disk && job 14 prepare && expect precious || exit 1
rm filler && job 0 prepare && expect saved && grep precious replaced-*.sql || exit 1

# An agreement ends with the request that it was given for.
write precious && fill_disk && job 12 save discard && job 0 prepare || exit 1
put_back && fill_disk && job 14 prepare && expect precious || exit 1
job 0 save discard && job 0 prepare && expect saved || exit 1

# A database that cannot be dumped at all needs the agreement too.
psql -qh $HOST -U postgres -d notes -c 'CREATE TABLE unreadable ()'
write precious && job 12 save && put_back && job 14 prepare && expect precious || exit 1
rm dump.sql && job 12 save discard && put_back && job 0 prepare && expect saved || exit 1
psql -qh $HOST -U postgres -d notes -c 'DROP TABLE unreadable'

# Earlier releases could save a dump without its end.
write precious && put_back && : >dump.sql && job 15 prepare && expect precious && rm dump.sql || exit 1

# The app has replaced or renamed the first schema.
for change in 'ALTER SCHEMA public RENAME TO former' 'DROP SCHEMA public CASCADE'; do
    sql "$change; CREATE SCHEMA public; CREATE TABLE entries AS SELECT 'own schema' AS body"
    back_up && write newer && job 0 save && put_back && job 0 prepare && expect 'own schema' || exit 1
done
