# shellcheck shell=bash
# The story of frozen backups with cgroup v2. The program writes only through shared mappings, and checks its own files.
# shellcheck disable=SC2016 # the guest expands its commands

story_freeze() {
    local run writer written=0 backups=() backup count
    guest hearth get backuptarget/exfat >/dev/null 2>&1 || add_drive exfat mkfs.exfat
    install_ledger
    run=$(describe_ledger)
    : >"$WORK/writes"
    touch "$WORK/writing"
    trap 'rm -f "$WORK/writing"' EXIT
    write_to_ledger &
    writer=$!
    for _ in 1 2 3; do
        eventually has_more_writes "$written"
        written=$(wc -l <"$WORK/writes")
        guest hearth backup now app/ledger --target exfat --output json >"$WORK/frozen.json"
        jq --exit-status '.status.items[0] | .frozenMilliseconds and (.stoppedMilliseconds or .warnings | not)' \
            "$WORK/frozen.json" >/dev/null || fail "the app was not frozen: $(<"$WORK/frozen.json")"
        backups+=("$(jq --raw-output .name "$WORK/frozen.json") $written")
    done
    rm "$WORK/writing"
    wait "$writer" || fail "a write failed during the backups"
    prints "$run" describe_ledger
    prints 'frozen 0' in_cgroup ledger 'cat cgroup.events'
    quietly kernel-remove guest hearth uninstall ledger --data --yes

    for backup in "${backups[@]}"; do
        quietly kernel-restore guest "hearth backup restore app/ledger --target exfat --backup ${backup% *} --as copy --yes &&
            hearth wait app/copy"
        count=$(guest 'docker exec $(docker ps -qf name=copy-web) /usr/bin/python3 /ledger.py check')
        [ "$count" -ge "${backup#* }" ] || fail "${backup% *} has $count of ${backup#* } writes"
        quietly kernel-remove guest hearth uninstall copy --data --yes
    done
}

# The image is made of the guest's own Python.
install_ledger() {
    cp "$TESTBED/installed/support/freeze/ledger.py" "$WORK/shared"
    quietly kernel-image guest 'set -o pipefail
        libraries=$(ldd /usr/bin/python3 /usr/lib/python3.*/lib-dynload/*.so | grep -oP "/\S+(?= \(0x)" | sort -u)
        tar --create --dereference --exclude "config-*" /usr/bin/python3 /usr/lib/python3.* $libraries \
            --directory /mnt/shared ledger.py | docker import - sample.invalid/ledger:1'
    jq --null-input '{services: {web: {image: "sample.invalid/ledger:1", command: ["/usr/bin/python3", "/ledger.py"],
            expose: [8080], volumes: ["./data:/data"]}}} |
        {apiVersion: "hearth.dev/v1", kind: "App", metadata: {name: "ledger", namespace: "household"},
            spec: {slug: "ledger", state: "Running", mainService: "web", backup: {mode: "Freeze"}, compose: tojson}}' \
        >"$WORK/shared/ledger.json"
    quietly kernel-app guest 'hearth apply -f - </mnt/shared/ledger.json && hearth wait app/ledger'
    eventually visit http://ledger.local
}

# Changes when the container is restarted or replaced.
describe_ledger() { guest 'docker inspect --format "{{.Id}} {{.State.StartedAt}}" $(docker ps -qf name=ledger-web)'; }

# Adds a line to $WORK/writes for each acknowledged write, while $WORK/writing exists.
write_to_ledger() {
    while [ -e "$WORK/writing" ]; do
        visit --json '{}' http://ledger.local || return
        echo >>"$WORK/writes"
        sleep 0.3
    done
}

has_more_writes() { [ "$(wc -l <"$WORK/writes")" -gt "$1" ]; }
