use std::fs;
use std::path::Path;

use hearth_backends::saved_item::SavedItem;
use serde_json::{Value, json};

use super::{JOURNAL, RECORD, RecordFile, TargetFiles, UploadEvent};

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

fn upload(file: &RecordFile, id: &str) {
    let item: Box<SavedItem> = serde_json::from_value(snapshot(id)).unwrap();
    file.append(UploadEvent::Started { label: item.label.clone(), uploader: "nightly".into() }).unwrap();
    file.append(UploadEvent::Saved { item, change: None, is_undone: false, has_suspects: false }).unwrap();
}

fn list(file: &RecordFile) -> Vec<String> {
    let record = file.load().unwrap();
    record.known.index().iter().map(|item| item.snapshot.clone()).collect()
}

#[test]
fn uploads_write_only_the_journal_and_survive_a_restart() {
    let state = tempfile::tempdir().unwrap();
    let (file, path) = (open(state.path()), |name: &str| state.path().join("usb").join(name));
    // Earlier releases wrote no revision.
    let released = json!({ "format": 1, "known": { "home": "own", "saved": [snapshot("monday")] } });
    file.0.save(RECORD, &released.to_string(), 0o600).unwrap();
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
