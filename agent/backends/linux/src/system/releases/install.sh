# shellcheck shell=sh disable=SC2016 # dpkg expands its own fields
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
        -o APT::Keep-Downloaded-Packages=false \
        -o DPkg::Options::=--force-confdef -o DPkg::Options::=--force-confold "$@"
}

is_dpkg_clean() { findings=$(dpkg --audit && ls "$root/var/lib/dpkg/updates") && [ -z "$findings" ]; }

# Removes superseded downloads and obsolete kernels, and never fails. Unlike apt, dpkg removes only the named packages,
# and doesn't first try to finish an installation for which /boot has no room.
clean_up() {
    apt-get autoclean
    [ -w "$root/boot" ] && { [ -e ../dpkg-running ] || is_dpkg_clean; } || return 0
    obsolete=$(list_obsolete_kernel_packages)
    [ -n "$obsolete" ] && touch ../dpkg-running && sync .. || return 0
    # shellcheck disable=SC2086 # one argument for each package
    dpkg --purge $obsolete || finish_removal $obsolete
    if is_dpkg_clean; then rm -f ../dpkg-running; fi
}

# A package whose postrm script fails stays half-installed, although its files are gone, and apt then installs nothing.
# Such a package is purged without its script.
finish_removal() {
    for package; do
        [ "$(dpkg-query --show --showformat='${db:Status-Status}' "$package")" = half-installed ] || continue
        postrm=$root/var/lib/dpkg/info/$package.postrm
        echo "warning: the postrm script of $package has failed, and is skipped"
        mv "$postrm" postrm && { dpkg --purge "$package" || mv postrm "$postrm"; }
    done
    dpkg --purge "$@"
}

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
            grep -qsxF "$package" "$root/run/reboot-required.pkgs" || echo "$package" >>"$root/run/reboot-required.pkgs"
            touch "$root/run/reboot-required"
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
# The first clean-up makes room in /boot. Without --mark-auto, apt would mark each named package as manually installed.
Security) clean_up && install_packages --only-upgrade --mark-auto -- "$@" && request_restart "$@" && clean_up ;;
# The interrupted packages are not known, and may include a kernel.
Repair) clean_up && repair_packages && touch "$root/run/reboot-required" ;;
*) false ;;
esac
code=$?
rm -rf files
echo $code >result
sync result .
