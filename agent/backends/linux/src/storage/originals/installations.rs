//! Where CasaOS, Runtipi and umbrelOS keep their installed apps.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use hearth_backends::BackendError;
use hearth_backends::other_files::{Installation, OtherPath};
use hearth_kinds::import::Platform;
use hearth_kinds::paths::mount_point;

/// Where the system disk of another machine may be mounted. umbrelOS keeps its own in a folder of its data partition.
const MOUNTS: [&str; 5] = ["", "mnt/*", "media/*", "media/*/*", "srv/*"];
const ROOTS: [&str; 2] = ["", "umbrel-os"];
const HOMES: [&str; 4] = ["", "opt", "root", "home/*"];
/// For each directory, which may hold a million photos.
const MAX_ENTRIES: usize = 300;
/// For each folder with the settings of an app.
const MAX_FILES: usize = 30;
/// The app may not run correctly without a file that ends like this. Other files are read only if they are short texts.
const SETTINGS_ENDINGS: [&str; 4] = [".yml", ".yaml", ".env", "exports.sh"];

/// An installed app.
pub(super) struct InstalledApp {
    platform: Platform,
    root: PathBuf,
    home: PathBuf,
    folder: PathBuf,
}

/// The directories that fit a path in which `*` is any name. No link is followed.
fn expand(base: &Path, pattern: &str) -> Vec<PathBuf> {
    let step = |parents: Vec<PathBuf>, name: &str| {
        let children = parents.iter().flat_map(|parent| match name {
            "*" => entries(parent),
            _ => vec![parent.join(name)],
        });
        children.filter(|path| path.symlink_metadata().is_ok_and(|it| it.is_dir())).collect()
    };
    pattern.split('/').filter(|name| !name.is_empty()).fold(vec![base.to_owned()], step)
}

fn entries(directory: &Path) -> Vec<PathBuf> {
    let listed = std::fs::read_dir(directory).into_iter().flatten().flatten().take(MAX_ENTRIES);
    let mut paths: Vec<PathBuf> = listed.map(|entry| entry.path()).collect();
    paths.sort();
    paths
}

pub(super) fn list(top: &Path) -> Vec<InstalledApp> {
    let disks = mount_point("*");
    let mounts = MOUNTS.into_iter().chain([disks.as_str()]).flat_map(|pattern| expand(top, pattern));
    let mut found: Vec<InstalledApp> = Vec::new();
    for root in mounts.flat_map(|mount| ROOTS.map(|pattern| expand(&mount, pattern)).concat()) {
        let homes = |name| {
            HOMES.iter().flat_map(|parent| expand(&root, &format!("{parent}/{name}"))).collect::<Vec<_>>()
        };
        let layouts = [
            (Platform::CasaOs, expand(&root, "var/lib/casaos"), "apps/*", "docker-compose.yml"),
            (Platform::Umbrel, homes("umbrel"), "app-data/*", "umbrel-app.yml"),
            (Platform::Runtipi, homes("runtipi"), "app-data/*", "app.env"),
            // Since version 4, each store has a folder.
            (Platform::Runtipi, homes("runtipi"), "app-data/*/*", "app.env"),
        ];
        for (platform, homes, pattern, sign) in layouts {
            for home in homes {
                let folders = expand(&home, pattern).into_iter().filter(|folder| folder.join(sign).is_file());
                found.extend(folders.map(|folder| InstalledApp {
                    platform,
                    root: root.clone(),
                    home: home.clone(),
                    folder,
                }));
            }
        }
    }
    found
}

pub(super) fn find(top: &Path, source: &str) -> Result<InstalledApp, BackendError> {
    let found = list(top).into_iter().find(|found| found.source() == source);
    found.ok_or_else(|| BackendError::NotFound(format!("{source} is no installed app; is its disk mounted?")))
}

impl InstalledApp {
    pub(super) fn source(&self) -> String {
        format!("{}:{}", self.platform.prefix(), self.folder.display())
    }

    /// Whether a path belongs to the installation, or is a named volume of the app.
    pub(super) fn contains(&self, path: &Path) -> bool {
        let name = self.folder.file_name().unwrap_or_default().to_string_lossy();
        let volume = path
            .strip_prefix(self.root.join("var/lib/docker/volumes"))
            .ok()
            .and_then(|rest| rest.iter().next());
        path.starts_with(&self.home)
            || self.platform == Platform::CasaOs && path.starts_with(self.root.join("DATA"))
            || volume.is_some_and(|volume| volume.to_string_lossy().starts_with(&format!("{name}_")))
    }

    /// # Errors
    /// Which of its settings cannot be read.
    pub(super) fn read(&self) -> Result<Installation, BackendError> {
        let mut files = read_folder(&self.folder, "")?;
        if let (Platform::Runtipi, Ok(app)) =
            (self.platform, self.folder.strip_prefix(self.home.join("app-data")))
        {
            files.extend(read_folder(&self.home.join("apps").join(app), "")?);
            files.extend(read_folder(&self.home.join("user-config").join(app), "user-config/")?);
        }
        let main = ["docker-compose.generated.yml", "docker-compose.yml"]
            .into_iter()
            .find(|it| files.contains_key(*it));
        let compose =
            main.into_iter().chain(["user-config/docker-compose.yml"]).filter(|it| files.contains_key(*it));
        let seed = read_settings(&self.home.join("db/umbrel-seed/seed"))?.map(|seed| seed.trim().to_owned());
        Ok(Installation {
            compose: compose.map(str::to_owned).collect(),
            root: self.root.to_string_lossy().trim_end_matches('/').to_owned(),
            home: self.home.to_string_lossy().into_owned(),
            files,
            seed,
        })
    }
}

/// The texts in a folder, by their name behind `prefix`. None if the folder is absent.
fn read_folder(folder: &Path, prefix: &str) -> Result<BTreeMap<String, String>, BackendError> {
    // Through a link, even the names of files are none of the server's concern.
    let listed = match super::open_directory(folder).and_then(|_| std::fs::read_dir(folder)) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(BTreeMap::new()),
        listed => listed.map_err(|error| unreadable(folder, &error))?,
    };
    let (mut settings, mut others) = (BTreeMap::new(), BTreeMap::new());
    for entry in listed {
        let path = entry.map_err(|error| unreadable(folder, &error))?.path();
        let name = format!("{prefix}{}", path.file_name().unwrap_or_default().to_string_lossy());
        if SETTINGS_ENDINGS.iter().any(|ending| name.ends_with(ending)) && !path.is_dir() {
            settings.extend(read_settings(&path)?.map(|text| (name, text)));
        } else if others.len() < MAX_FILES
            && path.is_file()
            && let Ok(OtherPath::Text { content, .. }) = super::read_text(&path)
        {
            // If a compose file needs one that is left out here, reading that file fails and names it.
            others.insert(name, content);
        }
        if settings.len() > MAX_FILES {
            let folder = folder.display();
            let message =
                format!("{folder} has more than {MAX_FILES} files of settings; move the unused ones away");
            return Err(BackendError::Rejected(message));
        }
    }
    settings.append(&mut others);
    Ok(settings)
}

/// `None` if the file is absent.
fn read_settings(path: &Path) -> Result<Option<String>, BackendError> {
    match super::read_text(path) {
        Ok(OtherPath::Text { content, .. }) => Ok(Some(content)),
        Ok(_) => Err(BackendError::Rejected(format!(
            "{} is no UTF-8 text of up to {} KiB; save it as that, or move it away if the app does not use it",
            path.display(),
            super::MAX_TEXT_BYTES >> 10
        ))),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(unreadable(path, &error)),
    }
}

fn unreadable(path: &Path, error: &io::Error) -> BackendError {
    let path = path.display();
    BackendError::Rejected(format!("cannot read {path}: {error}; check its disk, and that it is not a link"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_that_cannot_be_read_are_an_error() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name: &str| folder.path().join(name);
        std::fs::write(path("docker-compose.yml"), "services: {}").unwrap();
        (0..50).for_each(|number| std::fs::write(path(&format!("{number}.log")), "text").unwrap());
        std::fs::write(path("icon.png"), [0xff, 0]).unwrap();
        assert!(read_folder(folder.path(), "").unwrap().contains_key("docker-compose.yml"));
        assert!(read_folder(&path("absent"), "").unwrap().is_empty());

        let error = || read_folder(folder.path(), "").unwrap_err().to_string();
        std::fs::write(path("app.env"), b"NAME=M\xfcller").unwrap();
        assert!(error().contains("app.env is no UTF-8 text"), "{}", error());
        std::fs::remove_file(path("app.env")).unwrap();
        std::os::unix::fs::symlink("0.log", path("app.env")).unwrap();
        assert!(error().contains("cannot read"), "{}", error());
    }
}
