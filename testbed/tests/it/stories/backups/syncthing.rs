//! Real Syncthing is restored, and a second device keeps its newer files.
//!
//! The device is a service of the same app whose data is not backed up. The app has no internet access, because Syncthing
//! calls public servers.

use std::fs;

use serde_json::{Value, json};

use crate::test_server::{TestServer, app, on_real};

const IMAGE: &str = "hearth/app-syncthing:2";

async fn call(server: &TestServer, service: &str, path: &str, body: Option<Value>) -> Value {
    let (url, body) = (format!("http://127.0.0.1:8384/rest/{path}"), body.map(|it| it.to_string()));
    let mut command = vec!["curl", "-fsS", "-H", "X-API-Key: key", url.as_str()];
    command.extend(body.iter().flat_map(|body| ["-d", body.as_str()]));
    let container = server.docker_name(&format!("sync-{service}"));
    let (code, output) = server.machine.real().unwrap().exec(&container, &command).await;
    assert_eq!(code, 0, "{output}");
    serde_json::from_str(&output).unwrap_or_default()
}

async fn install_paired(server: &TestServer) {
    let service = async |name: &str| {
        json!({
            "image": server.machine.real().unwrap().image_of(IMAGE, &format!("{name}:2")).await,
            "user": "1000:1000", "environment": { "STGUIAPIKEY": "key" },
            "volumes": [format!("./{name}:/var/syncthing"), format!("./{name}-files:/files")],
            "healthcheck": { "test": ["CMD", "curl", "-f", "127.0.0.1:8384/rest/noauth/health"], "interval": "1s", "retries": 100 },
        })
    };
    let mut sync =
        app("sync", &json!({ "syncthing": service("syncthing").await, "laptop": service("laptop").await }));
    sync["spec"]["slug"].take();
    sync["spec"]["mainService"] = "syncthing".into();
    sync["spec"]["permissions"] = json!({ "internet": false });
    let data = [("syncthing-files", "Files"), ("laptop", "Cache"), ("laptop-files", "Cache")];
    sync["spec"]["data"] =
        data.map(|(path, class)| json!({ "path": format!("./{path}"), "class": class })).into();
    server.install(&sync).await;
    for (own, other) in [("syncthing", "laptop"), ("laptop", "syncthing")] {
        let id = call(server, other, "system/status", None).await["myID"].take();
        let device = json!({ "deviceID": id, "addresses": [format!("tcp://{other}:22000")] });
        call(server, own, "config/devices", Some(device)).await;
        let folder =
            json!({ "id": "files", "path": "/files", "devices": [{ "deviceID": id }], "rescanIntervalS": 2 });
        call(server, own, "config/folders", Some(folder)).await;
    }
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_syncthing_restore_keeps_files_of_other_device() {
    let has_image = std::env::var_os("HEARTH_TEST_REAL_APPS").is_some();
    assert!(has_image, "the image of Syncthing is missing; `testbed/test --long` builds it");
    on_real(async |server| {
        install_paired(server).await;
        let [own, laptop] = ["syncthing-files", "laptop-files"].map(|path| server.data_path("sync", path));
        let wait_for = async |path: std::path::PathBuf, text: &str| {
            let has_text = async || fs::read_to_string(&path).ok().filter(|it| it == text);
            server.wait_for(&format!("{} has {text}", path.display()), has_text).await;
        };
        fs::write(own.join("edited"), "old").unwrap();
        fs::write(laptop.join("indexed"), "photo").unwrap();
        wait_for(laptop.join("edited"), "old").await;
        wait_for(own.join("indexed"), "photo").await;

        // The backup has an index that lists a file, but not that file.
        let (place, aside) = (tempfile::tempdir().unwrap(), own.with_file_name("aside"));
        server.cli(&["stop", "app/sync", "--wait"]).await;
        fs::rename(own.join("indexed"), &aside).unwrap();
        server.cli(&["backup", "add", "nas", "--folder", &place.path().display().to_string()]).await;
        server.cli(&["backup", "now", "app/sync"]).await;
        fs::rename(&aside, own.join("indexed")).unwrap();
        server.cli(&["start", "app/sync"]).await;
        fs::write(own.join("edited"), "newer").unwrap();
        wait_for(laptop.join("edited"), "newer").await;

        server.cli(&["stop", "app/sync", "--wait"]).await;
        for name in ["edited", "indexed"] {
            fs::remove_file(own.join(name)).unwrap();
        }
        server.cli(&["backup", "restore", "app/sync", "--yes"]).await;
        assert_eq!(fs::read_to_string(own.join("edited")).unwrap(), "old");
        server.cli(&["start", "app/sync"]).await;
        for directory in [&own, &laptop] {
            wait_for(directory.join("edited"), "newer").await;
            wait_for(directory.join("indexed"), "photo").await;
        }
    });
}
