//! What is damaged or has vanished stays a finding until it is repaired or accepted.

use hearth_backends::repositories::Target;
use hearth_backends::transfers::{Saved, Work};
use serde_json::json;

use super::targets::Server;
use super::{Fixture, PHOTOS, check, restore_photos, survey, target};

const DAMAGE: &str = "printf damage | dd bs=1 seek=50 conv=notrunc status=none of=";
/// The pack with the data of the film, in the repository of the working directory.
const FILM: &str = "$(ls -S data/*/* | head -1)";

/// Two backups, of which only the second has the film.
async fn save_film(fixture: &Fixture, target: &Target) -> String {
    fixture.fill_photos("echo saved > letter").await;
    let first = fixture.back_up(target).await.snapshot.unwrap();
    fixture.fill_photos("head -c 300000 /dev/urandom > film").await;
    fixture.back_up(target).await;
    first
}

/// Returns how many snapshots stay incomplete.
async fn repair(fixture: &Fixture, target: &Target) -> u64 {
    fixture.complete(Work::Repair { target: target.clone() }).await;
    assert_eq!(fixture.back_up(target).await.unreadable, [""; 0]);
    let lost =
        fixture.complete(Work::Salvage { target: target.clone(), home: "home".into() }).await.lost_snapshots;
    fixture.complete(check(target, 100)).await;
    lost
}

async fn assert_newest_restores(fixture: &Fixture, target: &Target, repository: &str) {
    let newest = fixture.contents(target).await.newest.remove(0).snapshot;
    fixture.with_restic(
        repository,
        &format!(
            "rm -rf out; restic --no-cache -q restore {newest}:/data --target out; diff -r out {PHOTOS}"
        ),
    );
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn damage_is_named_and_stays_until_it_is_repaired() {
    let fixture = Fixture::new();
    let target = fixture.open_quick_folder().await;
    let first = save_film(&fixture, &target).await;
    fixture.shell(&format!("cd repository; {DAMAGE}{FILM}"));
    assert!(fixture.fail(check(&target, 100)).await.contains("folder/photos/film"));
    // Neither another share nor a new backup, which uses the same bytes, makes it good.
    for _ in 0..2 {
        assert!(fixture.fail(check(&target, 2)).await.contains("are damaged"));
    }
    fixture.back_up(&target).await;
    let contents = fixture.contents(&target).await;
    assert_eq!(
        (contents.damage.unwrap().files, &contents.newest[0].snapshot),
        (vec!["folder/photos/film".into()], &first)
    );
    assert_eq!(repair(&fixture, &target).await, 0);
    assert!(fixture.backends.repositories.list(&target).await.unwrap().iter().all(|item| item.is_good()));
    assert_newest_restores(&fixture, &target, "repository").await;
}

/// Each fault is found by the next backup if it says so, and otherwise by the test.
async fn assert_every_fault_is_repaired(fixture: &Fixture, target: &Target, repository: &str) {
    let newest = |directory: &str| format!("$(ls -t {directory}/* | head -1)");
    let trees = "$(ls -t data/*/* | head -2 | xargs ls -S | tail -1)";
    for (fault, is_found_by_backup) in [
        (format!("rm {FILM}"), true),
        (format!("rm {}", newest("index")), true),
        (format!("rm {trees}"), true),
        ("rm -r data/* index/*".into(), true),
        (format!("truncate -s 1000 {FILM}"), false),
        (format!("{DAMAGE}{}", newest("index")), false),
        (format!("{DAMAGE}{}", newest("snapshots")), false),
        (format!("{DAMAGE}{trees}"), false),
    ] {
        fixture
            .fill_photos("head -c $((300000 + $(ls | wc -l) * 9000)) /dev/urandom > film$(ls | wc -l)")
            .await;
        fixture.back_up(target).await;
        fixture.shell(&format!("cd {repository}; {fault}"));
        match is_found_by_backup {
            true => drop(fixture.complete(survey(target)).await),
            false => assert!(fixture.fail(check(target, 100)).await.contains("are damaged"), "{fault}"),
        }
        let contents = fixture.contents(target).await;
        assert!(contents.damage.is_some_and(|damage| !damage.items.is_empty()), "{fault}");
        repair(fixture, target).await;
        assert_eq!(fixture.contents(target).await.vanished, None, "{fault}");
        assert_newest_restores(fixture, target, repository).await;
    }
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_any_file_of_a_local_repository_is_repaired() {
    let fixture = Fixture::new();
    assert_every_fault_is_repaired(&fixture, &fixture.open_quick_folder().await, "repository").await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_any_file_on_a_server_is_repaired() {
    let fixture = Fixture::new();
    let script = "mkdir -p rest/family/{data,index,locks,snapshots}; exec restic-rest-server --listen 127.0.0.1:$PORT --no-auth --path rest";
    let (_server, port) = Server::start(&fixture, script);
    let target = target(&json!({ "rest": { "url": format!("http://127.0.0.1:{port}/family") } }));
    assert_every_fault_is_repaired(&fixture, &fixture.open_quick(target, "rest/family").await, "rest/family")
        .await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_data_that_no_longer_exists_leaves_a_gap() {
    let fixture = Fixture::new();
    let target = fixture.open_quick_folder().await;
    let from = Saved { target: target.clone(), snapshot: save_film(&fixture, &target).await };
    let film = fixture.contents(&target).await.newest.remove(0).snapshot;
    fixture.shell(&format!("rm {PHOTOS}/film; cd repository; {DAMAGE}{FILM}"));
    // The restore is the first to read those bytes.
    fixture.complete(restore_photos(&Saved { snapshot: film, ..from }, &[])).await;
    assert_eq!(fixture.contents(&target).await.damage.unwrap().files, ["folder/photos/film"]);
    assert_eq!(repair(&fixture, &target).await, 1);
    let listed = fixture.backends.repositories.list(&target).await.unwrap();
    assert_eq!(Vec::from_iter(listed.iter().map(|item| item.is_incomplete)), [false, true, false]);
}

/// btrfs answers with an I/O error for a block whose checksum is wrong, as a drive does for a bad sector.
#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_bad_sector_is_damage_and_is_repaired() {
    let fixture = Fixture::new();
    fixture.shell(
        "truncate -s 120M image; mkfs.btrfs -q image; mkdir repository; mount -o loop image repository",
    );
    let target = fixture.open_quick_folder().await;
    save_film(&fixture, &target).await;
    fixture.shell(&format!(
        r#"(cd repository; cp {FILM} ../pack); umount repository
           python3 -c "image = open('image', 'r+b'); image.seek(image.read().index(open('pack', 'rb').read()[8192:8300])); image.write(b'bad')"
           mount -o loop image repository"#
    ));
    assert!(fixture.fail(check(&target, 100)).await.contains("folder/photos/film"));
    assert_eq!(repair(&fixture, &target).await, 0);
    assert_newest_restores(&fixture, &target, "repository").await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn vanished_snapshots_and_keys_are_noticed() {
    let fixture = Fixture::new();
    let target = fixture.open_quick_folder().await;
    save_film(&fixture, &target).await;
    fixture.shell("rm repository/snapshots/*");
    fixture.back_up(&target).await;
    let vanished = fixture.contents(&target).await.vanished.unwrap();
    assert_eq!((vanished.snapshots, vanished.items), (2, vec!["folder/photos".into()]));
    fixture.backends.repositories.accept(&target.uid, &[vanished.id]).await.unwrap();
    fixture.shell("mv repository/keys keys; mkdir repository/keys");
    fixture.fail(survey(&target)).await;
    let contents = fixture.contents(&target).await;
    assert_eq!((contents.vanished, contents.unusable.is_some()), (None, true));
    fixture.shell("mv keys/* repository/keys");
    fixture.complete(survey(&target)).await;
    assert_eq!(fixture.contents(&target).await.unusable, None);
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_pruning_of_another_installation_is_no_finding() {
    let fixture = Fixture::new();
    let target = fixture.open_quick_folder().await;
    let other = "date +%N > file; restic backup -q --host hearth-other --tag backup=b,item=home file";
    fixture.with_restic("repository", other);
    save_film(&fixture, &target).await;
    fixture.with_restic(
        "repository",
        &format!("{other}; restic forget -q --host hearth-other --keep-last 1 --prune"),
    );
    fixture.back_up(&target).await;
    let contents = fixture.contents(&target).await;
    assert_eq!((contents.vanished, contents.damage), (None, None));
}
