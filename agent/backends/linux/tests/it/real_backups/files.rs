//! Restoring users' files.

use hearth_backends::folders::FolderRef;
use hearth_backends::transfers::{Destination, KeptAction, KeptSet, Selection, Work};

use super::{Fixture, PHOTOS, photos, restore_photos, upload_photos};

/// Names as phones, Windows and old archives make them, and everything that a file can be.
const TREE: &str = r#"
    mkdir -p 2025/summer 2026 empty 'odd [1]*'
    for name in 2025/summer/{a,b,c}.jpg 2026/{rotten,edited,deleted}.jpg 'odd [1]*/a?\ b ' $'latin\xe4' -- '$HOME' ü.txt; do
        head -c 70000 /dev/urandom > "./$name"
    done
    ln 2025/summer/a.jpg 2025/linked.jpg; ln -s /etc/shadow link; truncate -s 50M sparse
    chown -R 1000:1000 2025; chmod 640 2025/summer/b.jpg; python3 -c 'import os; os.setxattr("2025/summer/c.jpg", "user.rating", b"5")'"#;

#[tokio::test]
#[ignore = "needs the real machine"]
async fn restores_what_is_missing_or_differs_and_loses_nothing() {
    let fixture = Fixture::new();
    fixture.fill_photos(&format!("{TREE}; mknod device b 8 0; cp /bin/true tool; chmod 6755 tool")).await;
    let from = fixture.save_photos(&fixture.open_folder().await).await;
    fixture.shell(&format!(
        "cd {PHOTOS}; rm device; chmod 0755 tool; chmod ug-s tool; cp -a . ../../../expected
         rm -r 2025 empty odd* latin* 2026/deleted.jpg tool
         cp -p 2026/rotten.jpg /dev/shm/time$$; printf x | dd of=2026/rotten.jpg conv=notrunc status=none
         touch -r /dev/shm/time$$ 2026/rotten.jpg; rm /dev/shm/time$$
         echo edit > 2026/edited.jpg; echo new > 2026/new.jpg
         mkdir ../../../outside; ln -s ../../../outside 2025"
    ));
    let report = fixture.complete(restore_photos(&from, &[])).await;
    assert_eq!((report.unreadable, report.kept_files), (vec![], 3));
    fixture.shell(&format!(
        r#"cd {PHOTOS}; [ "$(cat 2026/edited.before.jpg 2026/new.jpg)" = $'edit\nnew' ]; [ -L 2025.before ]
           rm 2026/{{edited,rotten}}.before.jpg 2026/new.jpg 2025.before; touch -r ../../../expected/2026 2026; rmdir ../../../outside
           diff <(describe .) <(describe ../../../expected); python3 -c 'import os; os.getxattr("2025/summer/c.jpg", "user.rating")'"#
    ));
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn discards_only_the_untouched_files_of_one_restore() {
    const MARK: &str = "before-restore-2030-01-01";
    let fixture = Fixture::new();
    fixture.fill_photos("mkdir a b; for name in a/{1.jpg,2.jpg,3} b/4.jpg; do echo old > $name; done").await;
    let from = fixture.save_photos(&fixture.open_quick_folder().await).await;
    fixture.shell(&format!(
        "cd {PHOTOS}; rm a/3; mkdir a/3 ../outside; echo safe > ../outside/f; ln -s ../../../outside a/3/link
         for name in a/{{1.jpg,2.jpg,3/inner}} b/4.{MARK}.jpg a/5.before-restore-2029-01-01.jpg; do echo newer > $name; done
         find . -exec touch -h -d @1000 {{}} +"
    ));
    let (into, selection) = (Destination::Folder(photos()), Selection::Paths(vec!["a".into()]));
    let set = KeptSet { within: into.clone(), selection: selection.clone(), mark: MARK.into() };
    let restore = Work::RestoreFiles { from, into, selection, keep_changed_as: Some(MARK.into()) };
    assert_eq!(fixture.complete(restore).await.kept.files, 4);
    fixture.shell(&format!("echo edited > {PHOTOS}/a/2.{MARK}.jpg"));
    let action = KeptAction::Discard { unchanged_since: 2000 };
    let other = KeptSet { mark: "jpg".into(), ..set.clone() };
    assert!(fixture.fail(Work::KeptFiles { set: other, action }).await.contains("does not mark"));
    let left = fixture.complete(Work::KeptFiles { set, action }).await.kept;
    assert_eq!((left.files, left.bytes), (1, 7));
    assert_eq!(
        fixture.shell(&format!("cd {PHOTOS}; echo a/* b/* ../outside/*")),
        format!(
            "a/1.jpg a/2.{MARK}.jpg a/2.jpg a/3 a/5.before-restore-2029-01-01.jpg b/4.{MARK}.jpg b/4.jpg ../outside/f"
        )
    );
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_restores_only_the_named_paths() {
    let fixture = Fixture::new();
    fixture.fill_photos(TREE).await;
    let from = fixture.save_photos(&fixture.open_folder().await).await;
    fixture.shell(&format!("find {PHOTOS} -mindepth 1 -delete"));
    let report = fixture.complete(restore_photos(&from, &["2025/summer/b.jpg", "odd [1]*", "2024"])).await;
    assert_eq!(report.unreadable, ["2024: not in this backup"]);
    assert_eq!(
        fixture.shell(&format!("cd {PHOTOS}; find . -type f | sort")),
        "./2025/summer/b.jpg\n./odd [1]*/a?\\ b"
    );
    // Without an absent path, what is missing is fetched without a comparison.
    let files = format!("cd {PHOTOS}; find . -type f | sort | xargs -d '\\n' cksum");
    let before = fixture.shell(&files);
    fixture.shell(&format!("find {PHOTOS} -mindepth 1 -delete"));
    let report = fixture.complete(restore_photos(&from, &["2025/summer/b.jpg", "odd [1]*"])).await;
    assert_eq!((report.unreadable, fixture.shell(&files)), (vec![], before));
    assert!(fixture.fail(restore_photos(&from, &["../hearth"])).await.contains("name no directory"));
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_restores_odd_names_without_duplicates() {
    let fixture = Fixture::new();
    let tree = r#"mkdir -p $'d\xe9/empty' $'d\xe8' $'cut\xe2\x82'; ln -s a $'d\xe9/link'; : > $'d\xe9/nothing'
        echo file > $'mix\xe8'; ln -s a $'mix\xe9'; : > $'mix\xe7'
        for name in $'d\xe9/'{a,b} $'d\xe8/a' $'cut\xe2\x82/a' $'ol\xe9.txt' $'ol\xe8.txt' olé.txt $'two\nlines' $'end\n' end; do
            head -c 100 /dev/urandom > "$name"
        done"#;
    fixture.fill_photos(tree).await;
    let from = fixture.save_photos(&fixture.open_folder().await).await;
    fixture.shell(&format!("cp -a {PHOTOS} expected"));
    for (loss, paths) in [
        ("true", &[][..]),
        (r"rm $'ol\xe9.txt'", &["ol\u{fffd}.txt"]),
        (r"rm $'two\nlines' $'end\n'", &["two\nlines", "end\n"]),
        (r"rm $'d\xe9/a'", &["d\u{fffd}/a"]),
        (r"rm $'mix\xe9'", &[]),
        (r"rm $'mix\xe7'", &[]),
        (r"rm -r cut*", &["cut\u{fffd}\u{fffd}"]),
        (r"rm -r $'d\xe9'/{a,link,empty,nothing}", &[]),
        (r"rm -r $'d\xe8' $'ol\xe8.txt'", &[]),
    ] {
        fixture.shell(&format!("cd {PHOTOS}; {loss}"));
        let report = fixture.complete(restore_photos(&from, paths)).await;
        assert_eq!((report.unreadable, report.kept_files), (vec![], 0), "{loss}");
        fixture.shell(&format!("diff -r --no-dereference {PHOTOS} expected"));
    }
    fixture.shell(&format!(r"cd {PHOTOS}; echo edit > olé.txt; rm $'ol\xe9.txt'"));
    let report = fixture.complete(restore_photos(&from, &["ol\u{fffd}.txt", "typo"])).await;
    assert_eq!((report.absent_paths, report.kept_files), (1, 0));
    assert_eq!(fixture.shell(&format!("cat {PHOTOS}/olé.txt")), "edit");
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_restores_onto_another_disk_in_batches() {
    let fixture = Fixture::new();
    fixture.fill_photos(&format!("{TREE}; for name in $(seq 900); do echo $name > 2026/$name; done")).await;
    let from = fixture.save_photos(&fixture.open_folder().await).await;
    // Its own directory, since a Folder must not overlap the data directory.
    let disk = tempfile::tempdir().unwrap();
    let path = disk.path().display().to_string();
    fixture.shell(&format!(
        "truncate -s 32M image; mkfs.ext4 -q image; mount -o loop image {path}; rmdir {path}/lost+found"
    ));
    let into = Destination::Folder(FolderRef { path: Some(path.clone()), ..super::photos() });
    let result = hearth_contracts::backups::finish(
        &*fixture.backends.transfers,
        &Work::RestoreFiles { from, into, selection: Selection::All, keep_changed_as: None },
    )
    .await;
    let differences = fixture.shell(&format!("diff <(describe {PHOTOS} | grep -av ' d ') <(describe {path} | grep -av ' d ') || true; umount {path}"));
    assert!(matches!(result, hearth_backends::transfers::Transfer::Done(_)));
    assert_eq!(differences, "");
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_damage_costs_only_the_damaged_file() {
    let fixture = Fixture::new();
    fixture.fill_photos("for name in a b c; do head -c 3000000 /dev/urandom > $name; done").await;
    let target = fixture.open_folder().await;
    let from = fixture.save_photos(&target).await;
    fixture.shell(&format!(
        "cp -a {PHOTOS} expected; for name in a b c; do echo live > {PHOTOS}/$name; done
         pack=$(ls -S repository/data/*/* | head -1); printf damage | dd of=$pack bs=1 seek=1000 conv=notrunc status=none"
    ));
    assert!(fixture.fail(super::check(&target, 100)).await.contains("are damaged"));
    let report = fixture.complete(restore_photos(&from, &[])).await;
    let damaged = report.unreadable[0].split(':').next().unwrap();
    let restored = fixture.shell(&format!(
        "for name in a b c; do if cmp -s expected/$name {PHOTOS}/$name; then echo $name; fi; done"
    ));
    assert_eq!((restored.lines().count(), &*fixture.shell(&format!("cat {PHOTOS}/{damaged}"))), (2, "live"));
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_restores_live_file_with_bad_sector() {
    let fixture = Fixture::new();
    fixture.fill_photos("true").await;
    fixture.shell(&format!(
        "truncate -s 120M image; mkfs.btrfs -q image; mount -o loop image {PHOTOS}
         head -c 70000 /dev/urandom > expected; cp expected {PHOTOS}/beach"
    ));
    let from = fixture.save_photos(&fixture.open_folder().await).await;
    fixture.shell(&format!(
        r#"umount {PHOTOS}
           python3 -c "image = open('image', 'r+b'); image.seek(image.read().index(open('expected', 'rb').read()[8192:8300])); image.write(b'bad')"
           mount -o loop image {PHOTOS}; if cat {PHOTOS}/beach > /dev/null 2>&1; then exit 1; fi"#
    ));
    let report = fixture.complete(restore_photos(&from, &[])).await;
    assert_eq!((report.unreadable, report.kept_files), (vec![], 1));
    fixture.shell(&format!("cmp expected {PHOTOS}/beach"));
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_restores_each_name_of_a_changed_file() {
    let fixture = Fixture::new();
    fixture.fill_photos("for name in a c e; do echo saved > $name; done; ln a b; ln c d; ln e f").await;
    let from = fixture.save_photos(&fixture.open_folder().await).await;
    fixture.shell(&format!("cd {PHOTOS}; echo spoilt > a; rm d; echo replaced > d"));
    let report = fixture.complete(restore_photos(&from, &[])).await;
    assert_eq!((report.unreadable, report.kept_files), (vec![], 3));
    assert_eq!(fixture.shell(&format!("cat {PHOTOS}/? | uniq")), "saved");
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_damaged_file_returns_under_none_of_its_names() {
    let fixture = Fixture::new();
    fixture.fill_photos("head -c 30000000 /dev/urandom > film; mkdir seen; ln film seen/film").await;
    let from = fixture.save_photos(&fixture.open_folder().await).await;
    fixture.shell(&format!(
        "find {PHOTOS} -mindepth 1 -delete; pack=$(ls -S repository/data/*/* | head -1)
         printf damage | dd of=$pack bs=1 seek=9000000 conv=notrunc status=none"
    ));
    let report = fixture.complete(restore_photos(&from, &[])).await;
    assert!(report.unreadable.iter().any(|it| it.starts_with("seen/film: ")), "{:?}", report.unreadable);
    assert_eq!(fixture.shell(&format!("find {PHOTOS} -type f")), "");
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_refuses_folder_with_another_directory_mounted_in_it() {
    let fixture = Fixture::new();
    fixture.fill_photos("mkdir album").await;
    let target = fixture.open_folder().await;
    fixture.shell(&format!("mount --bind {PHOTOS}/album {PHOTOS}/album"));
    fixture.complete(upload_photos(&target)).await;
    fixture.shell(&format!("umount {PHOTOS}/album; mkdir album; mount --bind album {PHOTOS}/album"));
    assert!(fixture.fail(upload_photos(&target)).await.contains("would hold as empty"));
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_refuses_folder_that_holds_its_backups() {
    let fixture = Fixture::new();
    fixture.fill_photos("true").await;
    let target = fixture
        .open(super::target(&serde_json::json!({ "folder": fixture.path(PHOTOS).join("backups") })))
        .await;
    assert!(fixture.fail(upload_photos(&target)).await.contains("contains the backups themselves"));
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_restores_only_missing_files_on_request() {
    let fixture = Fixture::new();
    fixture.fill_photos("mkdir a; for name in a/edited a/deleted; do echo saved > $name; done").await;
    let from = fixture.save_photos(&fixture.open_folder().await).await;
    fixture.shell(&format!("cd {PHOTOS}; echo edit > a/edited; rm a/deleted"));
    let (into, selection) = (Destination::Folder(super::photos()), Selection::Missing);
    fixture.complete(Work::RestoreFiles { from, into, selection, keep_changed_as: None }).await;
    assert_eq!(fixture.shell(&format!("cat {PHOTOS}/a/*")), "saved\nedit");
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_snapshot_with_unreadable_files_is_marked() {
    let fixture = Fixture::new();
    let target = fixture.open_folder().await;
    fixture.fill_photos("echo saved > good").await;
    fixture.save_photos(&target).await;
    // A disk with a damaged inode.
    fixture.shell(&format!(
        "truncate -s 8M image; mkfs.ext4 -q image; mount -o loop,errors=continue image {PHOTOS}; cd {PHOTOS}
         echo saved > good; echo lost > bad; cd - > /dev/null; umount {PHOTOS}
         debugfs -w -R 'clri bad' image 2> /dev/null; mount -o loop,errors=continue image {PHOTOS}"
    ));
    let report = fixture.complete(upload_photos(&target)).await;
    assert!(report.unreadable[0].starts_with("bad: "), "{:?}", report.unreadable);
    let listed = fixture.backends.repositories.list(&target).await.unwrap();
    assert_eq!(Vec::from_iter(listed.iter().map(|it| it.is_incomplete)), [false, true]);
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_finds_one_path_in_each_snapshot() {
    let fixture = Fixture::new();
    // A search prints more than is read for this directory.
    fixture.fill_photos(&format!("{TREE}; mkdir many; cd many; seq -f %0200g 40000 | xargs touch")).await;
    let target = fixture.open_folder().await;
    let first = fixture.save_photos(&target).await.snapshot;
    fixture.shell(&format!("cd {PHOTOS}; echo edit > 2026/edited.jpg; rm -r odd*"));
    let snapshots = [fixture.save_photos(&target).await.snapshot, first];
    let (directory, link) = (Some((true, false, 0)), Some((false, true, 0)));
    let file = |bytes| Some((false, false, bytes));
    for (path, expected) in [
        ("2026/edited.jpg", [file(5), file(70_000)]),
        ("odd [1]*/a?\\ b ", [None, file(70_000)]),
        ("odd [1]*", [None, directory]),
        ("many", [directory, directory]),
        ("link", [link, link]),
        ("20*", [None, None]),
    ] {
        let found = fixture.backends.repositories.find(&target, &snapshots, path).await.unwrap();
        let found = found.into_iter().map(|it| it.map(|it| (it.is_directory, it.is_special, it.bytes)));
        assert_eq!(Vec::from_iter(found), expected, "{path}");
    }
    assert!(fixture.backends.repositories.find(&target, &snapshots, "../hearth").await.is_err());
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_restore_and_backup_spare_the_recycle_bins() {
    let fixture = Fixture::new();
    fixture.shell(
        "mkdir disk; mount -t tmpfs -o size=100M disk disk
         for name in folders instances repository; do mkdir -p $name disk/$name; mount --bind disk/$name $name; done",
    );
    fixture.fill_photos("head -c 6M /dev/urandom >film").await;
    let target = fixture.open_quick_folder().await;
    let from = fixture.save_photos(&target).await;
    fixture.backends.folders.mount(&photos(), "").await.unwrap();
    fixture.shell(&format!(
        "bin='{PHOTOS}/#recycle/Last 30 days'; mkdir -p \"$bin\"; echo deleted >\"$bin/photo\"; rm {PHOTOS}/film
         fallocate -l $(($(df --output=avail disk | tail -1) - 14 * 1024))K disk/filler"
    ));
    for work in [restore_photos(&from, &["film"]), upload_photos(&target)] {
        let message = fixture.fail(work).await;
        assert!(message.contains("would purge the recycle bins"), "{message}");
        fixture.shell("test $(df --output=avail disk | tail -1) -gt $((13 * 1024))");
    }
    fixture.shell(&format!("rm -r '{PHOTOS}/#recycle'"));
    fixture.complete(restore_photos(&from, &["film"])).await;
    fixture.shell(&format!("test -s {PHOTOS}/film"));
}
