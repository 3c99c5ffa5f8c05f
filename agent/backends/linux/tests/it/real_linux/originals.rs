//! Finding, reading and copying what other platforms have installed.

use std::fs;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, symlink};
use std::path::Path;

use hearth_backends::OtherFiles;
use hearth_backends::other_files::{OtherPath, ResolvedPath};
use hearth_linux::{LinuxFolders, LinuxOriginals};
use tempfile::TempDir;

use super::fixture::{Fixture, fixture};
use super::{create_data_dir, data_dir};

const UMBREL_APP: &str = "mnt/old/umbrel-os/home/umbrel/umbrel/app-data/notes";

fn write(path: &Path, text: &str) {
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, text).unwrap();
}

fn originals(fixture: &Fixture) -> (LinuxOriginals, TempDir) {
    let (top, own) = (TempDir::new().unwrap(), fixture.directory.path());
    for file in [
        "var/lib/casaos/apps/films/docker-compose.yml",
        "opt/runtipi/app-data/migrated/books/app.env",
        &format!("{UMBREL_APP}/umbrel-app.yml"),
        &format!("{UMBREL_APP}/data/deep/note"),
    ] {
        write(&top.path().join(file), "text");
    }
    let folders = LinuxFolders::new(own.to_owned(), own.join("mounts"));
    (LinuxOriginals::new(folders, fixture.volumes.clone()).below(top.path().to_owned()), top)
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn finds_installations_and_reads_only_theirs() {
    let fixture = fixture();
    let (originals, top) = originals(&fixture);
    let (root, app) = (top.path().display(), top.path().join(UMBREL_APP));
    let source = format!("umbrel:{}", app.display());
    let expected = [
        format!("casaos:{root}/var/lib/casaos/apps/films"),
        format!("runtipi:{root}/opt/runtipi/app-data/migrated/books"),
        source.clone(),
    ];
    assert_eq!(originals.list().await.unwrap(), expected);

    symlink(top.path().join("opt"), app.join("link")).unwrap();
    let inspect = async |path: &Path| originals.inspect(&source, path.to_str().unwrap()).await.unwrap();
    assert!(matches!(inspect(&app.join("data")).await, OtherPath::Directory { bytes: 4, .. }));
    for path in
        [app.join("link"), app.join("../../../../../../../opt"), top.path().join("opt"), fixture.outside()]
    {
        assert!(matches!(inspect(&path).await, OtherPath::Unusable(_)), "{path:?}");
    }
    let own = originals.inspect("compose:any", fixture.outside().to_str().unwrap()).await;
    assert!(matches!(own, Ok(OtherPath::Unusable(_))), "Hearth's own directory is never read");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn reads_no_link_and_no_hidden_part_of_a_home() {
    let fixture = fixture();
    let (originals, top) = originals(&fixture);
    let (originals, path) = (originals.without_links(), |name: &str| top.path().join(name));
    for file in
        ["home/anna/.ssh/key", "home/anna/music/song", "root/.docker/config", "big/ben/.ssh/key", "srv/a"]
    {
        write(&path(file), "text");
    }
    symlink(path("big/ben"), path("home/ben")).unwrap();
    symlink(path("srv"), path("movies")).unwrap();
    create_data_dir(&fixture).await;
    let closed =
        ["home", "home/anna", "home/anna/.ssh", "home/anna/.ssh/key", "root/.docker", "big/ben/.ssh"];
    for name in closed.into_iter().chain(["movies", "movies/a"]) {
        let (path, data_dir) = (path(name).display().to_string(), data_dir());
        assert!(matches!(originals.inspect("compose:a", &path).await, Ok(OtherPath::Unusable(_))), "{name}");
        let mut copied = originals.copy("compose:a", &path, &data_dir).await;
        while matches!(copied, Ok(Some(_))) {
            copied = originals.copy("compose:a", &path, &data_dir).await;
        }
        assert!(copied.is_err(), "{name}");
    }
    let music = originals.inspect("compose:a", path("home/anna/music").to_str().unwrap()).await;
    assert!(matches!(music, Ok(OtherPath::Directory { .. })));
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn resolves_only_links_that_no_app_can_have_made() {
    let fixture = fixture();
    let (originals, top) = originals(&fixture);
    let path = |name: &str| top.path().join(name).display().to_string();
    write(&top.path().join("media/readme"), "text");
    let own = fixture.directory.path().join("link").display().to_string();
    for (link, target) in [
        ("data", "opt/../srv"),
        ("films", "media/movies"),
        ("media/movies", "../opt"),
        ("keys", "/etc"),
        ("loop", "loop"),
        (own.as_str(), "/srv"),
    ] {
        symlink(target, path(link)).unwrap();
    }
    for (name, expected) in [
        ("data/absent", ResolvedPath::Path(path("srv/absent"))),
        ("media/readme", ResolvedPath::Path(path("media/readme"))),
        ("films/old", ResolvedPath::UntrustedLink(path("media/movies"))),
        (own.as_str(), ResolvedPath::UntrustedLink(own.clone())),
        ("keys/nginx", ResolvedPath::Path(path("keys/nginx"))),
        ("loop", ResolvedPath::Path(path("loop"))),
    ] {
        assert_eq!(originals.resolve(&path(name), &[path("media")]).await, Ok(expected), "{name}");
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn copies_owners_and_modes_and_only_once() {
    let fixture = fixture();
    let (originals, top) = originals(&fixture);
    let from = top.path().join(UMBREL_APP).join("data");
    for (name, mode) in [("", 0o750), ("deep/note", 0o640)] {
        std::os::unix::fs::chown(from.join(name), Some(70), Some(71)).unwrap();
        fs::set_permissions(from.join(name), fs::Permissions::from_mode(mode)).unwrap();
    }
    create_data_dir(&fixture).await;
    let (to, data_dir) = (fixture.path(&data_dir()), data_dir());
    let copy = async || {
        while originals.copy("compose:notes", from.to_str().unwrap(), &data_dir).await.unwrap().is_some() {}
    };
    copy().await;
    for name in ["", "deep", "deep/note"] {
        let [copied, original] = [&to, &from]
            .map(|it| it.join(name).metadata().map(|it| (it.uid(), it.gid(), it.mode())).unwrap());
        assert_eq!(copied, original, "{name}");
    }
    write(&to.join("deep/note"), "newer");
    copy().await;
    assert_eq!([to, from].map(|it| fs::read_to_string(it.join("deep/note")).unwrap()), ["newer", "text"]);
}
