//! Files that try to get more from an import than an admin is shown.

use std::fs;
use std::path::Path;

use hearth_charts::import::{read_from_disk, sibling_files};
use hearth_charts::package::Need;

use super::{admitted, files, imported};

#[test]
fn hostile_file_requests_only_what_it_names() {
    for entry in fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/hostile")).unwrap() {
        let text = fs::read_to_string(entry.unwrap().path()).unwrap();
        let Some(package) = imported(&text, &[]).package else { continue };
        // The compose file alone stays in the sandbox.
        admitted(&package);
        let requested = package.file.spec.permissions;
        let devices = requested.devices.iter().map(|device| device.path.as_str());
        assert!(devices.clone().all(|path| hearth_meta::DeviceClass::of(path).is_some()), "{text}");
        // The Folder for a share only exists if an admin has added it for that share.
        let folders = requested.folders.iter().filter_map(|it| match it.folder.starts_with("share-") {
            true => Some("type: nfs"),
            false => it.folder.rsplit('/').next(),
        });
        let mut names = devices
            .map(|path| if hearth_meta::DeviceClass::is_cdi_name(path) { "gpu" } else { path })
            .chain(requested.capabilities.iter().map(|capability| capability.name.as_str()))
            .chain(folders)
            .chain(requested.host_network.iter().map(|_| "network_mode"));
        assert!(names.all(|name| text.contains(name)), "{text}");
        let offers_only =
            requested.apps.iter().all(|app| app.need == Need::Optional && text.contains("external"));
        assert!(requested.ports.is_empty() && offers_only, "{text}");
    }
}

#[test]
fn reads_no_sibling_outside_the_folder() {
    let compose = "services: {a: {image: a, env_file: [../key, /etc/hostname, '%2e%2e/key', 'http://a/b', link.env], \
                   volumes: ['./up:/up', './a/../../key.txt:/a.txt']}}";
    let names = sibling_files("compose.yml", &files(compose, &[]));
    assert!(names.contains(&"link.env".to_owned()) && !names.concat().contains('/'), "{names:?}");
    let outer = tempfile::tempdir().unwrap();
    let folder = outer.path().join("app");
    fs::create_dir(&folder).unwrap();
    fs::write(outer.path().join("key"), "A=private").unwrap();
    fs::write(folder.join("compose.yml"), compose).unwrap();
    std::os::unix::fs::symlink("../key", folder.join("link.env")).unwrap();
    std::os::unix::fs::symlink("..", folder.join("up")).unwrap();
    assert!(read_from_disk(&folder).unwrap().files.values().all(|content| content != b"A=private"));
}

#[test]
fn rejects_metadata_that_expands_without_end() {
    let levels = |start: &str| {
        (1..10)
            .map(|n| format!("{start}a{n}=\"{}\"\n", format!("${{a{}}}", n - 1).repeat(50)))
            .collect::<String>()
    };
    let compose = "services: {app_proxy: {}, a: {image: a, environment: [A=$a9]}}";
    for (name, text) in [
        ("template.toml", format!("config.env = ['a9=${{a9}}']\n[variables]\na0='x'\n{}", levels(""))),
        ("exports.sh", format!("export a0=x\n{}", levels("export "))),
        (".env", format!("a0=x\n{}", levels(""))),
    ] {
        assert!(imported(compose, &[(name, &text)]).package.is_none(), "{name}");
    }
}

#[test]
fn texts_of_the_author_cannot_control_the_terminal() {
    let outcome =
        imported(r#"{services: {a: {image: a, devices: ["/dev/\e[2J"]}}, x-casaos: {title: "a\e[8m"}}"#, &[]);
    assert!(!format!("{:?} {:?}", outcome.report, outcome.package.unwrap().file).contains("\\u{1b}"));
}

#[test]
fn takes_no_hidden_files_of_a_home_folder() {
    let home = tempfile::tempdir().unwrap();
    fs::create_dir(home.path().join(".ssh")).unwrap();
    std::os::unix::fs::symlink(".ssh", home.path().join("link")).unwrap();
    for name in [".ssh/key", ".netrc", ".env.db"] {
        fs::write(home.path().join(name), "A=private").unwrap();
    }
    for (field, is_allowed) in [
        ("volumes: ['./.ssh:/a']", false),
        ("volumes: ['./link/key:/a']", false),
        ("env_file: .netrc", false),
        ("env_file: .env.db, volumes: ['./.data:/a']", true),
    ] {
        fs::write(home.path().join("compose.yml"), format!("services: {{a: {{image: a, {field}}}}}"))
            .unwrap();
        assert_eq!(read_from_disk(home.path()).is_ok(), is_allowed, "{field}");
    }
}
