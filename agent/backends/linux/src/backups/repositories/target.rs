//! Reaches the repository of a target, and creates it. A repository is created only once, so nothing is ever written to
//! the bare mount point of a missing disk.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::repositories::{Connection, Target, tidy_key};
use hearth_kinds::backup_target::{DiskLocation, Place, SftpLocation, UrlLocation};
use hearth_kinds::paths::{mount_point, split_path};
use hearth_meta::{Text, text};
use hearth_trees::directory::{Directory, Lookup};
use hearth_trees::error::ReadResultExt;
use hearth_trees::job::Job;
use serde_json::Value;

use super::diagnosis::Failure;
use super::keys::{CERTIFICATE, SSH_KEY, TargetFiles};
use super::restic::{self, Call, Restic};
use super::view::{Access, View};
use super::{Machine, caches, creation, disks};
use crate::base::hardware::table::MountTable;
use crate::base::private_files::generate_key;
use crate::base::program;
use crate::base::transient::host_path;
use crate::storage::disks::layout;

const PROBE_TIME: Duration = Duration::from_secs(25);

impl Machine {
    pub(super) fn connect(
        &self,
        target: &Target,
        entered: Option<&str>,
        job: &Job,
    ) -> Result<Connection, Failure> {
        let connecting = find_connection_lock(target);
        let _lock = connecting.lock().unwrap_or_else(PoisonError::into_inner);
        restic::check_version()?;
        let files = TargetFiles::new(&self.state_dir, &target.uid)?;
        let known_id = files.load_state()?.id;
        let may_create = target.may_create && known_id.is_none() && entered.is_none();
        let mut restic = self.reach(target, &files, may_create, job)?;
        job.advance(0)?;
        if may_create {
            creation::remove_unfinished(&restic)?;
        }
        let keys = match (entered.filter(|_| known_id.is_none()), files.find_key()?) {
            (Some(entered), _) => Vec::from_iter(tidy_key(entered).into_iter().chain([entered.to_owned()])),
            (None, Some(own)) => vec![own],
            (None, None) => vec![generate_key()?],
        };
        for key in keys {
            restic.environment.push(("RESTIC_PASSWORD", key.as_str().into()));
            let id = match read_id(&restic) {
                Err(Failure::WrongKey) if known_id.is_none() => continue,
                Err(Failure::NoRepository) if may_create => {
                    check_writable(&restic)?;
                    creation::check_place(target, &restic)?;
                    files.save_key(&key)?;
                    creation::create(&restic)?;
                    read_id(&restic)?
                }
                id => id?,
            };
            check_id(&id, known_id.as_deref())?;
            files.save_key(&key)?;
            // First, so that no repository is open whose hardware is not recorded.
            self.record_hardware(target, &restic)?;
            files.update_state(|state| {
                (state.id, state.location) = (Some(id), Some(target.location.describe()))
            })?;
            return Ok(Connection::Open);
        }
        Ok(if entered.is_some() { Connection::WrongKey } else { Connection::KeyRequired })
    }

    /// Opens a repository that was connected before.
    pub(super) fn open<'a>(&'a self, target: &Target, job: &'a Job) -> Result<Restic<'a>, Failure> {
        let files = TargetFiles::new(&self.state_dir, &target.uid)?;
        let key = files.load_proven_key().map_err(|error| Failure::Target(Text::detail(error.message())))?;
        let mut restic = self.reach(target, &files, false, job)?;
        restic.environment.push(("RESTIC_PASSWORD", key.into()));
        Ok(restic)
    }

    /// The same, after a check that it is still the same repository.
    pub(super) fn open_verified<'a>(&'a self, target: &Target, job: &'a Job) -> Result<Restic<'a>, Failure> {
        let restic = self.open(target, job)?;
        check_writable(&restic)?;
        let verified = || self.verified.lock().unwrap_or_else(PoisonError::into_inner);
        // Each start of restic derives the key for most of a second.
        let stamp = restic.local_path.as_deref().and_then(find_stamp);
        if stamp.is_none() || verified().get(&target.uid) != stamp.as_ref() {
            let known_id = TargetFiles::new(&self.state_dir, &target.uid)?.load_state()?.id;
            check_id(&read_id(&restic)?, known_id.as_deref())?;
            verified().extend(stamp.map(|stamp| (target.uid.clone(), stamp)));
        }
        // A full data disk must not keep a repository closed.
        if let Err(error) = self.record_hardware(target, &restic) {
            tracing::warn!(%error, "cannot record the hardware of a backup target");
        }
        Ok(restic)
    }

    fn reach<'a>(
        &'a self,
        target: &Target,
        files: &TargetFiles,
        may_create: bool,
        job: &'a Job,
    ) -> Result<Restic<'a>, Failure> {
        let place = target.location.place().map_err(|problem| BackendError::Rejected(problem.to_string()))?;
        let cache = ("RESTIC_CACHE_DIR", files.directory.join(caches::CACHE).into());
        // restic counts in KiB per second.
        let limit = target
            .upload_limit
            .map(|kilobits| format!("--limit-upload={}", (u64::from(kilobits) * 125 / 1024).max(1)));
        let mut restic = Restic {
            environment: vec![cache],
            options: Vec::from_iter(limit),
            ancestors: Vec::new(),
            local_path: None,
            suspects: Default::default(),
            view: None,
            job,
        };
        let mut sign_in = |names: [&'static str; 2]| {
            let values =
                [&target.username, &target.password].map(|value| value.as_deref().map(OsString::from));
            restic
                .environment
                .extend(names.into_iter().zip(values).filter_map(|(name, value)| Some((name, value?))));
        };
        let mut local_path = None;
        let repository = match place {
            Place::Disk(disk) => {
                let view = self.mount_disk(disk)?;
                let inner = layout::locate_repository(&view.path(), &disk.path);
                let path = view.path().join(inner);
                restic.ancestors = identify(&view.path(), inner);
                restic.view = Some(view);
                local_path.insert(path).clone().into_os_string()
            }
            Place::Folder(path) => {
                let view = self.views.of_directory(&open_folder(path, may_create)?, Access::Write)?;
                restic.ancestors = identify(&host_path(Path::new("/")), &path[1..]);
                local_path.insert(restic.view.insert(view).path()).clone().into_os_string()
            }
            Place::Sftp(sftp) => configure_ssh(&mut restic, sftp, target.password.as_deref(), files)?.into(),
            // Without a key, restic would ask a cloud's metadata service for one.
            Place::S3(_)
                if [&target.username, &target.password]
                    .iter()
                    .any(|it| it.as_deref().is_none_or(str::is_empty)) =>
            {
                return Err(Failure::Target(text!(
                    S3NeedsKey,
                    "S3 requires an access key ID and a secret access key; add them to the backup target"
                )));
            }
            Place::S3(s3) => {
                sign_in(["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"]);
                restic
                    .environment
                    .extend(s3.region.as_deref().map(|region| ("AWS_DEFAULT_REGION", region.into())));
                format!("s3:{}", s3.url).into()
            }
            Place::Rest(UrlLocation { url, certificate }) => {
                sign_in(["RESTIC_REST_USERNAME", "RESTIC_REST_PASSWORD"]);
                if let Some(certificate) = certificate {
                    files.save(CERTIFICATE, certificate, 0o600)?;
                    restic.environment.push(("RESTIC_CACERT", files.directory.join(CERTIFICATE).into()));
                }
                format!("rest:{url}").into()
            }
        };
        restic.environment.push(("RESTIC_REPOSITORY", repository));
        Ok(Restic { local_path, ..restic })
    }

    fn mount_disk(&self, DiskLocation { uuid, .. }: &DiskLocation) -> Result<View<'_>, Failure> {
        let found = self.list_disks()?.into_iter().find(|(_, disk)| disk.uuid.eq_ignore_ascii_case(uuid));
        let absent = || Failure::Away(text!(TargetDiskDetached, "Disk {uuid} is not connected; plug it in"));
        let (device, disk) = found.ok_or_else(absent)?;
        use crate::storage::disks::{checks, damage};
        let driver = disks::driver(&disk.file_system).unwrap_or_default();
        let mounted = checks::ensure_not_checked(uuid).and_then(|()| self.views.of_device(&device, driver));
        match &mounted {
            Ok(_) => damage::note_mount(uuid, &device),
            Err(error) => damage::note_refusal(uuid, error),
        }
        mounted.map_err(|error| {
            Failure::Target(text!(
                TargetDiskNotMountable,
                "Disk {uuid} cannot be mounted ({cause})",
                cause = Text::detail(error.message())
            ))
        })
    }
}

/// Two calls must not create a repository with two keys. Each Disk has a lock of its own, since its NAS may hang.
fn find_connection_lock(target: &Target) -> Arc<Mutex<()>> {
    static LOCKS: Mutex<BTreeMap<Option<String>, Arc<Mutex<()>>>> = Mutex::new(BTreeMap::new());
    let disk = target.location.folder.as_deref().and_then(split_path).map(|(disk, _)| disk.to_owned());
    LOCKS.lock().unwrap_or_else(PoisonError::into_inner).entry(disk).or_default().clone()
}

/// Changes with the ID and with the keys of a local repository.
pub(super) type RepositoryStamp = Vec<(u64, u64, i64, i64)>;

fn find_stamp(repository: &Path) -> Option<RepositoryStamp> {
    let keys = repository.join("keys").read_dir().ok()?.map(|key| Some(key.ok()?.path()));
    let stamp = |path: Option<std::path::PathBuf>| {
        let file = path?.symlink_metadata().ok()?;
        Some((file.dev(), file.ino(), file.ctime(), file.ctime_nsec()))
    };
    keys.chain([Some(repository.join("config"))]).map(stamp).collect()
}

fn read_id(restic: &Restic<'_>) -> Result<String, Failure> {
    let config = restic.output(&Call::new(&["cat", "config", "--no-lock"]).within(PROBE_TIME))?;
    let id =
        serde_json::from_slice::<Value>(&config).ok().and_then(|it| it["id"].as_str().map(str::to_owned));
    id.filter(|id| super::catalog::is_id(id))
        .ok_or_else(|| Failure::Target(text!(RepositoryWithoutId, "The repository has no valid ID")))
}

fn check_id(found: &str, known: Option<&str>) -> Result<(), Failure> {
    match known.filter(|known| *known != found) {
        Some(known) => Err(Failure::Target(text!(
            OtherRepository,
            "This location contains repository {found} instead of {known}; connect the correct disk, or add another backup \
             target",
            found = &found[..8],
            known = known.get(..8).unwrap_or(known)
        ))),
        None => Ok(()),
    }
}

/// Restoring from such a disk still works.
fn check_writable(restic: &Restic<'_>) -> Result<(), Failure> {
    if restic.view.as_ref().is_some_and(|view| view.needs_chkdsk) {
        return Err(Failure::Target(text!(
            TargetDiskReadOnly,
            "The disk is read-only, which can happen after a power failure, or if Windows hibernated or did not eject it; \
             restores still work. To resume backups, connect the disk to a Windows PC, run `chkdsk /f` on it and eject it \
             safely"
        )));
    }
    Ok(())
}

/// The device and inode of a directory, and of each one on a path below it.
fn identify(top: &Path, path: &str) -> Vec<(u64, u64)> {
    let below = Vec::from_iter(Path::new(path).ancestors().filter_map(|part| top.join(part).metadata().ok()));
    below.iter().rev().map(|metadata| (metadata.dev(), metadata.ino())).collect()
}

/// Follows no link, and creates only the last directory.
fn open_folder(path: &str, may_create: bool) -> Result<Directory, Failure> {
    let table = MountTable::load()?;
    if let Some(point) = find_bare_disk(&table, path).or_else(|| table.find_unmounted(Path::new(path))) {
        return Err(Failure::Target(text!(
            TargetNotMounted,
            "Nothing is mounted at {point}; mount the disk or network share"
        )));
    }
    let root = host_path(Path::new("/"));
    let mut directory = Directory::open_root(&root).map_read_error("open", &root)?;
    let (mut names, mut reached) = (path[1..].split('/').peekable(), String::new());
    while let Some(name) = names.next() {
        reached = format!("{reached}/{name}");
        let creates = may_create && names.peek().is_none();
        directory = match if creates { directory.find_or_create(name) } else { directory.find(name) }? {
            Lookup::Directory(next) => next,
            Lookup::Absent => {
                return Err(Failure::Target(text!(
                    TargetPathAbsent,
                    "{reached} does not exist; mount its disk, or correct the path"
                )));
            }
            Lookup::Other(found) => {
                return Err(Failure::Target(text!(
                    TargetPathIsOther,
                    "{reached} is {found}; choose a directory",
                    found = Text::detail(found)
                )));
            }
        };
    }
    Ok(directory)
}

/// The mount point of the Disk of this path, if nothing is mounted there. It exists during each attempt to reach a NAS.
fn find_bare_disk(table: &MountTable, path: &str) -> Option<String> {
    let point = mount_point(split_path(path)?.0);
    table.find(Path::new(&point)).is_none_or(|mount| mount.point != Path::new(&point)).then_some(point)
}

/// Returns the repository. The server's host key is accepted once, and must then stay the same.
fn configure_ssh(
    restic: &mut Restic<'_>,
    SftpLocation { host, port, user, path }: &SftpLocation,
    password: Option<&str>,
    files: &TargetFiles,
) -> Result<String, Failure> {
    if !program::is_installed("ssh") {
        return Err(Failure::Target(text!(
            SftpNeedsSsh,
            "SFTP needs ssh; run `apt-get install openssh-client`"
        )));
    }
    let file = |name: &str| files.directory.join(name).display().to_string();
    files.save("askpass", "#!/bin/sh\nprintf '%s\\n' \"$SFTP_PASSWORD\"\n", 0o700)?;
    if !files.directory.join(SSH_KEY).exists() {
        program::run(
            &["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "hearth", "-f", &file(SSH_KEY)],
            "",
        )?;
    }
    let settings = [
        format!("HostName={host}"),
        format!("Port={}", port.unwrap_or(22)),
        format!("User={user}"),
        format!("IdentityFile={}", file(SSH_KEY)),
        format!("UserKnownHostsFile={}", file("known_hosts")),
        format!("BatchMode={}", if password.is_some() { "no" } else { "yes" }),
    ];
    let fixed = "IdentitiesOnly=yes StrictHostKeyChecking=accept-new NumberOfPasswordPrompts=1 ConnectTimeout=15 \
                 ServerAliveInterval=5 ServerAliveCountMax=4";
    let options =
        settings.iter().map(String::as_str).chain(fixed.split(' ')).map(|setting| format!(" -o '{setting}'"));
    // restic drops the last words of ssh, which name the cause, if it ends at once.
    files.save("run-ssh", "ssh \"$@\" || ! sleep 1\n", 0o600)?;
    let command = format!("sh '{}' -F none{} target -s sftp", file("run-ssh"), String::from_iter(options));
    restic.options.push(format!("--option=sftp.command={command}"));
    if let Some(password) = password {
        let askpass = [
            ("SSH_ASKPASS", file("askpass")),
            ("SSH_ASKPASS_REQUIRE", "force".into()),
            ("SFTP_PASSWORD", password.into()),
        ];
        restic.environment.extend(askpass.map(|(name, value)| (name, value.into())));
    }
    Ok(format!("sftp:target:{path}"))
}

#[cfg(test)]
mod tests {
    use super::{MountTable, find_bare_disk};

    #[test]
    fn mount_point_of_a_nas_that_is_off_is_no_place_for_backups() {
        let table = MountTable::parse(
            "1 1 8:1 / / rw - ext4 /dev/sda1 rw\n\
             2 1 0:40 / /mnt/hearth-disks rw - tmpfs hearth rw\n\
             3 2 0:41 / /mnt/hearth-disks/on rw - cifs //nas/backups rw\n",
        );
        let find = |path| find_bare_disk(&table, path);
        assert_eq!(find("/mnt/hearth-disks/off/hearth").as_deref(), Some("/mnt/hearth-disks/off"));
        assert_eq!((find("/mnt/hearth-disks/on/hearth"), find("/srv/backups")), (None, None));
    }
}
