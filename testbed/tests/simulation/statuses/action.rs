//! What users do, and what happens to the machine. Every action can follow every other, so any list can be replayed.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum App {
    Notes,
    Wiki,
    /// The Git repository declares this app.
    Blog,
}

impl App {
    pub(super) const ALL: [Self; 3] = [Self::Notes, Self::Wiki, Self::Blog];

    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Notes => "notes",
            Self::Wiki => "wiki",
            Self::Blog => "blog",
        }
    }

    pub(super) fn path(self) -> String {
        format!("/apis/hearth.dev/v1/namespaces/household/apps/{}", self.name())
    }

    pub(super) fn container(self) -> String {
        format!("hearth_household_{}-web", self.name())
    }

    pub(super) fn image(self, version: Version) -> String {
        format!("registry.home/{}:{}", self.name(), version.0)
    }
}

/// An image tag. Odd versions never respond.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Version(pub(super) u32);

impl Version {
    pub(super) const FIRST: Self = Self(2);

    pub(super) fn is_broken(self) -> bool {
        self.0 % 2 == 1
    }

    /// Finds the tag in an image reference, or in a Compose file with one image.
    pub(super) fn find(app: App, text: &str) -> Option<Self> {
        let (_, rest) = text.split_once(&format!("registry.home/{}:", app.name()))?;
        rest.split(|letter: char| !letter.is_ascii_digit()).next()?.parse().ok().map(Self)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Action {
    /// Waits until nothing changes any more, and runs the checks.
    Settle,
    /// Lets the server make this many changes, so that the next action interrupts its work.
    Run(u64),
    App(App, AppAction),
    Push(Commit),
    BackUp,
    Files(FileAction),
    TestChannel,
    Begin(Fault),
    End(Fault),
    Accident(Accident),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum AppAction {
    /// Installs the app, or reinstalls it with its last Compose file.
    Install,
    /// Sets the variable `COLOR`.
    Configure(u32),
    Update(Version),
    /// Undoes the last update, cancels the current one, or skips the one that has failed.
    RollBack,
    Pause,
    Resume,
    Stop,
    Start,
    Restart,
    Uninstall,
    UninstallWithData,
    /// **Restore app** under **Removed apps**.
    RestoreRemoved,
    RestoreBackup,
    MoveToDisk,
    MoveBack,
    GrantFolder,
    RevokeFolder,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Commit {
    Update(Version),
    Configure(u32),
    Invalid,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum FileAction {
    EjectDisk,
    RemoveDisk,
    /// Mounts the ejected disk, or adds the removed one again.
    MountDisk,
    /// Sets Anna's permission for the share.
    Permit(Permission),
    /// Renames the parent of the linked folder and the camera folder, or undoes that.
    RenameFolder,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Permission {
    None,
    Read,
    #[default]
    Write,
}

/// A fault that lasts until it is repaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum Fault {
    DockerDown,
    RegistryDown,
    SambaStopped,
    DriveUnplugged,
    ChannelDown,
    GitDown,
    TargetAway,
    AppHangs(App),
}

/// A manual change or a crash, which Hearth repairs unless it is paused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Accident {
    DockerStop(App),
    DockerRemove(App),
    Kill(App),
    ProxyCleared,
    ShareDeleted,
    ServerCrash,
    PowerCut,
}
