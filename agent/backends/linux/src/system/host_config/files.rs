//! Drop-ins under `/etc`.

use std::fs::{self, File};
use std::io::{self, Read};
use std::os::unix::fs::MetadataExt;

use hearth_backends::BackendError;
use hearth_backends::host_config::{AllowedFile, ObservedFile};

use super::{CONFIGURATION, unreadable};
use crate::base::program::run_in;

/// More than any template has. The content is shown in the status.
const MAX_BYTES: u64 = 1024;
/// Neither systemd nor apt reads a file whose name ends in `~`.
const WRITE: &str = r#"umask 022; directory=$(dirname "$1"); mkdir -p "$directory"; rm -f "$1~"
printf %s "$2" >"$1~"; sync "$1~"; mv -T "$1~" "$1"; sync "$directory""#;
const REMOVE: &str =
    r#"directory=$(dirname "$1"); rm -f "$1" "$1~"; [ ! -d "$directory" ] || sync "$directory""#;

pub(super) fn inspect(file: AllowedFile) -> Result<ObservedFile, BackendError> {
    let (path, marker) = (file.template().path, reload_marker(file));
    let content = match read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => None,
        content => Some(content.map_err(|error| unreadable(path, error))?),
    };
    Ok(ObservedFile {
        content,
        needs_reload: fs::exists(&marker).map_err(|error| unreadable(&marker, error))?,
    })
}

fn read(path: &str) -> io::Result<String> {
    let (metadata, mut bytes) = (fs::symlink_metadata(path)?, Vec::new());
    if metadata.is_file() && metadata.uid() == 0 && metadata.mode() & 0o022 == 0 {
        File::open(path)?.take(MAX_BYTES).read_to_end(&mut bytes)?;
    }
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

pub(super) fn write(file: AllowedFile) -> Result<(), BackendError> {
    change(file, WRITE)
}

pub(super) fn remove(file: AllowedFile) -> Result<(), BackendError> {
    change(file, REMOVE)
}

fn change(file: AllowedFile, script: &str) -> Result<(), BackendError> {
    let (template, marker) = (file.template(), reload_marker(file));
    let failed = |error| BackendError::Failed(format!("cannot change {marker}: {error}"));
    File::create(&marker).map_err(failed)?;
    run_in(&CONFIGURATION, &["sh", "-ec", script, "sh", template.path, &file.content()], "")?;
    if !template.reload.is_empty() {
        run_in(&CONFIGURATION, template.reload, "")?;
    }
    fs::remove_file(&marker).map_err(failed)
}

/// Exists from before a change until its program has read it, or until a reboot has the same effect.
fn reload_marker(file: AllowedFile) -> String {
    format!("/run/hearth-reload-{}", file.template().name)
}
