#!/usr/bin/env bash
# real_freeze.sh FUNCTION: one step of a test in real_freeze.rs, in the test's directory.
set -euo pipefail
trap 'echo "line $LINENO failed: $BASH_COMMAND" >&2' ERR
set -o errtrace

APP=${PWD##*/}
CONTAINER=${APP}_household_app
DATA=$PWD/instances/$APP/data
COPY=$PWD/instances/$APP/.hearth-copy
GUARD=$(dirname "$0")/../../../agent/backends/linux/src/backups/freeze/guard.sh
export DOCKER_HOST=$HEARTH_TEST_DOCKER

# await COMMAND...
await() {
    for _ in $(seq 3000); do
        ! "$@" || return 0
        sleep 0.02
    done
    return 1
}

use_tmpfs() { mkdir instances && mount -t tmpfs -o size=20m disk instances; }

# The app appends each number to one file, and then to another.
start_app() {
    # shellcheck disable=SC2016 # for the container's shell
    docker run --detach --name "$CONTAINER" --network none --volume "$DATA/rows:/data" --entrypoint sh \
        --label hearth.dev/uid=app --label "hearth.dev/owner-uid=$APP" "$HEARTH_TEST_IMAGE_PREFIX/web:1" \
        -c 'n=0; while :; do n=$((n + 1)); echo $n >>/data/first; sleep 0.001; echo $n >>/data/second; done' >id
    find /sys/fs/cgroup -maxdepth 6 -path "*$(cat id)*" \( -name freezer.state -o -name cgroup.freeze \) 2>/dev/null |
        sort | sed -n 1p >control || true
    await docker exec "$CONTAINER" sh -c 'test -s /data/second'
}

set_frozen() {
    local values=(0 1)
    [[ $(cat control) != */freezer.state ]] || values=(THAWED FROZEN)
    echo "${values[$1]}" >"$(cat control)"
}
is_thawed() { grep -Eqx '0|THAWED' "$(cat control)"; }
is_frozen() { grep -Eqx '1|FROZEN' "$(cat control)"; }

check_app_runs() {
    is_thawed
    [ "$(docker inspect --format '{{.State.Status}} {{.RestartCount}}' "$CONTAINER")" = 'running 0' ]
}

# start_job COMMAND: like a dump job, which runs the command while the app is frozen.
start_job() {
    local exchange=$DATA/db@dump/frozen
    mkdir "$exchange"
    mkfifo "$exchange/start"
    (
        exec 3<>"$exchange/start"
        read -r -t 120 _ <&3
        "$1"
        cp "$DATA/rows/first" "$exchange/dump.sql"
        : >"$exchange/taken"
    ) >job.log 2>&1 &
}
thaw_and_freeze() { set_frozen 0 && set_frozen 1 && await is_frozen; }
kill_guard() { kill -KILL "$(pgrep --oldest --full "hearth-freezer .* $(cat control)")"; }
start_another_container() {
    docker run --name "${CONTAINER}2" --network none --entrypoint sh --label hearth.dev/uid=other \
        --label "hearth.dev/owner-uid=$APP" "$HEARTH_TEST_IMAGE_PREFIX/web:1" -c true
}
dump() { start_job true; }
fail_to_dump() { start_job false; }
dump_after_thaw_and_freeze() { start_job thaw_and_freeze; }
dump_after_killing_guard() { start_job kill_guard; }
wait_for_thaw() { await is_thawed && sleep 1; }
dump_only_after_thaw() { start_job wait_for_thaw; }
dump_after_starting_another_container() { start_job start_another_container; }

check_sealed_copy() {
    grep -q monday "$COPY/stamp.json"
    local ahead=$(($(wc -l <"$COPY/data/rows/first") - $(wc -l <"$COPY/data/rows/second")))
    [[ $ahead = [01] ]]
    cmp "$COPY/data/rows/first" "$COPY/data/db@dump/dump.sql"
    # The app's next start would load a dump that remained.
    [ -z "$(ls "$DATA/db@dump")" ]
}
check_unsealed() { grep -q '"seal":null' "$COPY/stamp.json"; }

# Their timestamps are older than the margin that a pass allows for the clock.
create_old_files() {
    for name in opened mapped read; do echo old >"$DATA/rows/$name"; done
    sleep 2.1
}

# A process in the app's cgroup has one file open for writing, one only mapped, and one open for reading.
open_files() {
    create_old_files
    python3 -c 'import mmap, os, sys, time
with open(sys.argv[2] + "/cgroup.procs", "w") as procs: procs.write(str(os.getpid()))
with open(sys.argv[1] + "/mapped", "r+b") as file: mapping = mmap.mmap(file.fileno(), 0)
os.closerange(3, 100)
files = [open(sys.argv[1] + "/opened", "r+b"), open(sys.argv[1] + "/read", "rb")]
print(os.getpid(), flush=True)
time.sleep(300)' "$DATA/rows" "$(dirname "$(cat control)")" >>holder 2>>holder.log &
    await test -s holder
}
close_files() { kill "$(cat holder)" && await test ! -e "/proc/$(cat holder)/fd/0"; }

# A process in the app's cgroup overwrites a file, which is empty for half of the time. It also keeps a lock file open.
rewrite_file() {
    python3 -c 'import os, sys, time
with open(sys.argv[2] + "/cgroup.procs", "w") as procs: procs.write(str(os.getpid()))
lock = open(sys.argv[1] + "/lock", "w")
for _ in range(100):
    with open(sys.argv[1] + "/settings", "w") as file: time.sleep(0.6); file.write("whole")
    if not _: print(os.getpid(), flush=True)
    time.sleep(0.6)' "$DATA/rows" "$(dirname "$(cat control)")" >>holder 2>>holder.log &
    await test -s holder
}
check_rewritten_file_is_whole() { [ "$(cat "$COPY/data/rows/settings")" = whole ]; }

# A file that is copied again loses the mark.
mark_copies() {
    for name in opened mapped read; do
        echo mark | head -c 4 | dd of="$COPY/data/rows/$name" conv=notrunc status=none
        touch --reference "$DATA/rows/$name" "$COPY/data/rows/$name"
    done
}
list_marked() { (cd "$COPY/data/rows" && grep -l mark opened mapped read | xargs); }
check_open_files_were_copied() { [ "$(list_marked)" = read ]; }
check_nothing_was_copied() { [ "$(list_marked)" = 'opened mapped read' ]; }

write_through_mapping_and_close() {
    python3 -c 'import mmap, sys
with open(sys.argv[1], "r+b") as file, mmap.mmap(file.fileno(), 0) as mapping: mapping[:3] = mapping[:3].upper()' \
        "$DATA/rows/mapped"
}
check_mapped_write_was_copied() { grep -qx OLD "$COPY/data/rows/mapped"; }

rename_container() { docker rename "$CONTAINER" "$APP-foreign"; }

check_guard() {
    mkfifo input
    for limit in 300 1; do
        sh "$GUARD" "$limit" freeze "$(cat control)" <input >output &
        local guard=$!
        (echo && exec sleep 300) >input 2>/dev/null &
        local parent=$!
        await grep -q frozen output
        if [ "$limit" = 300 ]; then await is_frozen && kill -KILL "$parent"; fi
        wait "$guard" || true
        is_thawed
        kill "$parent" 2>/dev/null || true
    done
}

clean_up() {
    set +e
    set_frozen 0
    docker rm --force "$(cat id)" "${CONTAINER}2"
    umount instances
}

"$1"
