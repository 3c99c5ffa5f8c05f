# shellcheck shell=bash
# Samba, which shares folders with other devices. One that runs already is used
# as it is. Hearth works without it.

samba_runs() { smbcontrol smbd ping >/dev/null 2>&1; }

ensure_samba() {
    step "Samba"
    has smbd || install_debian samba samba-vfs-modules
    samba_runs || start_samba
    if until_true 10 samba_runs; then
        note "Samba shares folders with the people you choose"
    else
        note "Samba does not run, so other devices cannot open folders; see /var/log/samba"
    fi
}

start_samba() {
    if [ -d /run/systemd/system ]; then
        quietly systemctl-smbd systemctl start smbd.service || true
        return
    fi
    mkdir -p /run/samba
    start_own samba smbd --foreground --no-process-group
}

stop_samba() { stop_own samba smbd 10; }
