//! Updates from a directory of releases, with the real curl and tar, into a temporary root.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use base64::Engine;
use hearth_backends::Releases;
use hearth_contracts::releases::{ReleasesFixture, run_tests};
use hearth_kinds::machine::updates::{Attempt, AttemptPhase};
use hearth_linux::system::releases::{LinuxReleases, Versions, load_digest};
use hearth_meta::Timestamp;
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::{Value, json};
use tempfile::TempDir;

const TRUSTED: u8 = 1;

struct Fixture {
    root: TempDir,
    releases: LinuxReleases,
    second: AtomicI64,
}

fn key(seed: u8) -> Ed25519KeyPair {
    Ed25519KeyPair::from_seed_unchecked(&[seed; 32]).unwrap()
}

fn start_agent(root: &TempDir) -> LinuxReleases {
    let file = root.path().join("version");
    let versions =
        move || Ok(Versions { running: fs::read_to_string(&file).unwrap(), ..Versions::default() });
    LinuxReleases::new(root.path().into(), root.path().join("state"), Some(Arc::new(versions)))
}

impl Fixture {
    fn new() -> Self {
        let root = TempDir::new().unwrap();
        let fixture = Self { releases: start_agent(&root), root, second: AtomicI64::new(1000) };
        let key = base64::engine::general_purpose::STANDARD.encode(key(TRUSTED).public_key());
        let url = format!("file://{}", fixture.path("site").display());
        let source = json!({ "url": url, "publicKeys": [format!("MCowBQYDK2VwAyEA{key}")] });
        fixture.write("usr/lib/hearth/release-source.json", source.to_string());
        fixture.write("version", "1.0.0");
        fixture
    }

    fn path(&self, name: &str) -> PathBuf {
        self.root.path().join(name)
    }

    fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        fs::create_dir_all(self.path(name).parent().unwrap()).unwrap();
        fs::write(self.path(name), content).unwrap();
        fs::set_permissions(self.path(name), fs::Permissions::from_mode(0o755)).unwrap();
    }

    /// An entry of the manifest, whose tarball runs the script before it changes the version.
    fn release(&self, version: &str, script: &str) -> Value {
        let root = self.root.path().display();
        self.write(
            "install",
            format!("#!/bin/sh\ncd {root}\n{script}\nprintf {version} >new; mv new version"),
        );
        let mut archive = tar::Builder::new(Vec::new());
        archive.append_path_with_name(self.path("install"), "hearth/install").unwrap();
        let (path, bytes) = (format!("{version}/hearth.tar"), archive.into_inner().unwrap());
        self.write(&format!("site/{path}"), &bytes);
        let sha256 = load_digest(&self.path("site").join(&path)).unwrap();
        let files = [("tar", "amd64"), ("tar", "arm64"), ("system", "amd64"), ("system", "arm64")].map(
            |(kind, it)| json!({ "type": kind, "architecture": it, "path": path, "bytes": bytes.len(), "sha256": sha256 }),
        );
        json!({ "version": version, "notes": format!("News of {version}"), "files": files })
    }

    fn sign(&self, releases: &[Value], seed: u8) {
        let time = Timestamp::from_second(self.second.fetch_add(1, Ordering::Relaxed)).unwrap();
        let manifest =
            json!({ "format": 1, "publishedAt": time.to_string(), "releases": releases }).to_string();
        self.write("site/releases.json.sig", key(seed).sign(manifest.as_bytes()));
        self.write("site/releases.json", manifest);
    }

    async fn downloaded(&self) -> Attempt {
        self.checked().await;
        self.releases.download("2.0.0", false).await.unwrap();
        self.settled().await.attempt.unwrap()
    }

    async fn installed(&self) -> Attempt {
        self.releases.install("2.0.0").await.unwrap();
        self.settled().await.attempt.unwrap()
    }
}

#[async_trait::async_trait]
impl ReleasesFixture for Fixture {
    fn releases(&self) -> &dyn Releases {
        &self.releases
    }

    fn publish(&self, version: &str) {
        self.sign(&[self.release("0.0.1", ""), self.release(version, "")], TRUSTED);
    }

    fn disconnect(&self) {
        fs::remove_dir_all(self.path("site")).unwrap();
    }

    async fn pause(&self) {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

#[tokio::test]
async fn releases_keep_their_contract() {
    run_tests(&Fixture::new()).await;
}

#[cfg(target_arch = "x86_64")]
#[tokio::test]
async fn record_and_manifest_of_an_earlier_release_open() {
    for release in crate::record::since("80deae0f") {
        assert_record_and_manifest_open(&release).await;
    }
}

#[cfg(target_arch = "x86_64")]
async fn assert_record_and_manifest_open(release: &str) {
    let (fixture, record) = (Fixture::new(), crate::record::unpack(release));
    let read = |path: &str| fs::read_to_string(record.path().join(path)).unwrap();
    let site = format!("{}/", record.path().join("site").display());
    let move_site = |path| read(path).replace("/var/lib/hearth/site/", &site);
    fixture.write("usr/lib/hearth/release-source.json", move_site("site/release-source.json"));
    fixture.write("state/record.json", move_site("data/agent/updates/record.json"));
    for report in [fixture.settled().await, fixture.checked().await] {
        assert_eq!((report.available.unwrap().version, report.check_failure), ("99.0.0".into(), None));
    }
}

#[tokio::test]
async fn offers_highest_stable_version_with_skipped_notes() {
    let fixture = Fixture::new();
    let mut all =
        ["1.0.0", "1.11.0", "1.12.0", "1.9.0", "1.10.0", "2.0.0-rc.1"].map(|it| fixture.release(it, ""));
    (all[0]["withdrawn"], all[1]["withdrawn"], all[2]["files"]) = (json!(true), json!(true), json!([]));
    fixture.sign(&all, TRUSTED);
    let report = fixture.checked().await;
    assert!(report.is_withdrawn);
    assert_eq!(report.available.unwrap().notes, "## 1.10.0\n\nNews of 1.10.0\n\n## 1.9.0\n\nNews of 1.9.0");
}

#[tokio::test]
async fn foreign_older_or_huge_manifest_changes_nothing() {
    let fixture = Fixture::new();
    fixture.publish("2.0.0");
    fixture.checked().await;
    let assert_refused = async |cause: &str| {
        let report = fixture.checked().await;
        assert!(report.check_failure.as_ref().unwrap().message.contains(cause), "{report:?}");
        assert_eq!(report.available.unwrap().version, "2.0.0");
    };
    fixture.sign(&[fixture.release("3.0.0", "")], TRUSTED + 1);
    assert_refused("not signed by a key").await;
    fixture.second.store(999, Ordering::Relaxed);
    fixture.publish("1.5.0");
    assert_refused("older than").await;
    fixture.write("site/releases.json", vec![b' '; 2 << 20]);
    assert_refused("more than the 1048576 bytes").await;
    fixture.write("etc/hearth/release-source.json", "url = 1");
    let report = fixture.checked().await;
    assert!(
        report.available.is_none()
            && report.check_failure.unwrap().message.contains("correct or delete /etc")
    );
}

#[tokio::test]
async fn changed_file_is_not_installed() {
    let fixture = Fixture::new();
    fixture.publish("2.0.0");
    assert_eq!(fixture.downloaded().await.phase, AttemptPhase::Downloaded);
    fixture.write("state/release/files/hearth.tar", "rotten");
    assert!(fixture.installed().await.message.unwrap().contains("not the file that was signed"));
    fixture.write("site/2.0.0/hearth.tar", "replaced");
    assert!(fixture.downloaded().await.message.unwrap().contains("not the file that was signed"));
    assert!(!fixture.path("state/release/files").exists());
    assert_eq!(fixture.settled().await.count_failures("2.0.0"), 2);
}

#[tokio::test]
async fn next_agent_learns_how_the_installer_has_ended() {
    for (end, cause) in [("echo no space; exit 1", "no space; see"), ("kill -9 $PPID; exit", "interrupted")] {
        let mut fixture = Fixture::new();
        let script = format!("touch begun; while [ -e begun ]; do sleep 0.02; done; {end}");
        fixture.sign(&[fixture.release("2.0.0", &script)], TRUSTED);
        fixture.downloaded().await;
        fixture.releases.install("2.0.0").await.unwrap();
        while !fixture.path("begun").exists() {
            fixture.pause().await;
        }
        fixture.releases = start_agent(&fixture.root);
        assert!(fixture.releases.inspect().await.unwrap().is_changing());
        fs::remove_file(fixture.path("begun")).unwrap();
        let attempt = fixture.settled().await.attempt.unwrap();
        assert!(attempt.phase == AttemptPhase::Failed && attempt.message.unwrap().contains(cause), "{end}");
    }
}

#[tokio::test]
async fn appliance_reports_what_its_slots_show() {
    let mut fixture = Fixture::new();
    let root = fixture.root.path().display();
    let slots = format!(
        "#!/bin/sh\ncd {root}\n[ $1 = status ] && exec cat status\nls $2/hearth.tar && mv armed status"
    );
    fixture.write("usr/lib/hearth/slots", slots);
    fixture.write("status", r#"{"running":"1.0.0","onTrial":false}"#);
    fixture.write("armed", r#"{"running":"1.0.0","onTrial":false,"armed":"2.0.0"}"#);
    fixture.releases = start_agent(&fixture.root);
    fixture.publish("2.0.0");
    fixture.downloaded().await;
    assert_eq!(fixture.installed().await.phase, AttemptPhase::RestartPending);
    fixture.write(
        "status",
        r#"{"running":"1.0.0","onTrial":false,"failed":{"version":"2.0.0","reason":"panic"}}"#,
    );
    let report = fixture.settled().await;
    assert_eq!(report.untried_release(), None);
    assert_eq!(report.attempt.unwrap().message.unwrap(), "panic");
}

#[tokio::test]
async fn installation_ends_if_its_version_cannot_start() {
    let fixture = Fixture::new();
    fixture.write("proc/self/exe", "old");
    fixture.write("usr/bin/hearth", "old");
    fixture.sign(&[fixture.release("2.0.0", "echo 2.0.0 >usr/lib/hearth/version; exit")], TRUSTED);
    fixture.downloaded().await;
    assert!(fixture.installed().await.message.unwrap().contains("the same executable"));

    fixture.write("usr/bin/hearth", "new");
    assert!(fixture.releases.inspect().await.unwrap().is_changing(), "the agent still finishes its work");

    // A user installs a lower version, and then a higher one.
    fixture.write("usr/lib/hearth/version", "1.5.0");
    let attempt = fixture.releases.inspect().await.unwrap().attempt.unwrap();
    assert_eq!(attempt.message.unwrap(), "Hearth 1.5.0 is installed instead");
    fixture.write("usr/lib/hearth/version", "3.0.0");
    fixture.write("version", "3.0.0");
    assert_eq!(fixture.releases.inspect().await.unwrap().attempt, None);
}
