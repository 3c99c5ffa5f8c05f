# shellcheck shell=bash
# The stories of backups on USB drives from a shop. A drive, its file system and its backup target have the same name.

story_exfat() { use_drive exfat mkfs.exfat; }

# The package recommends the program that would stand in for the kernel's driver.
story_ntfs() {
    guest mv /usr/bin/ntfs-3g /root
    use_drive ntfs 'mkntfs --quick'
    guest 'mv /root/ntfs-3g /usr/bin && sync'
}

# use_drive NAME FORMATTER
use_drive() {
    add_drive "$@"
    back_up "$1"
    lose_and_restore "$1" '*.jpg'
    prints "$1" guest cat /proc/filesystems
}

# add_drive NAME FORMATTER
add_drive() {
    local drive uuid key
    drive=/dev/$(guest lsblk --nodeps --noheadings --output NAME,SERIAL | awk -v serial="$1" '$2 == serial { print $1 }')
    quietly kernel-format guest "echo type=7 | sfdisk $drive && udevadm settle && $2 ${drive}1 && udevadm trigger --settle ${drive}1"
    uuid=$(guest blkid --output value --match-tag UUID "${drive}1")
    eventually prints "$uuid" guest hearth backup disks
    prints 'must approve' guest hearth backup add "$1" --disk "$uuid"
    quietly kernel-backup guest "hearth agent approve backuptarget/$1 --yes && hearth backup add $1 --disk $uuid"
    key=$(guest "hearth backup key --target $1 2>/dev/null")
    quietly kernel-backup guest hearth backup key --target "$1" --confirm <<<"$(cut -d - -f 7- <<<"$key")"
}

back_up() {
    quietly kernel-backup guest hearth backup now --target "$1"
    prints 'folder/photos: done' cat "$RUN_DIR/kernel-backup.log"
    prints 'app/diary: done' cat "$RUN_DIR/kernel-backup.log"
}

# lose_and_restore TARGET PHOTOS: the photos are deleted and the app gets a row, and the last backup undoes both.
lose_and_restore() {
    local rows
    rows=$(<"$WORK/rows")
    in_share photos "del $2"
    ! in_share photos "ls $2" >/dev/null || fail "the photos were not deleted"
    add_row
    eventually has_rows
    quietly kernel-restore guest "hearth backup restore folder/photos --target $1 --yes && hearth backup restore app/diary --target $1 --yes"
    echo "$rows" >"$WORK/rows"
    expect_working
}

story_cut_during_exfat() {
    cut_during_backup exfat
    back_up exfat
    lose_and_restore exfat '*.jpg'
}

# Only Windows can repair NTFS. Until then it takes no backup, but gives back what it has.
story_cut_during_ntfs() {
    cut_during_backup ntfs
    prints chkdsk guest hearth backup now --target ntfs
    prints 'disk is read-only' guest hearth status
    prints chkdsk guest hearth why backuptarget/ntfs
    lose_and_restore ntfs beach.jpg
}

# has_grown_to DRIVE BYTES
has_grown_to() { [ "$(used_on "$1")" -ge "$2" ]; }

cut_during_backup() {
    local used
    upload_photo "$1.jpg" 3M
    used=$(used_on "$1")
    stop_writeback
    quietly kernel-backup guest hearth backup now --target "$1" --no-wait
    until_true "$PATIENCE_SECONDS" has_grown_to "$1" $((used + (1 << 20))) || fail "the backup wrote nothing"
    cut_power
    ! has_grown_to "$1" $((used + (3 << 20))) || fail "the photo was saved before the power was cut"
    expect_recovery
}
