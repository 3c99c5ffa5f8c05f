//! Backups are read as they were written, and changed files are rejected.

use std::path::Path;
use std::sync::Arc;

use hearth_engine::store::{CopyInfo, copy_offline};
use hearth_engine::{ManualClock, OpenOptions, Store};
use tempfile::TempDir;

use super::{BackupArchive, file_name, is_known, list_backups, unpack};

async fn backup() -> (TempDir, Vec<u8>) {
    let folder = TempDir::new().unwrap();
    let data_dir = folder.path().join("data");
    let clock = Arc::new(ManualClock::new("2026-11-29T12:00:00Z".parse().unwrap()));
    let options = OpenOptions { data_dir: data_dir.clone(), kinds: Vec::new(), clock };
    Store::open(options).await.unwrap().close().await;
    std::fs::create_dir(data_dir.join("pki")).unwrap();
    std::fs::write(data_dir.join("pki/ca.key"), "the authority's key").unwrap();
    std::fs::write(data_dir.join("pki/ca.new"), "half").unwrap();
    std::fs::write(data_dir.join("admin.kubeconfig"), "token: t").unwrap();
    let copy = folder.path().join("copy.db");
    let info = copy_offline(&data_dir, &copy).await.unwrap();
    let archive =
        BackupArchive::new(&copy, &data_dir, &info, "2026-11-29T12:00:00Z".parse().unwrap()).unwrap();
    let mut bytes = Vec::new();
    archive.write(&mut bytes).unwrap();
    (folder, bytes)
}

fn read(folder: &TempDir, bytes: &[u8]) -> Result<TempDir, String> {
    let (file, into) = (folder.path().join("b.tar"), TempDir::new().unwrap());
    std::fs::write(&file, bytes).unwrap();
    unpack(&file, into.path()).map_err(|error| format!("{error:#}"))?;
    Ok(into)
}

#[tokio::test]
async fn unpacks_every_part_unchanged() {
    let (folder, bytes) = backup().await;
    let into = read(&folder, &bytes).unwrap();
    let text = |name: &str| std::fs::read_to_string(into.path().join(name)).unwrap();
    assert_eq!(
        (text("pki/ca.key").as_str(), text("admin.kubeconfig").as_str()),
        ("the authority's key", "token: t")
    );
    assert!(!into.path().join("pki/ca.new").exists());
    let key = |folder: &Path| std::fs::read(folder.join("store.key")).unwrap();
    assert_eq!(key(into.path()), key(&folder.path().join("data")));
    let found = list_backups(folder.path()).unwrap();
    assert_eq!(
        (found.len(), found[0].kind, found[0].at.to_string().as_str()),
        (1, "backup", "2026-11-29T12:00:00Z")
    );
}

#[tokio::test]
async fn lists_backups_of_one_store_by_version_not_date() {
    let (folder, _) = backup().await;
    let (copy, data_dir) = (folder.path().join("copy.db"), folder.path().join("data"));
    let backups = [("former", 900, 2025), ("own", 1, 2099), ("own", 2, 2001), ("own", 3, 2026)];
    for (lineage, resource_version, year) in backups {
        let info = CopyInfo { lineage: lineage.into(), resource_version, schema: 1 };
        let at = format!("{year}-01-01T00:00:00Z").parse().unwrap();
        let mut file = std::fs::File::create(folder.path().join(file_name(at))).unwrap();
        BackupArchive::new(&copy, &data_dir, &info, at).unwrap().write(&mut file).unwrap();
    }
    let found = list_backups(folder.path()).unwrap();
    assert_eq!(Vec::from_iter(found.iter().map(|backup| backup.resource_version)), [900, 1, 2, 3]);
}

#[tokio::test]
async fn rejects_truncated_or_changed_backup() {
    let (folder, bytes) = backup().await;
    let mut rejected = 0;
    for place in (0..bytes.len()).step_by(97) {
        let mut changed = bytes.clone();
        changed[place] ^= 0x10;
        // Padding and timestamps are not covered by checksums.
        rejected += usize::from(read(&folder, &changed).is_err());
        let cut = read(&folder, &bytes[..place]).err();
        let is_end = place + 1024 >= bytes.len();
        assert!(cut.is_some() || is_end, "cut at {place} of {}", bytes.len());
    }
    let tried = bytes.len() / 97;
    assert!(rejected * 10 > tried * 8, "{rejected} of {tried}");
    let at = bytes.windows(19).position(|window| window == b"the authority's key").unwrap();
    let mut changed = bytes.clone();
    changed[at] = b'T';
    let error = read(&folder, &changed).unwrap_err();
    assert_eq!(error, "it was changed: pki/ca.key has another checksum");
    assert_eq!(
        read(&folder, b"no tar").unwrap_err(),
        "it is not a backup of Hearth: failed to read entire block"
    );
}

#[test]
fn allows_only_known_paths() {
    for name in ["store.db", "store.key", "admin.kubeconfig", "pki/ca.key", "pki/admin.token.sha256"] {
        assert!(is_known(name), "{name}");
    }
    for name in
        ["", "/etc/passwd", "../store.db", "pki/../store.db", "pki/", "pki/.x", "pki/a/b", "instances/x"]
    {
        assert!(!is_known(name), "{name}");
    }
    assert_eq!(
        file_name("2026-11-29T12:00:00.5Z".parse().unwrap()),
        "hearth-backup-2026-11-29T12-00-00Z.tar"
    );
}
