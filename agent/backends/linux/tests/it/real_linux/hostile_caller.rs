//! Calls that no controller makes, but a compromised server could.

use hearth_backends::Folders;
use hearth_backends::folders::FolderRef;
use hearth_linux::LinuxFolders;

use super::*;

fn is_rejected<T>(result: Result<T, BackendError>) -> bool {
    result.is_err_and(|error| matches!(error, BackendError::Rejected(_)))
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn parent_of_data_directory_never_becomes_one() {
    let Fixture { directory, volumes } = fixture();
    let volumes = volumes.with_former_paths(directory.path().join("parents"));
    let [top, middle, inner] =
        ["a", "a/b", "a/b/c"].map(|path| DataDir { instance: "app".into(), path: path.into() });
    volumes.create(&inner, MARKER, None, None, None).await.unwrap();
    assert!(is_rejected(volumes.adopt(&top, None, MARKER).await));

    volumes.remove(&inner, MARKER).await.unwrap();
    assert!(is_rejected(volumes.create(&top, MARKER, None, None, None).await));
    assert!(is_rejected(volumes.create(&middle, MARKER, None, None, None).await));
    // A failed attempt leaves `a` as a directory without a marker.
    assert!(is_rejected(volumes.create(&inner, "", None, None, None).await));
    assert!(is_rejected(volumes.adopt(&top, None, MARKER).await));
    volumes.create(&inner, MARKER, None, None, None).await.unwrap();
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn data_directory_never_becomes_a_parent() {
    let Fixture { directory, volumes } = fixture();
    let volumes = volumes.with_former_paths(directory.path().join("parents"));
    let at = |path: &str| DataDir { instance: "app".into(), path: path.into() };
    // The same path may be used again.
    for (former, inner) in [("a", "a/b"), ("a", "a/b/c"), ("b/c", "b/c/d")] {
        volumes.create(&at(former), MARKER, None, None, None).await.unwrap();
        volumes.remove(&at(former), MARKER).await.unwrap();
        assert!(is_rejected(volumes.create(&at(inner), MARKER, None, None, None).await), "{inner}");
        assert_eq!(volumes.inspect(&at(former)).await.unwrap(), DataDirState::Absent);
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn changed_markers_do_not_let_data_directories_nest() {
    let Fixture { directory, volumes: unguarded } = fixture();
    let volumes = unguarded.clone().with_former_paths(directory.path().join("parents"));
    let at = |path: &str| DataDir { instance: "app".into(), path: path.into() };
    volumes.create(&at("new"), MARKER, None, None, None).await.unwrap();
    unguarded.create(&at("old"), MARKER, None, None, None).await.unwrap();
    volumes.inspect(&at("old")).await.unwrap();
    for (outer, inner) in [("new", "new/b"), ("old", "old/b")] {
        // Leaves what an app can: no marker on its directory, and one on a directory inside.
        unguarded.remove(&at(outer), MARKER).await.unwrap();
        assert!(is_rejected(volumes.create(&at(inner), MARKER, None, None, None).await), "{inner}");
        unguarded.create(&at(inner), MARKER, None, None, None).await.unwrap();
        assert!(matches!(volumes.inspect(&at(inner)).await, Ok(DataDirState::Unsafe(_))), "{inner}");
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn folder_names_cannot_leave_their_directory() {
    let directory = tempfile::tempdir().unwrap();
    let folders = LinuxFolders::new(directory.path().join("data"), directory.path().join("mounts"));
    for (namespace, name, path) in [("/", "etc", None), ("a", "../..", None), ("a", "b", Some("/mnt/../etc"))]
    {
        let folder = FolderRef { namespace: namespace.into(), name: name.into(), path: path.map(Into::into) };
        assert!(is_rejected(folders.inspect(&folder, &[].into()).await), "{folder:?}");
    }
}
