//! The files of a joined machine on their way to a repository.

use hearth_backends::relay::{Copied, Tree, copy_readable, copy_tree};
use hearth_backends::transfers::{BackupTree, Destination, Source, Work};
use hearth_backends::volumes::DataDir;

use super::{Fixture, label};

/// `bad` loses its inode. The others end in a read error: `compared` has an earlier copy, and `torn` has none.
const DAMAGE: &str = r#"
    photos=app/data/photos
    (cd instances/$photos; cp compared torn; touch compared; echo new > good)
    umount instances
    debugfs -w -R "clri $photos/bad" image
    for name in compared torn; do debugfs -w -R "sif $photos/$name block[DIND] 99999999" image; done
    mount -o loop,errors=continue image instances"#;

#[tokio::test]
async fn long_unreadable_files_stop_a_move_but_no_backup() {
    let (Some(joined), Some(first)) = (Fixture::new(), Fixture::new()) else { return };
    joined.shell(
        "truncate -s 32M image; mkfs.ext4 -q -b 1024 -O ^extent,^64bit image
         mount -o loop image instances; chmod 700 instances",
    );
    let photos = DataDir { instance: "app".into(), path: "photos".into() };
    joined.backends.volumes.create(&photos, "marker", None, None, None).await.unwrap();
    joined.shell("cd instances/app/data/photos; head -c 1M /dev/urandom > compared; echo old | tee bad good");
    let (from, to, owner) = (&joined.backends, &first.backends, "app@attic".to_owned());
    let live = Tree::Backup(BackupTree::Live(Destination::DataDir(photos.clone())));
    let kept = Tree::Backup(BackupTree::Kept { owner: owner.clone(), path: "photos".into() });
    assert_eq!(copy_tree((from, &live), (to, &kept), true, &drop).await, Ok(Copied::Complete));

    joined.shell(DAMAGE);
    let (copied, mut unreadable) = copy_readable((from, &live), (to, &kept), true, &drop).await.unwrap();
    assert_eq!(copied, Copied::Complete);
    unreadable.sort();
    let names = Vec::from_iter(unreadable.iter().filter_map(|it| it.split(':').next()));
    assert_eq!(names, ["bad", "compared", "torn"]);
    assert_eq!(first.shell("cd instances/.hearth-kept/*/*; ls; cat good"), "good\nnew");

    let target = first.open_folder().await;
    let source = Source::Kept { owner, paths: vec!["photos".into()], description: "{}".into(), unreadable };
    let upload = Work::Upload { target: target.clone(), label: label("app/album"), source };
    assert_eq!(first.complete(upload).await.unreadable.len(), 3);
    assert!(to.repositories.list(&target).await.unwrap()[0].is_incomplete);

    let (data, arriving) = (Tree::Data(photos.clone()), Tree::Arriving(photos));
    for is_in_use in [true, false] {
        let error = copy_tree((from, &data), (to, &arriving), is_in_use, &drop).await.unwrap_err();
        assert!(error.message().contains("bad: "), "{error}");
    }
}
