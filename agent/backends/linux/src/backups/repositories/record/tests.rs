use std::fs;
use std::path::Path;

use hearth_backends::saved_item::SavedItem;
use hearth_backends::target_record::describe_mass_change;
use serde_json::{Value, json};

use super::{JOURNAL, MIN_JOURNALED_SNAPSHOTS, RECORD, Record, RecordFile, TargetFiles, UploadEvent};

/// The record as a process sees it that has just started.
fn open(state_dir: &Path) -> RecordFile {
    RecordFile(TargetFiles::new(state_dir, "usb").unwrap(), Default::default())
}

fn snapshot(id: &str) -> Value {
    json!({
        "label": { "home": "own", "backup": id, "item": "folder/photos" }, "snapshot": id,
        "time": "2026-01-01T00:00:00Z", "bytes": 5, "files": 1, "is_incomplete": false,
    })
}

fn item(id: &str) -> Box<SavedItem> {
    serde_json::from_value(snapshot(id)).unwrap()
}

/// A record as earlier releases wrote it, without a revision. Its newest snapshot is `monday`.
fn create(state_dir: &Path, older_snapshots: usize) -> RecordFile {
    let older = (0..older_snapshots).map(|number| snapshot(&format!("old-{number}")));
    let saved = Vec::from_iter(older.chain([snapshot("monday")]));
    let file = open(state_dir);
    let released = json!({ "format": 1, "known": { "home": "own", "saved": saved } });
    file.0.save(RECORD, &released.to_string(), 0o600).unwrap();
    file
}

fn start(file: &RecordFile, id: &str) {
    file.append(UploadEvent::Started { label: item(id).label, uploader: "nightly".into() }).unwrap();
}

fn upload(file: &RecordFile, id: &str) {
    start(file, id);
    let item = item(id);
    file.append(UploadEvent::Saved { item, change: None, is_undone: false, has_suspects: false }).unwrap();
}

fn list(file: &RecordFile) -> Vec<String> {
    let record = file.load().unwrap();
    let ids = record.known.index().iter().map(|item| item.snapshot.clone());
    ids.filter(|id| !id.starts_with("old-")).collect()
}

/// The record as release 0.2.0 sees it.
fn read_without_journal(file: &RecordFile) -> Record {
    file.read(RECORD).unwrap()
}

#[test]
fn uploads_write_only_the_journal_and_survive_a_restart() {
    let state = tempfile::tempdir().unwrap();
    let file = create(state.path(), MIN_JOURNALED_SNAPSHOTS);
    let path = |name: &str| state.path().join("usb").join(name);
    upload(&file, "tuesday");
    let written = fs::read(path(RECORD)).unwrap();
    upload(&file, "wednesday");
    assert_eq!(fs::read(path(RECORD)).unwrap(), written);
    assert_eq!(list(&open(state.path())), ["monday", "tuesday", "wednesday"]);
    assert!(open(state.path()).load().unwrap() == file.load().unwrap());

    // The process dies before it has removed a journal that the record already includes.
    let journal = fs::read(path(JOURNAL)).unwrap();
    file.update(|record| record.has_waste = true).unwrap();
    fs::write(path(JOURNAL), journal).unwrap();
    assert_eq!(list(&open(state.path())), ["monday", "tuesday", "wednesday"]);

    fs::remove_file(path(RECORD)).unwrap();
    assert!(list(&file).is_empty());
}

#[test]
fn rollback_keeps_everything_in_a_record_of_usual_size() {
    let state = tempfile::tempdir().unwrap();
    let file = create(state.path(), 0);
    upload(&file, "tuesday");
    start(&file, "wednesday");
    assert!(read_without_journal(&file) == *file.load().unwrap());
}

#[test]
fn rollback_keeps_the_findings_in_a_large_record() {
    let state = tempfile::tempdir().unwrap();
    let file = create(state.path(), MIN_JOURNALED_SNAPSHOTS);
    upload(&file, "tuesday");
    assert!(!read_without_journal(&file).known.has_unfinished_uploads());
    let mass_change = describe_mass_change(&item("tuesday"), &item("encrypted"), 1, 1);
    for (id, change) in [("incomplete", None), ("suspect", None), ("encrypted", Some(mass_change))] {
        start(&file, id);
        let item = Box::new(SavedItem { is_incomplete: id == "incomplete", ..*item(id) });
        let has_suspects = id == "suspect";
        file.append(UploadEvent::Saved { item, change, is_undone: false, has_suspects }).unwrap();
        assert!(read_without_journal(&file) == *file.load().unwrap(), "{id}");
    }
}

#[test]
fn ignores_journal_after_older_release_wrote_the_record() {
    let state = tempfile::tempdir().unwrap();
    let file = create(state.path(), MIN_JOURNALED_SNAPSHOTS);
    upload(&file, "tuesday");
    upload(&file, "wednesday");
    assert!(file.0.directory.join(JOURNAL).exists());
    let file = create(state.path(), MIN_JOURNALED_SNAPSHOTS);
    assert_eq!(list(&file), ["monday"]);
    upload(&file, "thursday");
    assert_eq!(list(&open(state.path())), ["monday", "thursday"]);
}
