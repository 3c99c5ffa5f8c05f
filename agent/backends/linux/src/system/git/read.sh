#!/bin/sh
# Runs in the sandbox of git.rs: read.sh poll|fetch URL BRANCH
#
# Reads four lines of base64: the HTTPS login, a CA, the deploy key and the pinned host key. Prints a line with the host
# key that the server presented, followed by what output.rs reads. Nothing is checked out, so no filter, hook, symlink or
# submodule of the repository takes effect.
set -eu
mode=$1 url=$2 ref=refs/heads/$3
printf +

umask 077
for file in login ca.crt key pinned; do
    read -r line
    printf %s "$line" | base64 -d >"$file"
done
echo "git:x:$(id -u):$(id -g)::/tmp:/bin/sh" >passwd

# ssh passes the presented key to this script, which vouches for the key if it is the pinned one or none is pinned.
cat >known-hosts <<'END'
[ "$1" = HOSTNAME ] || exit 0
printf %s "$2" >/tmp/offered
printf %s "$3" >/tmp/offered-type
if [ ! -s /tmp/pinned ] || [ "$2" = "$(cat /tmp/pinned)" ]; then echo "* $3 $4"; fi
END
cat >ssh_config <<'END'
BatchMode yes
ConnectTimeout 20
IdentitiesOnly yes
IdentityFile /tmp/key
PreferredAuthentications publickey
KnownHostsCommand /bin/sh /tmp/known-hosts %I %f %t %K
StrictHostKeyChecking yes
UpdateHostKeys no
UserKnownHostsFile none
LogLevel ERROR
END
cat >.gitconfig <<'END'
[core]
    bigFileThreshold = 2m
    hooksPath = /dev/null
[credential]
    helper = "!f() { cat /tmp/login; }; f"
[pack]
    threads = 1
[http]
    followRedirects = false
END
[ ! -s ca.crt ] || echo 'sslCAInfo = /tmp/ca.crt' >>.gitconfig
# The allocation limit stops a small delta that expands to gigabytes.
export HOME=/tmp GIT_ALLOW_PROTOCOL=https:ssh GIT_TERMINAL_PROMPT=0 GIT_ALLOC_LIMIT=64m GIT_NO_REPLACE_OBJECTS=1

# A server presents one host key per connection, and a fingerprint doesn't reveal its key's type. After a mismatch, the next
# connection requests the remaining types. ssh authenticates only once the server has proved that it has the pinned key.
algorithms=ssh-ed25519,ecdsa-sha2-nistp256,ecdsa-sha2-nistp384,ecdsa-sha2-nistp521,rsa-sha2-512,rsa-sha2-256
host_key=
while :; do
    export GIT_SSH_COMMAND="ssh -F /tmp/ssh_config -o HostKeyAlgorithms=$algorithms"
    : >offered
    status=0
    case $mode in
    poll) git ls-remote --heads -- "$url" "$ref" >heads ;;
    fetch) git clone --quiet --bare --template= --depth=1 --no-tags --branch="$3" -- "$url" repository >/dev/null ;;
    esac </dev/null || status=$?
    offered=$(cat offered)
    [ -n "$offered" ] || break
    if [ ! -s pinned ] || [ "$offered" = "$(cat pinned)" ]; then
        host_key=$offered
        break
    fi
    # If no key matches, the error names the key that a first connection would pin.
    host_key=${host_key:-$offered}
    remaining=${algorithms#*"$(cat offered-type)",}
    [ "$remaining" != "$algorithms" ] || break
    algorithms=$remaining
    # diagnosis.rs ignores the errors before this line.
    echo 'Trying another host key type' >&2
done
printf '%s\n' "$host_key"
[ "$status" = 0 ] || exit "$status"

if [ "$mode" = poll ]; then
    cat heads
    echo
    exit
fi
export GIT_DIR=/tmp/repository
# An empty line means that the name is a tag.
git rev-parse --quiet --verify "$ref^{commit}" || echo
printf '%s\n' "$(git log -1 --format=%s "$ref" -- | head -c 200 | tr -d '\n')"
git ls-tree -r -t -l -z "$ref"
printf '\0'
exec git cat-file --batch
