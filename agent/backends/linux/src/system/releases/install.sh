# shellcheck shell=sh
# Installs verified files or security updates. It outlives the agent, which it may replace, so it reports through files.
#
# DIRECTORY ROOT Package|Tarball|Appliance VERSION new|held
# DIRECTORY ROOT Security PACKAGE...
# DIRECTORY ROOT Repair
directory=$1 root=${2%/} what=$3
shift 3
cd "$directory" || exit 1
exec >log 2>&1 </dev/null
umask 022
# needrestart would restart Docker and the agent.
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 APT_LISTCHANGES_FRONTEND=none

apt_install() {
    apt-get install --yes --no-remove --no-install-recommends -o DPkg::Lock::Timeout=300 \
        -o DPkg::Options::=--force-confdef -o DPkg::Options::=--force-confold "$@"
}

is_dpkg_clean() { findings=$(dpkg --audit && ls "$root/var/lib/dpkg/updates") && [ -z "$findings" ]; }

# Only a dpkg that was interrupted here is repaired, and not one of a person.
repair_packages() {
    [ -e ../dpkg-running ] || return 0
    dpkg --force-confdef --force-confold --configure --pending
    apt_install --fix-broken && rm ../dpkg-running
}

install_packages() {
    repair_packages
    is_dpkg_clean && touch ../dpkg-running && sync ..
    # The lists of packages may be too old for a new dependency.
    apt_install "$@" || { apt-get update; apt_install "$@"; }
    code=$?
    # dpkg gives up halfway on a full disk.
    is_dpkg_clean && rm -f ../dpkg-running
    return $code
}

# Debian itself asks for a restart only if unattended-upgrades is installed.
request_restart() {
    for package; do
        case $package in
        linux-image* | raspberrypi-kernel | raspi-firmware | lib* | *-microcode | docker* | containerd*)
            echo "$package" >>"$root/run/reboot-required.pkgs" && touch "$root/run/reboot-required"
            ;;
        esac
    done
}

end_hold() { [ "$1" != held ] || "$root/usr/lib/hearth/launcher" retry; }

case $what in
# dpkg may list a higher version, which has failed.
Package) install_packages --allow-downgrades --reinstall ./files/*.deb && end_hold "$2" ;;
Tarball) tar -xf files/*.tar* -C files && sh files/*/install && end_hold "$2" ;;
Appliance) "$root/usr/lib/hearth/slots" install "$directory/files" "$1" ;;
Security) install_packages --only-upgrade -- "$@" && request_restart "$@" ;;
# The interrupted packages are not known, and may include a kernel.
Repair) repair_packages && touch "$root/run/reboot-required" ;;
*) false ;;
esac
code=$?
rm -rf files
echo $code >result
sync result .
