//! Files on small real disks: no operation loses a file, and Hearth's own writes purge no recycle bin.
//!
//! The server has the real backends for folders and files, and a fake machine for everything else.

use std::collections::BTreeMap;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use axum::http::Method;
use hearth_backends::Backends;
use hearth_engine::{Key, SystemClock};
use hearth_fake::Machine;
use hearth_linux::users::shares::Upkeep;
use hearth_linux::{LinuxFiles, LinuxFolders};
use hearth_server::config::ServeOptions;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Value, json};

use super::files::{batch_of, codes_of, join};
use super::{Household, ok, until};
use crate::private_host;
use crate::test_server::{Answer, ApiClient};

mod links;
mod model;

const MOUNTS: &str = "/run/mounts";
const MAIN_DISK: &str = "/mnt/main";
const USB_DISK: &str = "/mnt/usb";
const BIN: &str = "#recycle/Last 30 days";
const KIB: u64 = 1024;

/// Each Share with its directory. `movies` is inside `library`, and `usb` is on a second disk.
const SHARES: [(&str, &str); 5] = [
    ("anna", "/mnt/main/data/folders/anna/files"),
    ("ben", "/mnt/main/data/folders/ben/files"),
    ("library", "/mnt/main/library"),
    ("movies", "/mnt/main/library/Movies"),
    ("usb", "/mnt/usb/files"),
];

/// Adds a directory with everything that is hard to keep, as an old disk may have it.
const ODD_TREE: &str = r#"
    mkdir -p "$1/empty" "$1/$(printf 'cafe\351')"; cd "$1"; mkdir -m 700 private; mkdir -m 777 open
    echo "latin $2" >"$(printf 'cafe\351')/photo"; echo "private $2" >private/diary; echo "copy $2" >'Copy #1 of a'
    ln -s "private/diary $2" link; chown -R 911:911 private; touch -d 2001-01-01 empty open"#;

#[allow(clippy::disallowed_methods, reason = "changes the machine as an app or an admin would")]
fn shell(script: &str, arguments: &[&str]) -> String {
    let mut command = std::process::Command::new("sh");
    let output =
        command.args(["-ec", &format!("umask 022; {script}"), "sh"]).args(arguments).output().unwrap();
    assert!(output.status.success(), "{script}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).trim().to_owned()
}

fn path_in(share: &str, path: &str) -> PathBuf {
    let top = Path::new(SHARES.iter().find(|(name, _)| *name == share).unwrap().1);
    if path.is_empty() { top.to_owned() } else { top.join(path) }
}

fn add_odd_tree(share: &str, path: &str, tag: &str) {
    shell(ODD_TREE, &[path_in(share, path).to_str().unwrap(), tag]);
}

/// Writes or removes a file outside the shares, so that this percentage of the disk is free, as far as that is possible.
fn leave_free(disk: &str, percent: u64) {
    shell(r#"rm -f "$1/filler"; sync -f "$1""#, &[disk]);
    let space = rustix::fs::statvfs(disk).unwrap();
    let blocks = space.f_bavail.saturating_sub(space.f_blocks * percent / 100);
    shell(r#"fallocate -l "$2" "$1/filler""#, &[disk, &(blocks.max(1) * space.f_frsize).to_string()]);
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Content {
    Directory,
    /// Its first line, which is unique, and its size.
    File(String, u64),
    Symlink(PathBuf),
}

#[derive(Clone, Debug, PartialEq)]
struct Entry {
    content: Content,
    /// The owner and the mode.
    permissions: (u32, u32),
}

/// Entries by their paths from the top, which itself has the empty path.
type Tree = BTreeMap<PathBuf, Entry>;

/// Reads a file or a directory, without the recycle bins in it. The tree is empty if the path is absent.
fn scan(top: &Path) -> Tree {
    let Ok(metadata) = top.symlink_metadata() else { return Tree::new() };
    let content = if metadata.is_symlink() {
        Content::Symlink(top.read_link().unwrap())
    } else if metadata.is_dir() {
        Content::Directory
    } else {
        let text = std::fs::read_to_string(top).unwrap();
        let line = text.split_inclusive('\n').next().unwrap_or_default();
        assert!(text == line.repeat(text.len() / line.len().max(1)), "{top:?} is damaged");
        Content::File(line.to_owned(), metadata.len())
    };
    let mut tree = Tree::from([(
        PathBuf::new(),
        Entry { content, permissions: (metadata.uid(), metadata.mode() & 0o7777) },
    )]);
    let children = metadata.is_dir().then(|| top.read_dir().unwrap()).into_iter().flatten();
    for name in children.map(|child| child.unwrap().file_name()).filter(|name| name.as_bytes() != b"#recycle")
    {
        tree.extend(
            scan(&top.join(&name)).into_iter().map(|(path, entry)| (below(name.as_ref(), &path), entry)),
        );
    }
    tree
}

/// Unlike `join`, it adds no slash for an empty path.
fn below(top: &Path, path: &Path) -> PathBuf {
    top.components().chain(path.components()).collect()
}

/// A text of about this size that repeats one line.
fn content_of(tag: &str, bytes: u64) -> String {
    let line = format!("{tag:63}\n");
    line.repeat((bytes as usize).div_ceil(line.len()))
}

struct Home {
    household: Household,
    anna: ApiClient,
    ben: ApiClient,
    upkeep: Upkeep,
}

impl Home {
    /// `None` outside the private host, in which the test is run again.
    async fn start() -> Option<Self> {
        Self::start_on("truncate -s 24M main.img; mkfs.ext4 -qm 0 -I 256 -b 4096 main.img").await
    }

    async fn start_on(format_main_disk: &str) -> Option<Self> {
        if !private_host::enter(&["--network"]) {
            return None;
        }
        shell(&format!("mount -t tmpfs -o mode=755 disks /mnt; cd /mnt; {format_main_disk}"), &[]);
        shell(
            "cd /mnt; truncate -s 16M usb.img; mkfs.ext4 -qm 0 -I 256 -b 4096 usb.img; mkdir main usb
             mount -o loop main.img main; mount -o loop usb.img usb; mkdir -p main/data main/library/Movies usb/files",
            &[],
        );
        let machine = Machine::new(Arc::new(SystemClock::start()));
        let folders = LinuxFolders::new("/mnt/main/data".into(), MOUNTS.into());
        let files = Arc::new(LinuxFiles::new(folders.clone()));
        let (folders, fake) = (Arc::new(folders), Backends::of(machine.clone()));
        let backends = Backends { folders, files: files.clone(), file_changes: files, ..fake };
        let (folder, options) = (tempfile::tempdir().unwrap(), ServeOptions::default());
        let household = Box::pin(Household::serve_on(folder, machine, options, backends)).await;
        let (anna, ben) = tokio::join!(join(&household, "anna", "Member"), join(&household, "ben", "Member"));
        for (name, path) in &SHARES[2..] {
            let share = json!({ "folder": name, "write": ["anna", "ben"] });
            for (kind, plural, spec) in
                [("Folder", "folders", json!({ "path": path })), ("Share", "shares", share)]
            {
                let object = json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": { "name": name }, "spec": spec });
                ok(household
                    .root
                    .post(&format!("/apis/hearth.dev/v1/namespaces/household/{plural}"), &object)
                    .await);
            }
            let share = || household.running.store.get(&Key::new("Share", "household", *name));
            until(|| share().is_some_and(|share| share.status()["summary"] == "Ready")).await;
        }
        Some(Self { household, anna, ben, upkeep: Upkeep::new(MOUNTS.into()) })
    }

    /// Anna has the shares of the household too.
    fn user_of(&self, share: &str) -> &ApiClient {
        if share == "ben" { &self.ben } else { &self.anna }
    }

    async fn change(&self, share: &str, verb: &str, body: Value) -> Answer {
        send(self.user_of(share), Method::POST, &format!("{share}/{verb}"), &body.to_string()).await
    }

    async fn upload(&self, share: &str, path: &str, content: &str, more: &str) -> Answer {
        upload(self.user_of(share), (share, path), content, more).await
    }

    /// Ben deletes a photo. Returns its place in his bin.
    async fn delete_bens_photo(&self) -> PathBuf {
        ok(self.upload("ben", "photo", &content_of("photo", 64 * KIB), "").await);
        ok(self.change("ben", "delete", json!({ "path": "photo" })).await);
        path_in("ben", BIN).join("photo")
    }

    fn run_upkeep_after(&mut self, seconds: u64) {
        assert_eq!(self.upkeep.run_once(SystemTime::now() + Duration::from_secs(seconds)), []);
    }

    /// The number of purged files that a share's bin reports.
    async fn count_purged(&self, share: &str) -> u64 {
        let page = send(self.user_of(share), Method::GET, &format!("{share}/entries?trash=true"), "").await;
        ok(page)["purged"]["files"].as_u64().unwrap_or(0)
    }
}

/// Waits while the session's limit of requests is reached.
async fn send(user: &ApiClient, method: Method, route: &str, body: &str) -> Answer {
    loop {
        let answer = user.send(method.clone(), &format!("/hearth/v1/files/{route}"), &[], body).await;
        if answer.code != 429 {
            return answer;
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

async fn upload(user: &ApiClient, (share, path): (&str, &str), content: &str, more: &str) -> Answer {
    // Another time for each content, or a file with the same name and size would count as uploaded.
    let modified =
        content.bytes().take(64).fold(0_u64, |sum, byte| (sum * 31 + u64::from(byte)) % 100_000_007);
    let path = utf8_percent_encode(path, NON_ALPHANUMERIC);
    let route =
        format!("{share}/upload?path={path}&bytes={}&modified={}{more}", content.len(), modified * 10);
    let answer = send(user, Method::PUT, &route, content).await;
    if !answer.code.is_success() {
        // As the dashboard does when the user gives up.
        send(user, Method::DELETE, &route, "").await;
    }
    answer
}

fn inode(share: &str, path: &str) -> u64 {
    path_in(share, path).metadata().unwrap().ino()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the real machine"]
async fn moves_and_undo_keep_every_file() {
    let Some(mut home) = Home::start().await else { return };
    move_on_one_disk_is_a_rename(&mut home).await;
    move_to_another_disk_leaves_no_duplicate(&home).await;
    move_between_nested_folders_keeps_the_file(&home).await;
    undo_restores_the_exact_tree(&mut home).await;
    copy_that_a_crash_has_interrupted_is_removed(&mut home);
    upload_never_lands_under_a_mount(&home).await;
    batch_stores_what_it_can_and_leaves_no_part(&home).await;
}

async fn move_on_one_disk_is_a_rename(home: &mut Home) {
    let photo = home.delete_bens_photo().await;
    add_odd_tree("anna", "trip", "trip");
    ok(home.upload("anna", "trip/film", &content_of("film", 1024 * KIB), "").await);
    let (before, film) = (scan(&path_in("anna", "trip")), inode("anna", "trip/film"));
    leave_free(MAIN_DISK, 12);
    for (from, to) in [("anna", "library"), ("library", "movies"), ("movies", "anna")] {
        ok(home.change(from, "move", json!({ "path": "trip", "toShare": to, "to": "trip" })).await);
        home.run_upkeep_after(0);
        assert!(inode(to, "trip/film") == film && photo.exists() && !path_in(from, BIN).exists(), "{to}");
        // An ordinary file gets the permissions of its new share, and a private directory keeps its own.
        let (top, moved) = (scan(&path_in(to, ""))[Path::new("")].permissions, scan(&path_in(to, "trip")));
        assert_eq!(moved[Path::new("film")].permissions, (top.0, top.1 & 0o666));
        assert_eq!(moved[Path::new("private")], before[Path::new("private")]);
    }
    leave_free(MAIN_DISK, 100);
}

async fn move_to_another_disk_leaves_no_duplicate(home: &Home) {
    add_odd_tree("library", "old", "old");
    let (before, original) = (scan(&path_in("library", "old")), path_in("library", "old"));
    shell(r#"mkfifo "$1/pipe""#, &[original.to_str().unwrap()]);
    let moved =
        ok(home.change("library", "move", json!({ "path": "old", "toShare": "usb", "to": "old" })).await);
    assert_eq!((scan(&path_in("usb", "old")), &moved["skipped"]), (before, &json!(1)));
    assert_eq!(shell(r#"ls -A "$1""#, &[original.to_str().unwrap()]), "pipe");
    assert!(!path_in("library", BIN).exists());
}

async fn move_between_nested_folders_keeps_the_file(home: &Home) {
    ok(home.upload("movies", "series/a.mkv", "film\n", "").await);
    let before = scan(&path_in("movies", ""));
    for (verb, path, to, code) in [
        ("move", "Movies/series/a.mkv", "series/a.mkv", 200),
        ("copy", "Movies/series/a.mkv", "series/a.mkv", 409),
        ("move", "Movies/series", "series/inner", 400),
        ("move", "Movies", "series/inner", 400),
        ("copy", "Movies", "inner", 400),
    ] {
        let request = json!({ "path": path, "toShare": "movies", "to": to, "ifExists": "Replace" });
        let answer = home.change("library", verb, request).await;
        assert!(
            answer.code == code && (code != 400 || answer.text.contains("into itself")),
            "{}",
            answer.text
        );
        assert_eq!(scan(&path_in("movies", "")), before, "{verb} {path}");
    }
}

async fn undo_restores_the_exact_tree(home: &mut Home) {
    add_odd_tree("anna", "album", "album");
    let before = scan(&path_in("anna", "album"));
    let deleted = ok(home.change("anna", "delete", json!({ "path": "album" })).await);
    // A later deletion from a new folder with the same name does not become a part of it.
    ok(home.upload("anna", "album/later", "later\n", "").await);
    ok(home.change("anna", "delete", json!({ "path": "album/later" })).await);
    ok(home.change("anna", "delete", json!({ "path": "album", "permanently": true })).await);
    home.run_upkeep_after(24 * 3600);
    assert_eq!(ok(home.change("anna", "restore", json!({ "path": deleted["path"] })).await)["path"], "album");
    assert_eq!(scan(&path_in("anna", "album")), before);
}

fn copy_that_a_crash_has_interrupted_is_removed(home: &mut Home) {
    let unfinished = path_in("usb", "#recycle/.unfinished");
    shell(
        r#"cd "$1"; mkdir copy-dead-process; touch copy-dead-process/part upload"#,
        &[unfinished.to_str().unwrap()],
    );
    home.run_upkeep_after(2 * 24 * 3600);
    assert_eq!(shell(r#"ls "$1""#, &[unfinished.to_str().unwrap()]), "upload");
}

async fn upload_never_lands_under_a_mount(home: &Home) {
    shell("mkdir /mnt/usb/files/card; mount -t tmpfs card /mnt/usb/files/card", &[]);
    assert!(!home.upload("usb", "card/photo", "photo\n", "").await.code.is_success());
    let batch = batch_of(&[("card/photo", "photo\n"), ("beside", "photo\n")]);
    assert_eq!(codes_of(send(&home.anna, Method::PUT, "usb/upload-batch", &batch).await), [400, 200]);
    assert_eq!(shell("umount /mnt/usb/files/card; ls -A /mnt/usb/files/card", &[]), "");
}

async fn batch_stores_what_it_can_and_leaves_no_part(home: &Home) {
    ok(home.upload("anna", "batch/single", "single\n", "").await);
    let top = path_in("anna", "batch");
    shell(r#"cd "$1"; mkdir /mnt/outside; ln -s /mnt/outside link"#, &[top.to_str().unwrap()]);
    let batch = batch_of(&[
        ("batch/deep/down/new", "new\n"),
        ("batch/twice", "first\n"),
        ("batch/twice", "second\n"),
        ("batch/single", "other\n"),
        ("batch/single/inside", "x\n"),
        ("batch/link", "x\n"),
        ("batch/link/escaped", "x\n"),
    ]);
    let codes = codes_of(send(&home.anna, Method::PUT, "anna/upload-batch", &batch).await);
    assert_eq!(codes, [200, 200, 409, 409, 409, 409, 409]);
    let tree = scan(&top);
    for (path, line) in [("deep/down/new", "new\n"), ("twice", "first\n"), ("single", "single\n")] {
        let content = Content::File(line.into(), line.len() as u64);
        assert_eq!(tree[Path::new(path)], Entry { content, ..tree[Path::new("single")].clone() });
    }
    assert_eq!(top.join("twice").metadata().unwrap().mtime(), 1);
    let unfinished = path_in("anna", "#recycle/.unfinished");
    assert_eq!(shell(r#"ls -A /mnt/outside; ls -A "$1""#, &[unfinished.to_str().unwrap()]), "");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the real machine"]
async fn nearly_full_disk_loses_no_file_silently() {
    let Some(mut home) = Home::start().await else { return };
    let (photo, film) = (home.delete_bens_photo().await, content_of("film", 1024 * KIB));
    for (share, path) in [("anna", "film"), ("anna", "other"), ("usb", "film")] {
        ok(home.upload(share, path, &film, "").await);
    }

    // Each of these would fit, but only by purging Ben's bin.
    leave_free(MAIN_DISK, 13);
    for answer in [
        home.upload("anna", "new", &film, "").await,
        home.change("anna", "copy", json!({ "path": "film", "to": "new" })).await,
        home.change("usb", "move", json!({ "path": "film", "toShare": "anna", "to": "new" })).await,
    ] {
        assert_eq!(answer.body["reason"], "DiskFull", "{}", answer.text);
    }
    home.run_upkeep_after(0);
    assert!(photo.exists() && path_in("usb", "film").exists() && !path_in("anna", "new").exists());

    // An app fills the disk, and the purge is reported.
    leave_free(MAIN_DISK, 8);
    home.run_upkeep_after(0);
    assert_eq!(
        (photo.exists(), home.count_purged("ben").await, home.count_purged("anna").await),
        (false, 1, 0)
    );
    let report = home.household.root.get("/hearth/v1/doctor").await.body;
    let check =
        report["checks"].as_array().unwrap().iter().find(|check| check["name"] == "recycle-bin").unwrap();
    assert_eq!([&check["status"], &check["subject"]], ["Warning", "ben/files"]);

    // Now the bin would keep nothing, so deleting and replacing need a confirmation.
    let before = scan(&path_in("anna", ""));
    for answer in [
        home.change("anna", "delete", json!({ "path": "film" })).await,
        home.change("anna", "move", json!({ "path": "other", "to": "film", "ifExists": "Replace" })).await,
        home.upload("anna", "film", "new\n", "&ifExists=Replace").await,
    ] {
        assert_eq!((answer.code.as_u16(), &answer.body["reason"]), (507, &json!("RecycleBinFull")));
    }
    assert_eq!(scan(&path_in("anna", "")), before);
    // With empty bins, the rest of the disk can be used.
    assert_eq!(
        ok(home.upload("anna", "film", "new\n", "&ifExists=Replace&permanently=true").await)["path"],
        "film"
    );
    assert_eq!(std::fs::read_to_string(path_in("anna", "film")).unwrap(), "new\n");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long, and needs the real machine"]
async fn long_btrfs_subvolumes_share_blocks_and_bins() {
    let format =
        "truncate -s 300M main.img; mkfs.btrfs -q main.img; mkdir first; mount -o loop main.img first
                  btrfs -q subvolume create first/library; umount first";
    let Some(home) = Home::start_on(format).await else { return };
    let photo = home.delete_bens_photo().await;
    ok(home.upload("library", "film", &content_of("film", 16 * 1024 * KIB), "").await);
    let before = scan(&path_in("library", "film"))[Path::new("")].content.clone();
    leave_free(MAIN_DISK, 13);
    let refused = home.upload("library", "second", &content_of("second", 12 * 1024 * KIB), "").await;
    assert_eq!(refused.body["reason"], "DiskFull", "the bin of another subvolume counts");
    ok(home.change("library", "move", json!({ "path": "film", "toShare": "anna", "to": "film" })).await);
    assert_eq!(scan(&path_in("anna", "film"))[Path::new("")].content, before);
    assert!(photo.exists() && !path_in("library", "film").exists());
}
