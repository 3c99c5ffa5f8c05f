# shellcheck shell=bash
# The story of another NAS. Its Samba has a network namespace of its own and the name nas.local. Its NFS server is the
# guest's kernel, at an IPv6 address.

NAS_PASSWORD=$',Tür "auf",, $HOME\\\n#2, '

story_nas() {
    create_nas
    start_nas
    name_wrong_settings
    use_share smb
    use_share nfs
    ! guest journalctl --no-pager | grep --fixed-strings 'Tür "auf"' || fail "the journal has the password"

    cut_off_nas --insert
    expect_reason smb NasUnreachable
    expect_reason nfs NasUnreachable
    expect_working
    cut_off_nas --delete
    expect_share smb
    expect_share nfs

    # The machine shuts down while the NAS hangs, and starts while it is off.
    cut_off_nas --insert
    story_reboot
    expect_reason smb NasUnreachable
    expect_reason nfs NasUnreachable
    start_nas
    expect_share smb
    expect_share nfs
    move_folders
    quietly kernel-nas guest 'hearth disk eject smb && hearth disk eject nfs'
    eventually guest '! grep -E " (cifs|nfs4?) " /proc/mounts'
}

# Samba's programs read a password as a line, so it gets the hash.
create_nas() {
    local hash
    hash=$(printf %s "$NAS_PASSWORD" | iconv -f utf-8 -t utf-16le | openssl dgst -md4 -provider legacy -r | cut -d ' ' -f 1)
    head --bytes 300K /dev/urandom >"$WORK/shared/film"
    quietly kernel-nas guest "HASH=$hash bash -e" <<'END'
useradd --system films
mkdir -p /srv/nas/{state,smb/Films,nfs/Films}
cp /mnt/shared/film /srv/nas/smb/Films/Größe.mkv
cp /mnt/shared/film /srv/nas/nfs/Films/Größe.mkv
chown -R films /srv/nas/smb
chown -R 1000:1000 /srv/nas/nfs
{
    echo '[global]'
    printf '%s = /srv/nas/state\n' 'private dir' 'lock directory' 'state directory' 'cache directory' 'pid directory'
    printf '%s\n' 'ncalrpc dir = /srv/nas/state/rpc' 'log file = /srv/nas/state/log' 'load printers = no'
    echo 'include = /srv/nas/protocols.conf'
    printf '%s\n' '[My Films]' 'path = /srv/nas/smb' 'read only = no'
} >/srv/nas/smb.conf
touch /srv/nas/protocols.conf
printf 'first\nfirst\n' | pdbedit --configfile /srv/nas/smb.conf --create --password-from-stdin --user films
pdbedit --configfile /srv/nas/smb.conf --modify --user films --set-nt-hash "$HASH"
echo '/srv/nas/nfs ::1(rw,no_subtree_check,all_squash,anonuid=1000,anongid=1000)' >/etc/exports
echo '192.168.77.2 nas.local' >>/etc/avahi/hosts
systemctl reload avahi-daemon
sync
END
}

start_nas() {
    quietly kernel-nas guest 'set -e; ip netns add nas; ip link add vethnas type veth peer name wire netns nas
        ip address add 192.168.77.1/24 dev vethnas; ip link set vethnas up
        ip -netns nas address add 192.168.77.2/24 dev wire; ip -netns nas link set wire up; ip -netns nas link set lo up
        systemctl start nfs-server'
    start_samba SMB2_02 SMB3
}

# start_samba OLDEST_PROTOCOL NEWEST_PROTOCOL
start_samba() {
    printf 'server %s protocol = %s\n' min "$1" max "$2" | guest 'cat >/srv/nas/protocols.conf'
    quietly kernel-nas guest "systemctl stop nas-samba; systemd-run --collect --unit nas-samba \
        --property NetworkNamespacePath=/run/netns/nas smbd --foreground --no-process-group --configfile /srv/nas/smb.conf"
    eventually prints :445 guest ip netns exec nas ss --listening --tcp --numeric
}

# cut_off_nas --insert|--delete: packets vanish, so no connection is refused.
cut_off_nas() {
    guest "ip netns exec nas iptables $1 INPUT --jump DROP &&
        ip6tables --table raw $1 PREROUTING --protocol tcp --dport 2049 --jump DROP"
}

# apply_object KIND NAME FIELDS
apply_object() {
    jq --null-input "{apiVersion: \"hearth.dev/v1\", kind: \"$1\", metadata: {name: \"$2\"}, spec: {$3}}" |
        quietly kernel-nas guest hearth apply -f -
}

# add_disk NAME FIELDS
add_disk() {
    apply_object Disk "$1" "$2"
    expect_reason "$1" ApprovalRequired
    quietly kernel-nas guest hearth agent approve "disk/$1" --yes
}

set_nas_password() {
    jq --null-input --arg password "$1" '{apiVersion: "v1", kind: "Secret", metadata: {name: "nas", namespace: "system"},
        stringData: {username: "films", $password}}' | quietly kernel-nas guest hearth apply -f -
}

has_reason() {
    local status
    status=$(guest hearth get "disk/$1" --output json | jq --raw-output '.status | "\(.reason): \(.message)"')
    echo "$status"
    [[ $status = "$2":* ]]
}

# expect_reason DISK REASON
expect_reason() { eventually has_reason "$@"; }

# expect_refusal FIELDS REASON
expect_refusal() {
    add_disk mistake "$1"
    expect_reason mistake "$2"
    quietly kernel-nas guest hearth delete disk/mistake --yes
    eventually guest '! hearth get disk/mistake'
}

name_wrong_settings() {
    set_nas_password 'not the password'
    add_disk smb 'smb: {server: "nas.local", share: "My Films", credentials: "nas"}'
    expect_reason smb NasSignInRefused
    start_samba NT1 NT1
    set_nas_password "$NAS_PASSWORD"
    expect_reason smb NasProtocolTooOld
    start_samba SMB2_02 SMB3
    expect_reason smb InSync
    expect_refusal 'smb: {server: "192.168.77.2", share: "Music", credentials: "nas"}' NasShareMissing
    expect_refusal 'nfs: {server: "::1", path: "/srv/nas/music"}' NasShareMissing

    guest mv /usr/sbin/mount.nfs /root
    add_disk nfs 'nfs: {server: "::1", path: "/srv/nas/nfs"}'
    expect_reason nfs NasClientMissing
    guest mv /root/mount.nfs /usr/sbin
    expect_reason nfs InSync
}

# use_share DISK: its Folder and its Share have the same name.
use_share() {
    prints nosuid,nodev guest findmnt --noheadings --output VFS-OPTIONS "/mnt/hearth-disks/$1"
    prints soft guest findmnt --noheadings --output FS-OPTIONS "/mnt/hearth-disks/$1"
    apply_object Folder "$1" "path: \"/mnt/hearth-disks/$1/Films\""
    quietly kernel-nas guest hearth share "$1" --write anna
    expect_share "$1"
    # An app may run as any user.
    guest "cd /mnt/hearth-disks/$1/Films && setpriv --reuid 4711 --regid 4711 --clear-groups cp Größe.mkv copy.mkv"
    guest cmp /mnt/shared/film "/srv/nas/$1/Films/copy.mkv"
}

# A person reads a file of the NAS through Hearth, and writes one that arrives there.
expect_share() {
    local new=new-$SECONDS
    expect_reason "$1" InSync
    eventually in_share "$1" "get Größe.mkv $WORK/copy"
    cmp "$WORK/shared/film" "$WORK/copy" || fail "the film on $1 has changed"
    eventually in_share "$1" "put $WORK/shared/film $new"
    eventually guest cmp /mnt/shared/film "/srv/nas/$1/Films/$new"
}

# fill_folder NAME FILE...: a new Folder with copies of the film.
fill_folder() {
    local path file
    apply_object Folder "$1" ''
    eventually guest hearth wait "folder/$1"
    path=$(guest hearth get "folder/$1" --output json | jq --raw-output .status.path)
    for file in "${@:2}"; do guest cp /mnt/shared/film "$path/$file"; done
    echo "$path"
}

# Samba takes two names that differ in case for one.
move_folders() {
    local path
    fill_folder recipes Grüße.txt >/dev/null
    quietly kernel-nas guest hearth disk move folder/recipes smb --yes
    guest cmp /mnt/shared/film /srv/nas/smb/hearth-data/folders/household/recipes/Grüße.txt

    fill_folder twins beach.jpg Beach.jpg >"$WORK/path"
    path=$(<"$WORK/path")
    apply_object Folder twins 'storage: "smb"'
    eventually prints 'cannot tell the names' guest hearth describe folder/twins
    guest "cmp /mnt/shared/film $path/beach.jpg && cmp /mnt/shared/film $path/Beach.jpg"
    quietly kernel-nas guest hearth disk move folder/twins --back --yes
}
