# shellcheck shell=sh
# Finds the packages of obsolete kernels. install.sh is appended to this file.
#
# A kernel's packages share an ABI version in their names: 6.1.0-40 in linux-image-6.1.0-40-amd64, 6.12.43+deb13 in
# linux-headers-6.12.43+deb13-common. Its flavor follows, such as amd64, generic or rpi-v8. Proxmox's kernels have other
# names and are left alone, because Hearth never installs them.
ABI='[0-9]+\.[0-9]+\.[0-9]+[^- ]*(-[0-9][^- ]*)?'

# Prints the ABI version in each line of the input that has one.
abi_versions() { grep -oE "$ABI"; }

# Prints the names of the completely installed kernel images.
list_kernel_images() {
    # shellcheck disable=SC2016 # fields of dpkg
    dpkg-query --show --showformat='${db:Status-Status} ${Package}\n' |
        sed -nE "/-dbg(sym)?\$/d; s/^(installed|triggers-[a-z]+) (linux-image-(unsigned-)?$ABI.*)/\\2/p"
}

# Prints the versioned kernel packages that apt considers unused. With --fix-broken, apt also responds after an
# installation has failed on a full /boot, but it may then propose to remove a package that was installed manually.
list_unused_kernel_packages() {
    apt-get --simulate --fix-broken -o APT::Get::Purge=false autoremove |
        sed -nE "s/^Remv (linux-([^ ]*-)?${ABI}[^ ]*).*/\\1/p" |
        grep -xF "$(apt-mark showauto)" | grep -vxF "$(apt-mark showhold)"
}

# list_kept_kernels UNUSED_PACKAGES: prints the ABI versions that must stay.
list_kept_kernels() {
    running=$(uname -r) && images=$(list_kernel_images) && [ -n "$images" ] || return 1
    running_abi=$(echo "$running" | abi_versions | head -n 1)
    echo "$running_abi"
    # The fallback is the predecessor of the running kernel. apt gives it up as soon as a newer kernel is installed.
    { echo "$images" | grep -E -e "$ABI${running#"$running_abi"}(-unsigned)?\$" | abi_versions && echo "$running_abi"; } |
        sort -uV | grep -xF -B 1 "$running_abi"
    echo "$images" | abi_versions | sort -V | tail -n 1
    # A kernel that is held, installed manually or still needed also keeps its modules and headers.
    echo "$images" | grep -vxF "$1" | abi_versions
    # The admin may have selected a kernel as the default.
    grep -shE '^(GRUB_DEFAULT|saved_entry|next_entry)=' /etc/default/grub /etc/default/grub.d/*.cfg /boot/grub/grubenv |
        abi_versions
    return 0
}

list_obsolete_kernel_packages() {
    unused=$(list_unused_kernel_packages) && kept=$(list_kept_kernels "$unused") || return 0
    for package in $unused; do
        echo "$package" | abi_versions | grep -qxF "$kept" || echo "$package"
    done
}
