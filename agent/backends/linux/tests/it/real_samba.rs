//! Shares on a real Samba with Debian's default configuration, used through `smbclient`.
#![allow(clippy::disallowed_methods, reason = "uses the machine as a user would")]

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, Command, Stdio};
use std::sync::Mutex;

use hearth_backends::folders::{FolderRef, share_path};
use hearth_backends::{Folders, Shares};
use hearth_contracts::shares::{self, ShareFixture, config, expect_connected, write};
use hearth_linux::{LinuxFolders, Samba};

use crate::private_host;

mod extensions;
mod owners;
mod password_guard;
mod recycle_bin;

struct Fixture {
    folders: LinuxFolders,
    folder: FolderRef,
    clients: Mutex<Vec<Child>>,
}

impl Fixture {
    async fn new() -> Self {
        shell(
            "for user in anna ben carl; do useradd -m $user; printf 'pw\\npw\\n' | smbpasswd -sa $user; done",
        );
        let folders = LinuxFolders::new("/run/data".into(), "/run/mounts".into());
        let folder = FolderRef { namespace: "household".into(), name: "media".into(), path: None };
        folders.create(&folder, &[]).await.unwrap();
        folders.mount(&folder, "").await.unwrap();
        Self { folders, folder, clients: Mutex::default() }
    }

    /// With the folders on a small disk of their own, which has extended attributes on every kernel.
    async fn on_ext4() -> Self {
        shell(
            "truncate -s 32M /run/disk; mkfs.ext4 -qm 0 -I 256 /run/disk; mkdir /run/data; mount -o loop /run/disk /run/data",
        );
        Self::new().await
    }

    /// The mount that containers get.
    fn app_path(&self) -> String {
        self.folders.mount_path(&self.folder, "")
    }

    /// Runs a script in the folder, as an app with this user ID.
    fn app(&self, user: u32, script: &str) -> String {
        let path = self.app_path();
        shell(&format!("cd {path}; setpriv --reuid {user} --regid {user} --clear-groups sh -ec '{script}'"))
    }
}

fn shell(script: &str) -> String {
    let output =
        Command::new("sh").args(["-ec", &format!("exec 2>&1; umask 022; {script}")]).output().unwrap();
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(output.status.success(), "{script}: {text}");
    text
}

fn smbclient(user: &str, commands: &str) -> String {
    shell(&format!("smbclient //127.0.0.1/media -U {user}%pw -c '{commands}' || true"))
}

/// Runs commands that must succeed, as Anna.
#[track_caller]
fn anna(commands: &str) -> String {
    let output = smbclient("anna", commands);
    assert!(!output.contains("NT_STATUS"), "{commands}: {output}");
    output
}

impl ShareFixture for Fixture {
    fn shares(&self) -> &dyn Shares {
        &Samba
    }

    fn path(&self) -> String {
        share_path(&self.app_path())
    }

    fn connect(&self, share: &str, user: &str) -> Option<bool> {
        let commands = "put /etc/hostname probe; pwd; notify /";
        let mut command = Command::new("stdbuf");
        command.args([
            "-oL",
            "smbclient",
            &format!("//127.0.0.1/{share}"),
            "-U",
            &format!("{user}%pw"),
            "-c",
            commands,
        ]);
        let mut client = command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
        let mut can_write = true;
        let is_connected =
            BufReader::new(client.stdout.as_mut().unwrap()).lines().map(Result::unwrap).any(|line| {
                can_write &= !line.contains("NT_STATUS");
                line.starts_with("Current directory")
            });
        self.clients.lock().unwrap().push(client);
        is_connected.then_some(can_write)
    }

    fn edit_by_hand(&self, share: &str) {
        let set = format!("net conf setparm {share}");
        shell(&format!("{set} 'valid users' Ben; {set} 'write list' ben; {set} public yes"));
    }

    fn add_foreign_share(&self, name: &str) {
        shell(&format!("printf '[{}]\\npath = /srv\\n' >>/etc/samba/smb.conf", name.to_uppercase()));
    }

    fn add_guest_share(&self, name: &str) {
        shell(&format!("printf '[{name}]\\npath = /srv\\nguest ok = yes\\n' >>/etc/samba/smb.conf"));
    }

    fn set_running(&self, is_running: bool) {
        shell(if is_running { "host-service start smbd" } else { "host-service stop smbd" });
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn shares_keep_their_contract() {
    if private_host::enter(&["--smbd"]) {
        shares::run_tests(&Fixture::new().await).await;
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn users_reach_files_of_apps_and_nothing_else() {
    if !private_host::enter(&["--smbd"]) {
        return;
    }
    let fixture = Fixture::new().await;
    let path = fixture.path();
    let app = |script: &str| fixture.app(911, script);
    write(&fixture, "media", config(&fixture, &["ben"], &["anna"])).await;
    app(
        "mkdir -m 700 closed; echo app >closed/old; chmod 600 closed/old; ln -s /etc etc; ln -s /etc/passwd link",
    );

    let puts = ["closed/old", "closed/new", "own/new"].map(|file| format!("put /etc/hostname {file}"));
    let output = smbclient("anna", &format!("mkdir own; {}", puts.join(";")));
    assert!(!output.contains("NT_STATUS"), "{output}");
    app("for file in closed/old closed/new own/new; do grep home $file; echo app >>$file; done; rm -r own");

    let escapes =
        smbclient("anna", "get link -; get etc/passwd -; put /etc/hostname etc/new; put /etc/hostname link");
    assert_eq!(escapes.matches("NT_STATUS").count(), 4, "{escapes}");
    let changes = smbclient("ben", "rm closed/old; rename closed other; mkdir new");
    assert_eq!(changes.matches("NT_STATUS").count(), 3, "{changes}");
    assert!(smbclient("stranger", "ls").contains("LOGON_FAILURE"));
    shell(&format!("! runuser -u anna ls {path} && ! runuser -u anna ls /run/data/folders/household/media"));
    let is_listed = |account| shell(&format!("smbclient -gL 127.0.0.1 -U {account}")).contains("|media|");
    assert_eq!(["ben%pw", "carl%pw"].map(is_listed), [true, false]);
    shell("! rpcclient -U % 127.0.0.1 -c 'enumdomusers; netshareenumall' | grep -e anna -e media");

    fixture.folders.unmount(&fixture.folder, "").await.unwrap();
    assert_eq!(fixture.connect("media", "anna"), None);
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_guest_share_added_by_hand_admits_strangers() {
    if !private_host::enter(&["--smbd"]) {
        return;
    }
    let fixture = Fixture::new().await;
    let share = config(&fixture, &[], &["anna"]);
    write(&fixture, "media", share.clone()).await;
    assert_eq!(fixture.connect("media", "anna"), Some(true));
    fixture.add_guest_share("visitors");
    assert_eq!(fixture.connect("visitors", "stranger"), None);
    assert!(Samba.read().await.unwrap().has_outdated_guest_rules);

    write(&fixture, "media", share.clone()).await;
    assert_eq!(["visitors", "media"].map(|share| fixture.connect(share, "stranger")), [Some(false), None]);
    expect_connected(&fixture, "media", &["anna"]).await;

    shell("sed -i '/^.visitors/,$d' /etc/samba/smb.conf");
    assert!(Samba.read().await.unwrap().has_outdated_guest_rules);
    write(&fixture, "media", share).await;
    assert!(smbclient("stranger", "ls").contains("LOGON_FAILURE"));

    Samba.remove("media", "uid").await.unwrap();
    fixture.add_guest_share("visitors");
    assert_eq!(fixture.connect("visitors", "stranger"), Some(false), "no share of Hearth is left");
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_setting_of_an_admin_keeps_its_text() {
    if !private_host::enter(&["--smbd"]) {
        return;
    }
    let fixture = Fixture::new().await;
    write(&fixture, "media", config(&fixture, &[], &["ben"])).await;
    // In a file, `follow symlinks` comes after the comment.
    let settings =
        [("comment", r"Films of D:\"), ("veto files", "/two  spaces/"), ("volume", r#"-a ; #b "c" %U"#)];
    for (name, value) in settings {
        shell(&format!("net conf setparm -- media '{name}' '{value}'"));
    }
    write(&fixture, "media", config(&fixture, &["ben"], &[])).await;
    for (name, value) in settings.into_iter().chain([("follow symlinks", "no")]) {
        assert_eq!(shell(&format!("net conf getparm media '{name}'")).trim_end(), value);
    }
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_repairs_configuration_and_keeps_that_of_others() {
    if !private_host::enter(&["--smbd"]) {
        return;
    }
    let fixture = Fixture::new().await;
    shell("net conf addshare public /srv writeable=n guest_ok=y");
    write(&fixture, "media", config(&fixture, &[], &["ben"])).await;
    assert_eq!(fixture.connect("media", "ben"), Some(true));
    shell("net conf setparm media comment Films");

    let crash_before_disconnect =
        "net conf setparm media 'write list' ''; net conf setparm media hearth:unfinished yes";
    for damage in
        [crash_before_disconnect, "cp /usr/share/samba/smb.conf /etc/samba", "rm /etc/samba/hearth.conf"]
    {
        shell(damage);
        assert!(!Samba.read().await.unwrap().shares["media"].is_in_effect, "{damage}");
        write(&fixture, "media", config(&fixture, &["ben"], &[])).await;
        expect_connected(&fixture, "media", &[]).await;
    }
    assert_eq!(shell("net conf getparm media comment"), "Films\n");
    assert_eq!(["public", "media"].map(|share| fixture.connect(share, "stranger")), [Some(false), None]);

    shell("net conf delparm media 'valid users'");
    assert_eq!(Samba.read().await.unwrap().shares["media"].changed_settings[0].name, "valid users");
    shell("echo '[broken' >>/etc/samba/smb.conf");
    assert!(Samba.read().await.is_err());
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn open_session_keeps_working_and_gets_new_rights() {
    if !private_host::enter(&["--smbd"]) {
        return;
    }
    let fixture = Fixture::new().await;
    for name in ["media", "papers"] {
        write(&fixture, name, config(&fixture, &[], &["anna"])).await;
    }
    // Like an adopted directory.
    shell(&format!("cd {}; setfacl -k .; chown 1234 .; chmod 750 .", fixture.path()));
    let commands =
        "tdis; tcon media; put /dev/stdin upload; mkdir new; put /etc/hostname new/file; tcon papers";
    let mut command = Command::new("smbclient");
    command.args(["//127.0.0.1/papers", "-U", "anna%pw", "-c", commands]);
    let mut client = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    expect_connected(&fixture, "media", &["anna"]).await;

    write(&fixture, "papers", config(&fixture, &[], &[])).await;
    write(&fixture, "media", config(&fixture, &["ben"], &["anna"])).await;
    writeln!(client.stdin.take().unwrap()).unwrap();
    let output = String::from_utf8(client.wait_with_output().unwrap().stdout).unwrap();
    assert!(output.contains("tcon failed: NT_STATUS_ACCESS_DENIED"), "{output}");
    let owners = shell(&format!("cd {}; stat -c %u:%a . new new/file", fixture.path()));
    assert_eq!(owners, "1234:750\n1234:750\n1234:640\n");
}
