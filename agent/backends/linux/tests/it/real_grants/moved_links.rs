//! Moving a directory to a share on another disk keeps the hard links inside it.

use hearth_backends::files::{FilePath, FileRef, FileTop};
use hearth_backends::folders::FolderRef;
use hearth_backends::{FileChanges as _, Folders as _};
use hearth_linux::LinuxFiles;

use super::Fixture;

#[tokio::test]
#[ignore = "needs the real machine"]
async fn move_to_another_disk_keeps_hard_links() {
    let fixture = Fixture::new();
    let mut places = Vec::new();
    for (name, mode) in [("source", 755), ("target", 775)] {
        assert!(fixture.shell(&format!("mkdir {name}; mount -t tmpfs -o mode={mode},size=5M disk {name}")));
        let path = Some(fixture.directory.path().join(name).display().to_string());
        let folder = FolderRef { namespace: "household".into(), name: name.into(), path };
        fixture.folders.mount(&folder, "").await.unwrap();
        let top = FileTop::Shared { folder, subfolder: String::new() };
        places.push(FileRef { top, path: FilePath::default().join("media").unwrap() });
    }
    assert!(fixture.shell(
        "umask 022; mkdir -p source/media/downloads source/media/movies; cd source/media
         head -c 3M /dev/urandom > downloads/f; ln downloads/f movies/1; ln downloads/f movies/2"
    ));
    assert_eq!(LinuxFiles::new(fixture.folders.clone()).move_to(&places[0], &places[1]).await, Ok(0));
    // The file also gets the permissions of its new share.
    assert!(
        fixture
            .shell("test ! -e source/media && test \"$(stat -c '%h %a' target/media/movies/1)\" = '3 664'")
    );
}
