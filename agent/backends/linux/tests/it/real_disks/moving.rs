//! What a move keeps, and what it survives.

use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::moves::MoveWork;
use hearth_backends::placement::Place;
use hearth_contracts::disks::{
    DiskFixture, complete, create, inspect_photos, mount, move_photos, photos, switch,
};

use super::{Fixture, describe, shell};

/// Makes ext4 lose all that it has not written yet, like a power cut: `FS_IOC_SHUTDOWN` without a flush.
const CUT: &str = r#"perl -e 'for (@ARGV) { open my $top, "<", $_ or die; my $flag = pack "L", 2; ioctl $top, 0x8004587d, $flag or die }'"#;

async fn fill(fixture: &Fixture, files: usize) -> String {
    fixture.backends.folders.create(&photos(), &["2026".into()]).await.unwrap();
    let top = inspect_photos(&fixture.backends).await.path;
    shell(&format!(
        "cd {top}; head -c {files}00000 /dev/urandom | split -b 100000 -a 4 - 2026/photo; ln 2026/photoaaaa linked
         ln -s /etc/passwd link; mkfifo pipe; truncate -s 30M sparse; echo end >>sparse; : >\"$(printf 'no\\377text')\"
         mkdir -m 700 private empty; echo secret >private/note; chown -R 1234:5678 private; setfacl -m u:77:r private/note"
    ));
    top
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn keeps_everything_also_what_changes_meanwhile() {
    let Some(fixture) = Fixture::new() else { return };
    let (backends, place) = (&fixture.backends, Place::Disk("exact".into()));
    create(backends, "exact", &[&fixture.plug_in()]).await;
    let top = fill(&fixture, 50).await;
    backends.folders.mount(&photos(), "").await.unwrap();
    complete(backends, MoveWork::Copy(place.clone())).await.unwrap();
    assert!(matches!(backends.folders.mount(&photos(), "2026").await, Err(BackendError::Conflict(_))));
    assert!(
        backends
            .moves
            .run(&hearth_backends::moves::Moved::Folder(photos()), &switch(&place))
            .await
            .unwrap()
            .is_some(),
        "it is still mounted"
    );
    // A program that edits tags keeps size and time.
    shell(&format!(
        "cd {top}/2026; cp -p photoaaab /run/time; echo tags | dd of=photoaaab conv=notrunc; touch -r /run/time photoaaab
         rm photoaaac; mv photoaaad ../empty; mv ../private ../renamed"
    ));
    let before = describe(&top);
    backends.folders.unmount(&photos(), "").await.unwrap();
    complete(backends, switch(&place)).await.unwrap();
    let moved = inspect_photos(backends).await.path;
    assert_eq!(
        (moved.as_str(), describe(&moved)),
        ("/mnt/hearth-disks/exact/hearth-data/folders/household/photos", before)
    );
    assert_eq!(shell(&format!("du -k {moved}/sparse | cut -f 1")), "4");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn small_disk_is_refused_and_full_one_is_left() {
    let Some(fixture) = Fixture::new() else { return };
    let (backends, small) = (&fixture.backends, Place::Disk("small".into()));
    create(backends, "small", &[&fixture.attach("truncate -s 16M $1")]).await;
    let top = fill(&fixture, 200).await;
    let refusal = complete(backends, MoveWork::Copy(small.clone())).await.unwrap_err();
    assert!(refusal.message().contains("has no room for 21 MB"), "{refusal}");
    shell(&format!("rm {top}/2026/*"));
    move_photos(backends, &small).await;
    let top = inspect_photos(backends).await.path;
    shell(&format!("! cat /dev/zero >{top}/film; sync -f {top}; ! cat /dev/zero >>{top}/film"));
    let before = describe(&top);
    move_photos(backends, &Place::DataDirectory).await;
    assert_eq!(describe(&inspect_photos(backends).await.path), before);
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn forgotten_copy_is_kept_and_never_used() {
    let Some(fixture) = Fixture::new() else { return };
    let (backends, place) = (&fixture.backends, Place::Disk("lost".into()));
    create(backends, "lost", &[&fixture.plug_in()]).await;
    let top = fill(&fixture, 2).await;
    let copy_and_forget = async |to: &Place| {
        for work in [MoveWork::Copy(to.clone()), MoveWork::Reopen, MoveWork::Forget] {
            complete(backends, work).await.unwrap();
        }
    };
    copy_and_forget(&place).await;
    shell(&format!("mv {top} {top}-saved; mkdir {top}"));
    let refusal = complete(backends, MoveWork::Copy(place.clone())).await.unwrap_err();
    assert!(refusal.message().contains("may be incomplete"), "{refusal}");

    shell(&format!("rm -r /mnt/hearth-disks/lost/hearth-data {top}; mv {top}-saved {top}"));
    move_photos(backends, &place).await;
    copy_and_forget(&Place::DataDirectory).await;
    shell(&format!("test ! -e {top}; test -f {top}_unfinished_*/linked"));
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn failed_switch_is_reported_instead_of_repeated() {
    let Some(fixture) = Fixture::new() else { return };
    let (backends, small) = (&fixture.backends, Place::Disk("tight".into()));
    create(backends, "tight", &[&fixture.attach("truncate -s 16M $1")]).await;
    let top = fill(&fixture, 2).await;
    complete(backends, MoveWork::Copy(small.clone())).await.unwrap();
    shell(&format!("head -c 20M /dev/urandom >{top}/film"));
    assert!(complete(backends, switch(&small)).await.is_err());
    shell(&format!("rm {top}/film"));
    let refusal = complete(backends, MoveWork::Copy(small)).await.unwrap_err();
    assert!(
        refusal.message().contains("too full") && refusal.message().contains("half an hour"),
        "{refusal}"
    );
    assert_eq!(inspect_photos(backends).await.placement.closed_for, None);
}

/// Hearth's own data is on a loop device too, so that both disks lose power.
async fn survives_power_cuts(delays: impl Iterator<Item = u64>) {
    let Some(mut fixture) = Fixture::new() else { return };
    let (data, own) = (fixture.path("data").display().to_string(), fixture.attach("mkfs.ext4 -q $1 1G"));
    shell(&format!("mount {own} {data}"));
    fixture.restart();
    let tank = create(&fixture.backends, "cut", &[&fixture.plug_in()]).await;
    let before = describe(&fill(&fixture, 300).await);
    shell(&format!("sync -f {data}"));
    let mut to = Place::Disk("cut".into());
    for delay in delays {
        let (backends, from) =
            (fixture.backends.clone(), inspect_photos(&fixture.backends).await.placement.place);
        if from == to {
            to = if to == Place::DataDirectory { Place::Disk("cut".into()) } else { Place::DataDirectory };
        }
        let steps = [MoveWork::Copy(to.clone()), switch(&to), MoveWork::RemoveCopy(from)];
        let moving = tokio::spawn(async move {
            for work in steps {
                complete(&backends, work).await?;
            }
            Ok::<(), BackendError>(())
        });
        tokio::time::sleep(Duration::from_millis(delay)).await;
        shell(&format!("{CUT} {data} /mnt/hearth-disks/cut"));
        let result = moving.await.unwrap();
        fixture.backends.disks.unmount(&tank, false).await.unwrap();
        shell(&format!("umount {data}; mount {own} {data}"));
        fixture.restart();
        mount(&fixture.backends, &tank).await;
        let observed = inspect_photos(&fixture.backends).await;
        println!("after {delay} ms: {result:?}, {:?}", observed.placement);
        assert!(describe(&observed.path) == before, "a cut after {delay} ms has changed files: {observed:?}");
    }
    if inspect_photos(&fixture.backends).await.placement.place != to {
        move_photos(&fixture.backends, &to).await;
    }
    assert!(describe(&inspect_photos(&fixture.backends).await.path) == before);
    shell(&format!("umount {data}"));
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn survives_a_few_power_cuts() {
    survives_power_cuts([20, 80, 200].into_iter()).await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_survives_many_power_cuts() {
    survives_power_cuts((0..80).map(|round| round * 37 % 400)).await;
}
