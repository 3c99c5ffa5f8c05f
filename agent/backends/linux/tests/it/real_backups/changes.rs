//! A disaster in the data is a finding, and ordinary use is none.

use super::{Fixture, PHOTOS, restore_photos};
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
async fn run(cases: &[(&str, &str, &str)]) -> Option<Vec<(String, i64)>> {
    let fixture = Fixture::new()?;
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
    Some(found)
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

const DISASTERS: [(&str, &str, &str); 12] = [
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
    ("in archives", "letters .", "gzip *"),
];

async fn assert_findings(ordinary: &[(&str, &str, &str)], disasters: &[(&str, &str, &str)]) {
    let Some(found) = run(&[ordinary, disasters].concat()).await else { return };
    assert_eq!(found, Vec::from_iter(disasters.iter().map(|(name, ..)| ((*name).to_owned(), 20))));
}

#[tokio::test]
async fn tells_scrambled_files_from_ordinary_use() {
    assert_findings(&ORDINARY[..3], &DISASTERS[..2]).await;
}

#[tokio::test]
async fn long_tells_other_disasters_from_ordinary_use() {
    assert_findings(&ORDINARY[3..], &DISASTERS[2..]).await;
}

#[tokio::test]
async fn long_backup_before_a_change_is_held_until_accepted() {
    let Some(fixture) = Fixture::new() else { return };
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
    let held = async || {
        let listed = fixture.backends.repositories.list(&target).await.unwrap();
        Vec::from_iter(listed.into_iter().filter(|item| item.is_held).map(|item| item.snapshot))
    };
    assert_eq!(held().await, [good]);
    let id = fixture.contents(&target).await.mass_changes.remove(0).id;
    fixture.backends.repositories.accept(&target.uid, &[id]).await.unwrap();
    assert!(held().await.is_empty());
    fixture.shell(&format!("rm {PHOTOS}/*"));
    fixture.back_up(&target).await;
    assert_eq!(held().await.len(), 1);
}

#[tokio::test]
async fn long_files_deleted_meanwhile_fail_no_backup() {
    let Some(fixture) = Fixture::new() else { return };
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
