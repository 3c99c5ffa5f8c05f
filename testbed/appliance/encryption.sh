# shellcheck shell=bash
# The stories of an appliance with a TPM, whose console they answer.

story_first_run_encrypted() {
    local void
    prepare_machine
    mkdir "$WORK/tpm"
    switch_on
    read_new_key
    void=$(<"$WORK/recovery-key")
    # Nothing is decided before the key is confirmed.
    cut_power
    switch_on
    read_new_key
    [ "$(<"$WORK/recovery-key")" != "$void" ] || fail "the recovery key is not random"
    answer 'written it down' ''
    answer 'Key:' "$void"
    expect_on_console 'was not this key'
    answer 'written it down' ''
    answer 'Key:' "$(<"$WORK/recovery-key")"
    expect_new_machine
    prints 'The data on this disk is encrypted' read_screen
    move_in
    expect_working "$FIRST" null
    expect_nothing_in_the_clear
}

read_new_key() {
    answer 'Type e to encrypt' e
    expect_on_console 'written it down'
    read_console | grep --text --only-matching --extended-regexp '([a-z]{8}-){3}[a-z]{8}' >"$WORK/recovery-key"
}

expect_nothing_in_the_clear() {
    local secret=$RANDOM-nobody-else-reads-this
    guest "echo $secret >/var/lib/hearth/secret && sync && rm /var/lib/hearth/secret && ! test -e /run/hearth-encryption"
    grep --quiet --fixed-strings systemd-tpm2 "$WORK/disk" || fail "the search does not find even the header of the partition"
    ! grep --quiet --fixed-strings -e "$secret" -e "$(<"$WORK/recovery-key")" "$WORK/disk" || fail "the disk has a secret in the clear"
    guest journalctl >"$WORK/journal"
    ! grep --fixed-strings --file "$WORK/recovery-key" "$WORK/journal" || fail "the journal has the recovery key"
}

# The worst moment: an update is armed, and somebody who sees no screen switches the machine off until its tries are used up.
story_cleared_tpm() {
    [ -d "$WORK/tpm" ] || fail "cleared_tpm needs first_run_encrypted"
    build_version "$NEXT" "$WORK/hearth"
    guest "$SLOTS install /mnt/$NEXT/system $NEXT"
    guest systemctl poweroff || [ $? = 255 ]
    until_true "$PATIENCE_SECONDS" is_off || fail "the machine did not switch itself off"
    clear_tpm
    for _ in 1 2; do
        switch_on
        expect_on_console 'Recovery key:'
        cut_power
    done
    switch_on
    for _ in 1 2 3; do answer 'Recovery key:' 'not the key'; done
    answer 'Recovery key:' "$(tr -d - <"$WORK/recovery-key")"
    expect_on_console 'will unlock by itself again'
    # This takes another start, for which nobody types the key.
    expect_working "$NEXT" null
    prints 'because the disk was locked' guest journalctl --boot -1 --unit hearth-slot-prepare
    expect_nothing_in_the_clear
}
