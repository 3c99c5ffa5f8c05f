//! A server with two folders and two loop drives, and what a user can do to it.
#![expect(clippy::disallowed_methods, reason = "the story changes the machine as a user would")]

use std::process::Command;
use std::time::Duration;

use serde_json::{Value, json};
use tempfile::TempDir;

use super::super::object;
use crate::test_server::polling::poll;
use crate::test_server::{Process, TestServer};

pub(super) const FOLDERS: [&str; 2] = ["folder/letters", "folder/notes"];
/// The second is on the Disk that also holds folders.
pub(super) const TARGETS: [&str; 2] = ["usb", "near"];
pub(super) const USB: usize = 0;
const KEY: &str = "0000-1111-2222-3333-4444-5555-6666-7777";
const REPOSITORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/machine/repository");
const CHECKSUMS: &str = "find . -type f -exec md5sum {} + | sort";

/// The real restic, on the story's date and unable to read a file without permissions.
const RESTIC: &str = r#"#!/bin/bash
[[ " $* " == *" backup "* ]] || exec PROGRAM "$@"
exec setpriv --bounding-set=-dac_override,-dac_read_search PROGRAM "$@" --time "$(cat DIRECTORY/date)"
"#;

pub(super) struct Home<'a> {
    server: &'a TestServer,
    process: Option<Process>,
    directory: TempDir,
    /// The name of the Disk, which is that of a mount point of this machine.
    disk: String,
    uuids: Vec<String>,
}

impl<'a> Home<'a> {
    pub(super) async fn set_up(server: &'a TestServer) -> Self {
        let (directory, disk) = (tempfile::tempdir().unwrap(), format!("tank-{}", std::process::id()));
        let mut home = Self { server, process: None, directory, disk, uuids: Vec::new() };
        let program = home.shell("command -v restic").unwrap();
        let script =
            RESTIC.replace("PROGRAM", &program).replace("DIRECTORY", home.directory.path().to_str().unwrap());
        std::fs::write(home.directory.path().join("restic"), script).unwrap();
        for (target, size) in TARGETS.into_iter().zip(["24M", "200M"]) {
            let uuid = home.shell(&format!(
                "chmod +x restic; mkdir -p files/backups mount; cp -r {REPOSITORY}/. files/backups
                 mkfs.ext4 -q -m 0 -d files {target} {size} > /dev/null; losetup --find {target}; blkid -p -o value -s UUID {target}"
            ));
            home.uuids.push(uuid.unwrap());
        }
        server.stop().await;
        home.start().await;
        server.apply(&object("Disk", &home.disk, &json!({ "uuid": home.uuids[1] }))).await;
        for item in FOLDERS {
            home.place_folder(item, None).await;
            home.in_folder(item, "for n in $(seq 12); do seq $n 2000 > $n.txt; done");
        }
        for (target, name) in TARGETS.into_iter().enumerate() {
            home.declare_target(target, 2, "").await;
            home.send(
                &format!("hearth/v1/backup-targets/{name}/key"),
                &format!("--json '{}'", json!({ "key": KEY })),
            );
            home.wait("backuptargets", name, |status| status["summary"] == "Ready").await;
        }
        home
    }

    async fn start(&mut self) {
        let path = format!("{}:{}", self.directory.path().display(), std::env::var("PATH").unwrap());
        let process = self.process.insert(self.server.spawn_process_with_path(&path));
        self.server.wait_until_accepting(process).await;
    }

    fn shell(&self, script: &str) -> Result<String, String> {
        let output =
            Command::new("bash").args(["-ec", script]).current_dir(&self.directory).output().unwrap();
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim().to_owned();
        if output.status.success() {
            Ok(text(&output.stdout))
        } else {
            Err(format!("{script}: {}", text(&output.stderr)))
        }
    }

    fn send(&self, path: &str, options: &str) -> String {
        let (data, address) = (self.server.config.data_dir.display(), self.server.config.listen);
        let token = format!(r#"$(sed -n 's/^ *"\?token"\?: "\?\([^"]*\)"\?/\1/p' {data}/admin.kubeconfig)"#);
        let curl = format!(
            r#"curl -sS --fail-with-body --retry 9 --noproxy '*' --cacert {data}/pki/ca.crt -H "Authorization: Bearer {token}""#
        );
        self.shell(&format!(
            "{curl} {options} https://{address}/{path} > answer || cat answer >&2; cat answer"
        ))
        .unwrap()
    }

    pub(super) fn ask(&self, path: &str) -> Value {
        serde_json::from_str(&self.send(path, "")).unwrap()
    }

    pub(super) fn status(&self, plural: &str, name: &str) -> Value {
        self.ask(&format!("apis/hearth.dev/v1/{plural}/{name}"))["status"].take()
    }

    async fn wait(&self, plural: &str, name: &str, is_done: impl Fn(&Value) -> bool) -> Value {
        let attempt = async || Some(self.status(plural, name)).filter(&is_done);
        let status = poll(Duration::from_mins(4), Duration::from_millis(100), attempt).await;
        status.unwrap_or_else(|| panic!("{plural}/{name} stays at {:#}", self.status(plural, name)))
    }

    /// Sets the date of the next snapshots, in days from today.
    pub(super) fn set_date(&self, days: i64) {
        self.shell(&format!("date -d '{days} days' '+%F 00:00:00' > date")).unwrap();
    }

    pub(super) async fn declare_target(&self, target: usize, percent: u64, accepted: &str) {
        let spec = json!({
            "disk": { "uuid": self.uuids[target], "path": "backups" }, "existing": true, "suspend": true,
            "schedule": { "everyHours": 744 }, "keep": { "daily": super::KEPT_DAYS, "weekly": 0, "monthly": 0 },
            "restoreTest": { "readPercent": percent },
        });
        let mut declared = object("BackupTarget", TARGETS[target], &spec);
        declared["metadata"]["annotations"] = json!({ "hearth.dev/accepted": accepted });
        self.server.apply(&declared).await;
        let is_accepted =
            |status: &Value| accepted.split(',').all(|id| id.is_empty() || !status.to_string().contains(id));
        self.wait("backuptargets", TARGETS[target], |status| status.is_object() && is_accepted(status)).await;
    }

    /// Creates a Backup or a Restore, and returns its status once its target has taken note of it.
    pub(super) async fn run(
        &mut self,
        kind: &str,
        name: &str,
        spec: Value,
        kill_after: Option<Duration>,
    ) -> Value {
        // Snapshots of one day get times in the order in which they are made.
        self.shell("date -d \"$(cat date) 1 minute\" '+%F %T' > next; mv next date").unwrap();
        self.server.apply(&object(kind, name, &spec)).await;
        if let Some(lifetime) = kill_after {
            tokio::time::sleep(lifetime).await;
            self.process.take().unwrap().kill();
            self.start().await;
        }
        let run = self
            .wait(&format!("{}s", kind.to_lowercase()), name, |status| status["finishedAt"].is_string())
            .await;
        let is_noted = |status: &Value| match kind {
            "Backup" => status["lastAttempt"]["backup"] == name,
            _ => status["lastRestoreTest"]["restore"] == name || run["targetFailed"] == true,
        };
        self.wait("backuptargets", spec["target"].as_str().unwrap(), is_noted).await;
        run
    }

    fn folder_status(&self, item: &str) -> Value {
        self.status("namespaces/household/folders", item.trim_start_matches("folder/"))
    }

    async fn place_folder(&self, item: &str, disk: Option<&str>) {
        self.declare_folder(item, &json!({ "storage": disk.unwrap_or_default() })).await;
    }

    async fn declare_folder(&self, item: &str, spec: &Value) {
        let name = item.trim_start_matches("folder/");
        let mut folder = object("Folder", name, spec);
        folder["metadata"]["namespace"] = "household".into();
        self.server.apply(&folder).await;
        let is_there = |status: &Value| {
            let has_path = match status["path"].as_str() {
                Some(path) if spec["path"].is_null() => path.ends_with(name),
                _ => status["path"] == spec["path"],
            };
            let [disk, desired] = [status, spec].map(|it| it["storage"].as_str().unwrap_or_default());
            status["summary"] == "Ready" && disk == desired && has_path
        };
        self.wait("namespaces/household/folders", name, is_there).await;
    }

    pub(super) async fn move_folder(&self, item: &str) {
        self.place_folder(item, (!self.shares_drive(item, 1)).then_some(&self.disk)).await;
    }

    /// Gives a folder a new, empty directory on the Disk. The former one keeps its files, apart from the large one.
    pub(super) async fn change_path(&self, item: &str, number: u64) {
        let path = format!("/mnt/hearth-disks/{}/own-{number}", self.disk);
        self.in_folder(item, &format!("rm -f film; mkdir {path}"));
        self.declare_folder(item, &json!({ "path": path })).await;
        assert!(
            self.folder_status(item)["formerPaths"].is_array(),
            "the files of {item} were left unnoticed"
        );
    }

    /// Empty for a folder in the directory that Hearth creates.
    pub(super) fn own_path(&self, item: &str) -> String {
        let folder = self
            .ask(&format!("apis/hearth.dev/v1/namespaces/household/folders/{}", &item["folder/".len()..]));
        folder["spec"]["path"].as_str().unwrap_or_default().to_owned()
    }

    pub(super) fn shares_drive(&self, item: &str, target: usize) -> bool {
        let is_on_disk = || self.in_folder(item, "pwd -P").starts_with("/mnt/hearth-disks/");
        target != USB && FOLDERS.contains(&item) && is_on_disk()
    }

    pub(super) fn in_folder(&self, item: &str, script: &str) -> String {
        self.shell(&format!("cd {}; {script}", self.folder_status(item)["path"])).unwrap()
    }

    pub(super) fn checksums(&self, item: &str) -> String {
        self.in_folder(item, CHECKSUMS)
    }

    pub(super) fn is_attached(&self, target: usize) -> bool {
        !self.shell(&format!("losetup --associated {}", TARGETS[target])).unwrap().is_empty()
    }

    pub(super) fn toggle_usb(&self) {
        let script = if self.is_attached(USB) {
            "losetup --detach $(losetup -n -O NAME -j usb)"
        } else {
            "losetup --find usb"
        };
        self.shell(script).unwrap();
    }

    /// It also works on the USB disk while that is pulled.
    pub(super) fn in_repository(&self, target: usize, script: &str) -> Result<String, String> {
        let (image, top) = (TARGETS[target], self.directory.path().display());
        self.shell(&format!(
            "mount -o loop {image} mount; trap 'cd {top}; umount mount' EXIT; cd mount/backups; {script}"
        ))
    }

    pub(super) fn put_back_keys(&self, target: usize) {
        self.in_repository(target, &format!("rm -f ../filler; cp -r {REPOSITORY}/. .")).unwrap();
    }

    /// Restores as a new machine would, without Hearth's cache, and returns the checksums of the files.
    pub(super) fn restore(&self, target: usize, snapshot: &str) -> Result<String, String> {
        let out = format!("{}/restored", self.directory.path().display());
        let restore = format!(
            "RESTIC_PASSWORD={KEY} restic -q -r . --no-cache --no-lock restore {snapshot} --target {out} > /dev/null"
        );
        self.in_repository(target, &format!("rm -rf {out}; {restore}; cd {out}/data; {CHECKSUMS}"))
    }
}

impl Drop for Home<'_> {
    fn drop(&mut self) {
        self.process = None;
        drop(self.shell(&format!(
            "for loop in $(losetup -n -O NAME -j usb) $(losetup -n -O NAME -j near); do
                 umount --lazy --all-targets $loop || true; losetup --detach $loop || true
             done; rmdir /mnt/hearth-disks/{}",
            self.disk
        )));
    }
}
