//! A deleted folder returns under its name, whatever else has that name in the recycle bin.

use hearth_backends::files::TRASH;
use hearth_backends::{FileChanges, Folders};
use hearth_contracts::shared_files::at;
use hearth_linux::LinuxFiles;

use super::Fixture;

#[tokio::test]
#[ignore = "needs the real machine"]
async fn folder_returns_whatever_has_its_name_in_the_bin() {
    let (fixture, top) = (Fixture::new(), at(""));
    let (files, (folder, _)) = (LinuxFiles::new(fixture.folders.clone()), top.shared().unwrap());
    fixture.folders.create(folder, &["movies".into()]).await.unwrap();
    fixture.folders.mount(folder, "movies").await.unwrap();
    let shell = |script: &str| {
        let script = format!("cd data/folders/household/media/movies; bin='{TRASH}'; {script}");
        assert!(fixture.shell(&script), "{script}");
    };
    let emptied_parents = r#"mkdir -m 777 "$bin/Taxes" "$bin/Taxes/2026""#;
    let displace = r#"mv Taxes "$bin/Copy #1 of Taxes""#;
    let emptied_folder =
        r#"mkdir -m 750 "$bin/Taxes" "$bin/Taxes/2026"; touch "$bin/Taxes/2026/a"; rm "$bin/Taxes/2026/a""#;
    for (setup, deleted_as) in [
        (emptied_parents.to_owned(), Some("Taxes")),
        (format!(r#"{emptied_parents}; mv Taxes/2026/a "$bin/Taxes/2026""#), Some("Copy #1 of Taxes")),
        (emptied_folder.to_owned(), Some("Copy #1 of Taxes")),
        // Bins in which the folder has a version prefix already, before and after the upkeep has removed the parents.
        (format!("{emptied_parents}; {displace}"), None),
        (displace.to_owned(), None),
    ] {
        shell(
            r#"mkdir -p "$bin"; chmod 700 "$bin"; mkdir -m 750 Taxes Taxes/2026; touch Taxes/2026/a Taxes/b"#,
        );
        shell(&setup);
        if let Some(name) = deleted_as {
            assert_eq!(files.recycle(&at("Taxes")).await, Ok(at(&format!("{TRASH}/{name}")).path), "{setup}");
        }
        assert_eq!(files.restore(&at(&format!("{TRASH}/Taxes"))).await, Ok(at("Taxes").path), "{setup}");
        shell(r#"test $(stat -c %a Taxes) = 750; rm Taxes/2026/a Taxes/b; rmdir Taxes/2026 Taxes "$bin""#);
    }
}
