//! A target that has kept every backup for years.

use hearth_backends::transfers::Saved;
use hearth_kinds::backup_target::Retention;

use super::{Fixture, PHOTOS, prune, restore_photos, survey, upload_photos};

const GENERATE: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/../../../testbed/machine/generate-snapshots.mjs");
const GENERATED: usize = 50_000;

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_backup_list_and_restore_with_50_000_snapshots() {
    let mut fixture = Fixture::new();
    let target = fixture.open_quick_folder().await;
    fixture.fill_photos("echo old > letter").await;
    fixture.back_up(&target).await;
    let input = r"restic cat masterkey | tr -d '\n'; echo; restic snapshots --json";
    fixture.with_restic("repository", &format!("({input}) | {GENERATE} {GENERATED} repository/snapshots"));

    fixture.shell(&format!("echo newer > {PHOTOS}/letter"));
    fixture.complete(survey(&target)).await;
    let record = fixture.shell("md5sum state/target/record.json");
    let newest = fixture.complete(upload_photos(&target)).await.snapshot.unwrap();
    assert_eq!(fixture.shell("md5sum state/target/record.json"), record);
    fixture.backends = Fixture::connect(&fixture.directory);
    assert!(fixture.contents(&target).await.newest.iter().any(|item| item.snapshot == newest));

    // The first list comes from restic, and the one after the survey from the record.
    let repositories = fixture.backends.repositories.clone();
    let listed = repositories.list(&target).await.unwrap();
    assert_eq!((listed.len(), &listed[GENERATED + 1].snapshot), (GENERATED + 2, &newest));
    assert!(listed.is_sorted_by(|earlier, later| earlier.sequence < later.sequence));
    fixture.complete(survey(&target)).await;
    let photos = repositories.list_of(&target, Some("folder/photos")).await.unwrap();
    assert!(photos.iter().eq(listed.iter().filter(|item| item.label.item == "folder/photos")));

    for (snapshot, text) in [(&photos[0].snapshot, "old"), (&newest, "newer")] {
        let from = Saved { target: target.clone(), snapshot: snapshot.clone() };
        fixture.shell(&format!("rm {PHOTOS}/letter"));
        fixture.complete(restore_photos(&from, &[])).await;
        assert_eq!(fixture.shell(&format!("cat {PHOTOS}/letter")), text);
    }

    fixture.complete(prune(&target, Retention::default())).await;
    let kept = repositories.list_of(&target, Some("folder/photos")).await.unwrap();
    assert!((30..50).contains(&kept.len()) && kept.last().unwrap().snapshot == newest, "{}", kept.len());
    let contents = fixture.contents(&target).await;
    assert_eq!((contents.vanished, contents.damage), (None, None));
}
