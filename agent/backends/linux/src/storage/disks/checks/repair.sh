# shellcheck shell=sh
# Checks and repairs one file system. It is a script so that it runs to its end without the agent.
#
# Arguments: DEVICE, TYPE (ext3, ext4 or xfs), JOURNAL (keep or discard) and REPORT. That file appears at the end. It has
# the end of what the programs have printed, and a last line with the result and the number of entries in lost+found.
# e2fsck and xfs_repair refuse a device that is mounted in any namespace.

device=$1 type=$2 journal=$3 report=$4

# Mounts it for a moment where no other process sees it. Fails if the kernel refuses that.
count_lost_files() {
    # shellcheck disable=SC2016 # the inner shell expands them
    unshare --mount sh -ec 'mount --internal-only --types "$1" --options ro,nosuid,nodev,noexec "$2" /mnt
        find /mnt/lost+found -mindepth 1 -maxdepth 1 -printf . 2>/dev/null | wc -c
        umount /mnt' sh "$type" "$device"
}

# The kernel replays the journal, even for a read-only mount.
replay() { count_lost_files >/dev/null; }

has_unreplayed_changes() { dumpe2fs -h "$device" 2>/dev/null | grep -q '^Filesystem features:.* needs_recovery'; }

# Each pass returns 0 if it has found nothing, 1 after a repair, 2 for a damaged journal, and 3 after a failure.
pass_ext() {
    has_unreplayed_changes && replay
    # With -y, and with -p too, e2fsck deletes a damaged journal and skips damaged changes in it without asking.
    if [ "$journal" = keep ]; then
        has_unreplayed_changes && return 2
        e2fsck -n -E journal_only "$device"
        # Errors are left (4), and it cannot go on (8). Damage elsewhere does not end this short run so.
        [ $? = 12 ] && return 2
    fi
    e2fsck -f -y "$device"
    case $? in 0) return 0 ;; 1 | 2 | 3 | 4 | 5) return 1 ;; *) return 3 ;; esac
}

pass_xfs() {
    xfs_repair -e "$device"
    code=$?
    if [ $code = 2 ]; then
        replay
        xfs_repair -e "$device"
        code=$?
    fi
    if [ $code = 2 ] && [ "$journal" = discard ]; then
        xfs_repair -L "$device" && return 1
        return 3
    fi
    case $code in 0) return 0 ;; 4) return 1 ;; 2) return 2 ;; *) return 3 ;; esac
}

# Only a pass that finds nothing shows that a repair is complete.
check() {
    result=Clean
    for _ in 1 2 3 4; do
        if [ "$type" = xfs ]; then pass_xfs; else pass_ext; fi
        case $? in
        0) return ;;
        1) result=Repaired ;;
        2) result=JournalDamaged && return ;;
        *) break ;;
        esac
    done
    result=Failed
}

work() {
    check
    case $result in Clean | Repaired) lost=$(count_lost_files) || result=Failed ;; esac
    echo
    echo "$result ${lost:-0}"
}

# A closed pipe would kill a repair, so nothing is written to the agent.
exec </dev/null >/dev/null 2>&1
[ -e "$report" ] && exit
work 2>&1 | tail -c 65536 >"$report.new" && mv "$report.new" "$report"
