//! Each kind of target, and the causes that Hearth names when one fails. All servers listen on the loopback address.

use std::net::{TcpListener, TcpStream};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::repositories::Target;
use hearth_backends::transfers::Work;
use hearth_kinds::backup_target::Retention;
use serde_json::json;

use super::{Fixture, PHOTOS, restore_photos, survey, target, upload_photos};

pub(super) struct Server(Child);

impl Server {
    /// Runs a script with a free port in `$PORT`, and returns that too.
    pub(super) fn start(fixture: &Fixture, script: &str) -> (Self, u16) {
        let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
        let mut shell = Command::new("bash");
        shell
            .args(["-ec", script])
            .env("PORT", port.to_string())
            .current_dir(&fixture.directory)
            .stdout(Stdio::null());
        let mut server = Self(shell.spawn().unwrap());
        while TcpStream::connect(("127.0.0.1", port)).is_err() {
            assert!(server.0.try_wait().unwrap().is_none(), "the server has ended");
            std::thread::sleep(Duration::from_millis(50));
        }
        (server, port)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.0.kill().and_then(|()| self.0.wait()).unwrap();
    }
}

/// A loop device with a new file system.
struct Disk {
    device: String,
    uuid: String,
}

impl Disk {
    fn attach(fixture: &Fixture, name: &str) -> Self {
        let device = fixture.shell(&format!("[ -e {name} ] || (truncate -s 40M {name}; mkfs.ext4 -q -L {name} {name}); losetup --find --show {name}"));
        Self { uuid: fixture.shell(&format!("blkid -p -o value -s UUID {device}")), device }
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        assert!(Command::new("losetup").args(["--detach", &self.device]).status().unwrap().success());
    }
}

fn signed_in(target: Target, username: &str, password: &str) -> Target {
    Target { username: Some(username.into()), password: Some(password.into()), ..target }
}

async fn round_trip(fixture: &Fixture, target: &Target) {
    fixture.fill_photos("head -c 100000 /dev/urandom > beach.jpg; cp -a . ../../../expected").await;
    let from = fixture.save_photos(&fixture.open(target.clone()).await).await;
    fixture.shell(&format!("rm {PHOTOS}/beach.jpg"));
    fixture.complete(restore_photos(&from, &[])).await;
    fixture.shell(&format!("diff <(describe {PHOTOS}) <(describe expected)"));
}

/// It would take a quarter of an hour if restic were left to retry, so that the test would time out.
async fn assert_refused(fixture: &Fixture, target: &Target, cause: &str) {
    let result = fixture.backends.repositories.connect(target, None).await;
    assert!(matches!(&result, Err(BackendError::Failed(message)) if message.contains(cause)), "{result:?}");
}

async fn assert_failure(fixture: &Fixture, work: Work, cause: &str) {
    let failure = fixture.fail(work).await;
    assert!(failure.contains(cause), "{failure}");
}

fn prune(target: &Target) -> Work {
    super::prune(target, Retention { daily: 1, weekly: 0, monthly: 0 })
}

/// Saves one more snapshot of the photos with restic alone, as the manual does.
fn backdate(fixture: &Fixture, repository: &str, days: u32) {
    fixture.shell(&format!(
        "export RESTIC_PASSWORD_FILE=$PWD/state/target/key RESTIC_REPOSITORY={repository} RESTIC_CACHE_DIR=$PWD/cache
         restic backup -q --host hearth-home --tag backup=old,item=folder/photos --time \"$(date -d '{days} days ago' '+%F %T')\" expected"
    ));
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn disk_is_mounted_by_uuid_and_missed_when_unplugged() {
    let fixture = Fixture::new();
    let disk = Disk::attach(&fixture, "usb");
    let listed = fixture.backends.repositories.list_disks().await.unwrap();
    assert!(listed.iter().any(|it| it.uuid == disk.uuid && it.label.as_deref() == Some("usb")), "{listed:?}");
    let target = target(&json!({ "disk": { "uuid": disk.uuid } }));
    round_trip(&fixture, &target).await;
    assert_eq!(fixture.shell(&format!("grep -c '^{} ' /proc/self/mounts || true", disk.device)), "0");
    drop(disk);
    assert_failure(&fixture, upload_photos(&target), "is not connected").await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_full_disk_is_named_and_still_restores() {
    let fixture = Fixture::new();
    let disk = Disk::attach(&fixture, "usb");
    let target = fixture.open(target(&json!({ "disk": { "uuid": disk.uuid } }))).await;
    fixture.fill_photos("echo first > beach.jpg").await;
    let from = fixture.save_photos(&target).await;
    fixture.shell(&format!("rm {PHOTOS}/beach.jpg; head -c 60000000 /dev/urandom > {PHOTOS}/film"));
    assert_failure(&fixture, upload_photos(&target), "target: The backup target is full").await;
    fixture.complete(restore_photos(&from, &["beach.jpg"])).await;
    assert_eq!(fixture.shell(&format!("cat {PHOTOS}/beach.jpg")), "first");
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_bare_mount_point_stays_empty() {
    let fixture = Fixture::new();
    fixture.shell("mkdir nas; mount -t tmpfs nas nas");
    let target = target(&json!({ "folder": fixture.path("nas") }));
    round_trip(&fixture, &target).await;
    fixture.shell("umount nas");
    assert_refused(&fixture, &target, "No backups were found").await;
    for work in [survey(&target), upload_photos(&target)] {
        assert_failure(&fixture, work, "target: No backups were found").await;
    }
    assert_eq!(fixture.shell("ls -A nas"), "");
    fixture.shell("RESTIC_PASSWORD_FILE=state/target/key restic -q -r nas init");
    assert_failure(&fixture, survey(&target), "This location contains repository").await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_prune_removes_the_lock_of_a_crash() {
    let fixture = Fixture::new();
    let target = target(&json!({ "folder": fixture.path("repository") }));
    round_trip(&fixture, &target).await;
    for days in [40, 21, 20] {
        backdate(&fixture, "repository", days);
    }
    // An exclusive lock, as a prune that was killed leaves it.
    fixture.shell(
        r#"RESTIC_PASSWORD_FILE=state/target/key restic -r repository --no-cache check --read-data --limit-download 1 >/dev/null & pid=$!
           until [ -n "$(ls repository/locks | grep -v tmp)" ]; do sleep 0.02; done; kill -9 $pid; wait $pid || true"#,
    );
    fixture.complete(survey(&target)).await;
    fixture.complete(prune(&target)).await;
    assert_eq!(fixture.backends.repositories.list(&target).await.unwrap().len(), 1);
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_append_only_rest_server_keeps_everything() {
    let fixture = Fixture::new();
    let script = "echo 'anna:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=' > passwords; mkdir rest
                  exec restic-rest-server --listen 127.0.0.1:$PORT --append-only --path rest --htpasswd-file passwords --max-size 20000000";
    let (server, port) = Server::start(&fixture, script);
    let target = signed_in(
        target(&json!({ "rest": { "url": format!("http://127.0.0.1:{port}/family") } })),
        "anna",
        "secret",
    );
    assert_refused(&fixture, &signed_in(target.clone(), "anna", "wrong"), "rejected the credentials").await;
    round_trip(&fixture, &target).await;
    fixture.complete(survey(&target)).await;
    for days in [40, 20] {
        backdate(&fixture, "rest/family", days);
    }
    fixture.complete(survey(&target)).await;
    assert_failure(&fixture, prune(&target), "appendOnly").await;
    fixture.shell(&format!("head -c 60000000 /dev/urandom > {PHOTOS}/film"));
    assert_failure(&fixture, upload_photos(&target), "target: The backup target is full").await;
    drop(server);
    assert_failure(&fixture, upload_photos(&target), "target: The backup target is unreachable").await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_s3_server_needs_the_right_key() {
    let fixture = Fixture::new();
    let script = "mkdir s3; exec rclone serve s3 -q --config /dev/null --addr 127.0.0.1:$PORT --auth-key KEY,SECRET s3";
    let (_server, port) = Server::start(&fixture, script);
    let target = target(&json!({ "s3": { "url": format!("http://127.0.0.1:{port}/family/hearth") } }));
    assert_refused(&fixture, &target, "requires an access key ID").await;
    for (id, secret) in [("KEY", "wrong"), ("wrong", "SECRET")] {
        assert_refused(&fixture, &signed_in(target.clone(), id, secret), "rejected the credentials").await;
    }
    round_trip(&fixture, &signed_in(target, "KEY", "SECRET")).await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_sftp_server_takes_a_key_or_a_password() {
    let fixture = Fixture::new();
    let script = format!(
        r#"ssh-keygen -q -t ed25519 -N '' -f host; chmod 755 .; mkdir -m 777 sftp
           printf '%s\n' "ListenAddress 127.0.0.1:$PORT" "HostKey $PWD/host" "AuthorizedKeysFile $PWD/authorized" 'PidFile none' \
               'StrictModes no' 'UsePAM no' 'Subsystem sftp internal-sftp' > sshd_config
           exec {}/../../../testbed/machine/private-host sh -c "useradd nas; echo 'nas:it is \$HOME' | chpasswd; exec /usr/sbin/sshd -D -f $PWD/sshd_config""#,
        env!("CARGO_MANIFEST_DIR")
    );
    let (_server, port) = Server::start(&fixture, &script);
    let at = |path: &str| {
        target(
            &json!({ "sftp": { "host": "127.0.0.1", "port": port, "user": "nas", "path": fixture.path(path) } }),
        )
    };
    let target = at("sftp/with key");
    assert_refused(&fixture, &target, "rejected the credentials").await;
    let state = fixture.backends.repositories.inspect(&target.uid).await.unwrap();
    std::fs::write(fixture.path("authorized"), state.ssh_public_key.unwrap()).unwrap();
    round_trip(&fixture, &target).await;

    let second = Target { uid: "second".into(), ..at("sftp/password") };
    assert_refused(&fixture, &signed_in(second.clone(), "", "wrong"), "rejected the credentials").await;
    fixture.open(signed_in(second, "", "it is $HOME")).await;
    fixture.shell("sed -i \"s|ssh-ed25519 .*|$(cut -d' ' -f1,2 authorized)|\" state/target/known_hosts");
    assert_failure(&fixture, survey(&target), "host key has changed").await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_silent_server_is_given_up() {
    let fixture = Fixture::new();
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/family", listener.local_addr().unwrap());
    assert_refused(&fixture, &target(&json!({ "rest": { "url": url } })), "has not responded").await;
}
