//! A disaster in the data is a finding, and ordinary use is none.

use super::{Fixture, PHOTOS, check, restore_photos};
use hearth_backends::repositories::Target;
use hearth_backends::transfers::Saved;
use hearth_kinds::backup::FileChanges;

const TOOLS: &str = r#"
    noise() { head -c "$1" /dev/urandom; }
    letters() { mkdir -p "$1"; for n in $(seq 20); do seq $n $((n * 90)) > "$1/letter$n.txt"; done; }
    photos() { mkdir -p "$1"; for n in $(seq $2 $3); do (printf '\xff\xd8\xff\xe1Exif'; head -c 900 /dev/zero; noise $((9000 + n))) > "$1/IMG_$n.jpg"; done; }
    films() { for name in "$@"; do (printf '\0\0\0\x20ftypisom'; head -c 500 /dev/zero; noise $((20000 + RANDOM))) > "$name.mp4"; done; }
    sql() { python3 -c 'import sqlite3, sys; db = sqlite3.connect(sys.argv[1]); db.executescript(sys.argv[2])' "$@"; }
    encrypt() { openssl enc -aes-256-ctr -pbkdf2 -iter 1 -k secret -in "$1"; }
"#;

/// Returns for each case how many files the finding counts.
async fn run(cases: &[(&str, &str, &str)]) -> Vec<(String, i64)> {
    let fixture = Fixture::new();
    let (target, mut found) = (fixture.open_quick_folder().await, Vec::new());
    for (name, before, change) in cases {
        fixture.fill_photos(&format!("{TOOLS} find . -mindepth 1 -delete; {before}")).await;
        fixture.shell("rm -rf state/target/record.json repository/snapshots/*");
        fixture.back_up(&target).await;
        fixture.fill_photos(&format!("{TOOLS} {change}")).await;
        fixture.back_up(&target).await;
        found.extend(
            fixture.contents(&target).await.mass_changes.iter().map(|it| ((*name).to_owned(), it.files)),
        );
    }
    found
}

const ORDINARY: [(&str, &str, &str); 13] = [
    ("renamed directory", "photos 2026 1 20", "mv 2026 Italy"),
    ("camera", "films cam-0{1..9}", "rm *; films cam-1{1..9}"),
    (
        "database",
        "sql a.db 'create table t(a); insert into t values (1)'",
        "sql a.db 'update t set a = randomblob(90000)'",
    ),
    ("new photos", "photos . 1 5", "photos . 6 40"),
    ("renamed files", "photos . 1 20", "for f in *; do mv $f 2026-$f; done"),
    ("copied, then deleted", "letters a", "cp -r a b; rm -r a"),
    ("new owner and times", "letters .", "chown 1000 *; touch *"),
    ("downloads", "films alpha beta gamma delta omega sigma", "rm *; films one two; letters .; gzip *.txt"),
    ("emptied downloads", "mkdir downloads; films downloads/{a,b,c,d,e,f} kept", "rm downloads/*"),
    (
        "camera without headers",
        "for n in 1 2 3 4 5 6; do noise 5000 > 0$n.ts; done",
        "rm *; for n in 1 2 3 4 5 6; do noise 5000 > 1$n.ts; done",
    ),
    (
        "many databases",
        "for n in 1 2 3 4 5 6; do sql $n.data 'create table t(a)'; done",
        "for f in *; do sql $f 'insert into t values (randomblob(9000))'; done",
    ),
    ("one edited letter", "echo Dear Ben > letter.txt", "echo Hello Anna > letter.txt"),
    ("emptied recycle bin", "letters '#recycle/old'; echo kept > kept", "rm -r '#recycle'"),
];

const DISASTERS: [(&str, &str, &str); 13] = [
    ("overwritten", "letters .", "for f in *; do noise $(stat -c %s $f) > ../new; mv ../new $f; done"),
    (
        "encrypted with new names",
        "photos . 1 20",
        "for f in *; do encrypt $f > $RANDOM$RANDOM; rm $f; done; echo pay > README",
    ),
    ("encrypted with an ending", "letters a", "for f in a/*; do encrypt $f > $f.locked; rm $f; done"),
    (
        "new names, same size and time",
        "photos . 1 20",
        "for f in *; do n=x$RANDOM$f; noise $(stat -c %s $f) > $n; touch -r $f $n; rm $f; done",
    ),
    (
        "noise for noise",
        "for n in $(seq 20); do noise 5000 > photo$n.jpg; done",
        "for f in *; do noise 5000 > $(md5sum < $f | cut -c-9).jpg; rm $f; done",
    ),
    (
        "noise in place",
        "for n in $(seq 20); do noise 5000 > photo$n.jpg; done",
        "for f in *; do noise 5000 > $f; done",
    ),
    (
        "only the beginnings",
        "photos . 1 20",
        "for f in *; do noise 4096 | dd of=$f conv=notrunc status=none; done",
    ),
    ("emptied", "letters .", "truncate -s 0 *"),
    ("other text", "letters .", "for f in *; do base64 -w0 $f > ../new; mv ../new $f; done"),
    ("deleted, with one new photo", "photos . 1 20", "rm *; photos . 21 21"),
    ("deleted through a share", "photos 2026 1 20", "mkdir '#recycle'; mv 2026 '#recycle'"),
    (
        "names of a phone, all but the header",
        "photos . 1 20; for f in *; do mv $f 20260101_${f#IMG_}; done",
        "for f in *; do (head -c 16 $f; noise 9000) > ../new; mv ../new $f; done",
    ),
    ("in archives", "letters .", "gzip *"),
];

async fn assert_findings(ordinary: &[(&str, &str, &str)], disasters: &[(&str, &str, &str)]) {
    let found = run(&[ordinary, disasters].concat()).await;
    assert_eq!(found, Vec::from_iter(disasters.iter().map(|(name, ..)| ((*name).to_owned(), 20))));
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn tells_scrambled_files_from_ordinary_use() {
    assert_findings(&ORDINARY[..3], &DISASTERS[..2]).await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_tells_other_disasters_from_ordinary_use() {
    assert_findings(&ORDINARY[3..], &DISASTERS[2..]).await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_deleted_album_is_a_finding_but_a_moved_one_not() {
    let albums = "for n in $(seq 15); do letters old/$n; done; for n in 1 2 3; do letters Italy/$n; done";
    let cases = [
        ("moved", albums, "mv Italy old"),
        ("few", albums, "rm -r Italy/1"),
        ("deleted", albums, "rm -r Italy"),
    ];
    assert_eq!(run(&cases).await, [("deleted".to_owned(), 60)]);
}

async fn list_held(fixture: &Fixture, target: &Target) -> Vec<String> {
    let listed = fixture.backends.repositories.list(target).await.unwrap();
    listed.into_iter().filter(|item| item.is_held).map(|item| item.snapshot).collect()
}

async fn accept(fixture: &Fixture, target: &Target) {
    let ids = Vec::from_iter(fixture.contents(target).await.mass_changes.into_iter().map(|it| it.id));
    fixture.backends.repositories.accept(&target.uid, &ids).await.unwrap();
}

/// Returns the snapshot from before.
async fn scramble_letters(fixture: &Fixture, target: &Target) -> String {
    fixture.fill_photos(&format!("{TOOLS} letters .")).await;
    let good = fixture.back_up(target).await.snapshot.unwrap();
    fixture.fill_photos(&format!("{TOOLS} for f in *; do noise 3000 > $f; done")).await;
    fixture.back_up(target).await;
    good
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_hold_outlasts_the_record_of_the_machine() {
    let fixture = Fixture::new();
    let target = fixture.open_quick_folder().await;
    let good = [scramble_letters(&fixture, &target).await];
    fixture.back_up(&target).await;
    // A new machine restores it by default, and a target that is added again has the finding again.
    fixture.shell("rm state/target/record.json");
    assert_eq!(list_held(&fixture, &target).await, good);
    fixture.back_up(&target).await;
    let changes = fixture.contents(&target).await.mass_changes;
    assert_eq!(Vec::from_iter(changes.iter().map(|it| (&it.kept_snapshot, it.files))), [(&good[0], 20)]);
    accept(&fixture, &target).await;
    assert!(list_held(&fixture, &target).await.is_empty());
    fixture.back_up(&target).await;
    fixture.shell("rm state/target/record.json");
    assert!(list_held(&fixture, &target).await.is_empty());
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_hold_passes_to_the_backup_before_a_lost_one() {
    let fixture = Fixture::new();
    let target = fixture.open_quick_folder().await;
    fixture.fill_photos(&format!("{TOOLS} letters .")).await;
    let older = [fixture.back_up(&target).await.snapshot.unwrap()];
    fixture.shell(&format!("rm repository/snapshots/{}", scramble_letters(&fixture, &target).await));
    assert_eq!(list_held(&fixture, &target).await, older);
    assert_eq!(fixture.contents(&target).await.mass_changes[0].kept_snapshot, older[0]);
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_damage_in_every_backup_hides_no_change() {
    let fixture = Fixture::new();
    let target = fixture.open_quick_folder().await;
    fixture.fill_photos(&format!("{TOOLS} noise 300000 > .film")).await;
    fixture.back_up(&target).await;
    fixture.shell("printf damage | dd bs=1 seek=50 conv=notrunc of=$(ls -S repository/data/*/* | head -1)");
    fixture.fail(check(&target, 100)).await;
    let before = scramble_letters(&fixture, &target).await;
    assert_eq!(list_held(&fixture, &target).await, [before]);
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_earlier_change_excuses_no_later_loss() {
    let fixture = Fixture::new();
    let target = fixture.open_quick_folder().await;
    let back_up_after = async |change: &str| {
        fixture.fill_photos(&format!("{TOOLS} {change}")).await;
        fixture.back_up(&target).await;
        fixture.contents(&target).await.mass_changes.len()
    };
    let mut findings = vec![back_up_after("letters a").await, back_up_after("rm -r a").await];
    accept(&fixture, &target).await;
    // The letters are back, and the folder is as it was then once it has lost the new photos.
    for change in ["letters a; photos b 1 30", "rm -r b"] {
        findings.push(back_up_after(change).await);
    }
    accept(&fixture, &target).await;
    // While a finding is open, files that have merely taken the place of the lost ones are no restore.
    for change in ["rm -r a", "photos c 1 30; photos d 31 50", "rm -r c"] {
        findings.push(back_up_after(change).await);
    }
    assert_eq!(findings, [0, 1, 0, 1, 1, 1, 2]);
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_backup_before_a_change_is_held_until_accepted() {
    let fixture = Fixture::new();
    let target = fixture.open_quick_folder().await;
    fixture.fill_photos(&format!("{TOOLS} letters .")).await;
    let good = fixture.back_up(&target).await.snapshot.unwrap();
    fixture
        .fill_photos(&format!(
            "{TOOLS} rm letter1.txt; for f in *; do noise 3000 > $f; done; echo pay > note"
        ))
        .await;
    assert_eq!(
        fixture.back_up(&target).await.changes,
        Some(FileChanges { added: 1, changed: 19, removed: 1 })
    );
    fixture.complete(restore_photos(&Saved { target: target.clone(), snapshot: good.clone() }, &[])).await;
    // Getting the letters back is no second disaster.
    fixture.shell(&format!("rm {PHOTOS}/*before*"));
    fixture.back_up(&target).await;
    let held = async || list_held(&fixture, &target).await;
    assert_eq!(held().await, [good]);
    accept(&fixture, &target).await;
    assert!(held().await.is_empty());
    fixture.shell(&format!("rm {PHOTOS}/*"));
    fixture.back_up(&target).await;
    assert_eq!(held().await.len(), 1);
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_files_deleted_meanwhile_fail_no_backup() {
    let fixture = Fixture::new();
    let target = fixture.open_quick_folder().await;
    fixture.fill_photos("echo kept > kept").await;
    // For five seconds, directories of files come and go.
    fixture.shell(&format!(
        "cd {PHOTOS}; timeout 5 sh -c 'while true; do for n in 1 2 3; do mkdir $n; (cd $n; touch $(seq 300)); done; rm -r 1 2 3; done' >/dev/null 2>&1 &"
    ));
    for _ in 0..10 {
        assert_eq!(fixture.back_up(&target).await.unreadable, [""; 0]);
    }
    std::thread::sleep(std::time::Duration::from_secs(5));
}
