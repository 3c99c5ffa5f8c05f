//! Transient systemd units, for the few programs that need more than the agent's own unit allows.
//!
//! Outside that unit, programs run directly.
//!
//! A unit runs one program and not a whole backend call, so locks and checks stay in one process, and both modes run
//! the same code. The units limit the damage of a wrong path. They do not confine an attacker inside the agent, who has
//! Docker's socket.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

/// Set by the agent's unit, which has a mount namespace of its own with most of the machine read-only.
const SANDBOX_VARIABLE: &str = "HEARTH_SANDBOXED";

/// Ends a short program whose agent has died. It is above the longest time that the agent gives one.
pub(crate) const CEILING: &str = "RuntimeMaxSec=210";

/// What one kind of operation may do.
pub(crate) struct Unit {
    /// Part of the unit's name.
    pub name: &'static str,
    /// Settings of `systemd.exec(5)`, such as `ProtectHome=yes`.
    pub properties: &'static [&'static str],
}

/// Changes the account database and home directories.
pub(crate) const ACCOUNTS: Unit = Unit {
    name: "accounts",
    properties: &[
        "ProtectSystem=strict",
        "ReadWritePaths=/etc /home -/var/log -/var/mail",
        "CapabilityBoundingSet=CAP_CHOWN CAP_DAC_OVERRIDE CAP_FOWNER CAP_FSETID CAP_SETUID CAP_SETGID CAP_AUDIT_WRITE",
        "NoNewPrivileges=yes",
        CEILING,
    ],
};

/// Changes the host's mounts. Any restriction of paths would give it a mount namespace of its own.
pub(crate) const MOUNTS: Unit = Unit {
    name: "mounts",
    properties: &[
        // CAP_SYS_PTRACE reaches the directory that the agent holds open.
        "CapabilityBoundingSet=CAP_SYS_ADMIN CAP_SYS_PTRACE CAP_DAC_READ_SEARCH",
        "NoNewPrivileges=yes",
        "RestrictAddressFamilies=AF_UNIX",
        CEILING,
    ],
};

/// Freezes and thaws the cgroups of an app. It must outlive an agent that dies meanwhile.
pub(crate) const FREEZER: Unit = Unit {
    name: "freezer",
    properties: &[
        "CapabilityBoundingSet=CAP_DAC_OVERRIDE",
        "NoNewPrivileges=yes",
        "RestrictAddressFamilies=AF_UNIX",
        "OOMScoreAdjust=-500",
        CEILING,
    ],
};

/// Creates, unlocks, mounts and repairs file systems, which may take days.
pub(crate) const DISKS: Unit = Unit {
    name: "disks",
    properties: &[
        "NoNewPrivileges=yes",
        "RestrictAddressFamilies=AF_UNIX AF_NETLINK AF_ALG",
        // At shutdown, a combined disk ends after those who write to it.
        "Before=docker.service smbd.service",
    ],
};

/// Starts a program that serves a file system. Its child stays in the background until that is unmounted.
pub(crate) const FILE_SYSTEM_PROGRAMS: Unit = Unit {
    name: "file-system",
    properties: &["NoNewPrivileges=yes", "RestrictAddressFamilies=AF_UNIX", "KillMode=process"],
};

/// Makes the namespaces in which a program decodes an untrusted file. The unit adds limits for all its processes together.
pub(crate) const PICTURES: Unit = Unit {
    name: "picture",
    properties: &[
        "NoNewPrivileges=yes",
        "RestrictAddressFamilies=AF_UNIX AF_NETLINK",
        // In a user namespace of its own, the program would reach much more of the kernel.
        "RestrictNamespaces=cgroup ipc mnt net pid uts",
        "MemoryMax=1G",
        "MemorySwapMax=0",
        CEILING,
    ],
};

/// Like [`PICTURES`], for the program that decrypts a file from a Git repository.
pub(crate) const SOPS: Unit = Unit { name: "sops", properties: PICTURES.properties };

/// Like [`PICTURES`], with network access for `git`.
pub(crate) const GIT: Unit = Unit {
    name: "git",
    properties: &[
        "NoNewPrivileges=yes",
        "RestrictAddressFamilies=AF_UNIX AF_NETLINK AF_INET AF_INET6",
        "RestrictNamespaces=cgroup ipc mnt pid uts",
        "MemoryMax=512M",
        "MemorySwapMax=0",
        CEILING,
    ],
};

impl Unit {
    /// The command line that runs `command` in this unit, with the caller's standard streams but not its environment.
    pub(crate) fn command(&self, command: &[&str]) -> Vec<String> {
        match is_sandboxed() {
            true => self.wrap(command),
            false => command.iter().map(|word| (*word).to_owned()).collect(),
        }
    }

    fn wrap(&self, command: &[&str]) -> Vec<String> {
        let run = ["systemd-run", "--quiet", "--wait", "--pipe", "--collect", "--setenv=LC_ALL=C.UTF-8"];
        let mut words = Vec::from(run.map(str::to_owned));
        static STARTED: AtomicU64 = AtomicU64::new(0);
        let (name, number) = (self.name, STARTED.fetch_add(1, Ordering::Relaxed));
        words.push(format!("--unit=hearth-{name}-{}-{number}", std::process::id()));
        // The default description is the command line, which systemd 252 writes to the unit file without escaping line breaks.
        if command.iter().any(|word| word.contains('\n')) {
            words.push(format!("--description=Hearth {name}"));
        }
        words.extend(self.properties.iter().map(|property| format!("--property={property}")));
        words.push("--".into());
        // systemd would expand variables, and so could drop or split an argument.
        words.extend(command.iter().map(|word| word.replace('$', "$$")));
        words
    }
}

/// The unit and the program of a command line that runs in a unit.
pub(crate) fn find_unit<'a>(command: &[&'a str]) -> Option<(&'a str, &'a str)> {
    let mut words = command.strip_prefix(&["systemd-run"])?.iter().copied();
    let unit = words.find_map(|word| word.strip_prefix("--unit="))?;
    Some((unit, words.skip_while(|word| *word != "--").nth(1)?))
}

fn is_sandboxed() -> bool {
    std::env::var_os(SANDBOX_VARIABLE).is_some()
}

/// An absolute path with the mounts and mount options that Docker sees.
pub(crate) fn host_path(path: &Path) -> PathBuf {
    match path.strip_prefix("/") {
        Ok(relative) if is_sandboxed() => Path::new("/proc/1/root").join(relative),
        _ => path.to_owned(),
    }
}

/// The table of the mounts that Docker sees.
pub(crate) fn host_mount_table() -> &'static Path {
    Path::new(if is_sandboxed() { "/proc/1/mountinfo" } else { "/proc/self/mountinfo" })
}

#[cfg(test)]
mod tests {
    #[test]
    fn arguments_are_neither_options_nor_variables() {
        let words = super::ACCOUNTS.wrap(&["usermod", "--comment", "$UNSET"]);
        assert_eq!(words[words.len() - 4..], ["--", "usermod", "--comment", "$$UNSET"]);
        let (unit, program) = super::find_unit(&Vec::from_iter(words.iter().map(String::as_str))).unwrap();
        assert!(unit.starts_with("hearth-accounts-") && program == "usermod", "{unit} {program}");
    }

    #[test]
    fn script_is_not_used_as_description() {
        let words = super::ACCOUNTS.wrap(&["sh", "-c", "true\n[ -e file ]"]);
        assert!(words.contains(&"--description=Hearth accounts".to_owned()), "{words:?}");
    }
}
