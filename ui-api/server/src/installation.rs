//! The commands that start and examine Hearth. They depend on how it is installed, so all advice takes them from here.

use std::path::Path;

pub use hearth_linux::run_step;

/// Every installation of the package has this file, also after a failed upgrade.
const LAUNCHER: &str = "/usr/lib/hearth/launcher";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Installation {
    /// The package, whose agent runs as a unit of systemd.
    Systemd,
    /// The package, whose agent runs as a service of OpenRC.
    OpenRc,
    /// The package under another init.
    Launcher,
    /// A single process that the admin starts.
    AllInOne,
}

impl Installation {
    /// Returns how Hearth is installed on the machine of this process.
    pub fn of_machine() -> Self {
        Self::detect(|path| Path::new(path).exists())
    }

    fn detect(exists: impl Fn(&str) -> bool) -> Self {
        match [LAUNCHER, "/run/systemd/system", "/run/openrc"].map(exists) {
            [false, ..] => Self::AllInOne,
            [_, true, _] => Self::Systemd,
            [_, _, true] => Self::OpenRc,
            _ => Self::Launcher,
        }
    }

    /// Returns the command that starts Hearth with its default data directory.
    pub fn start_command(self) -> &'static str {
        match self {
            Self::Systemd => "systemctl restart hearth-agent",
            Self::OpenRc => "rc-service hearth-agent restart",
            Self::Launcher => "/usr/lib/hearth/launcher supervise",
            Self::AllInOne => "hearth serve",
        }
    }

    /// Returns the command that checks a server that does not answer.
    pub fn check_command(self) -> &'static str {
        match self {
            Self::AllInOne => "hearth doctor --data-dir DIR",
            _ => "runuser -u hearth -- hearth doctor --data-dir /var/lib/hearth",
        }
    }
}

/// Whether the directory is that of a server which an agent launches: `server/`, beside `agent/`.
pub fn is_server_dir(dir: &Path) -> bool {
    dir.canonicalize().is_ok_and(|dir| dir.ends_with("server") && dir.with_file_name("agent").is_dir())
}

/// Returns the command that starts the stopped server of a data directory.
pub fn start_command_for(dir: &Path) -> String {
    match is_server_dir(dir) {
        true => "docker start hearth-server".to_owned(),
        false => format!("hearth serve --data-dir {}", dir.display()),
    }
}

#[cfg(test)]
mod tests {
    use super::{Installation, LAUNCHER, start_command_for};

    #[test]
    fn start_command_fits_package_and_init() {
        let command = |files: &[&str]| Installation::detect(|path| files.contains(&path)).start_command();
        assert_eq!(command(&["/run/systemd/system"]), "hearth serve");
        assert_eq!(command(&[LAUNCHER, "/run/systemd/system"]), "systemctl restart hearth-agent");
        assert_eq!(command(&[LAUNCHER, "/run/openrc"]), "rc-service hearth-agent restart");
        assert_eq!(command(&[LAUNCHER]), "/usr/lib/hearth/launcher supervise");
    }

    #[test]
    fn server_beside_agent_is_started_through_docker() {
        let folder = tempfile::tempdir().unwrap();
        let server = folder.path().join("server");
        std::fs::create_dir(&server).unwrap();
        assert!(start_command_for(&server).starts_with("hearth serve --data-dir /"));
        std::fs::create_dir(folder.path().join("agent")).unwrap();
        assert_eq!(start_command_for(&server), "docker start hearth-server");
    }
}
