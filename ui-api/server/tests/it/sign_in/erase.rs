//! Erasing a drive for backups.

use axum::http::Method;
use hearth_engine::{Key, Query};
use hearth_kinds::{BackupTarget, Disk, Erasure};
use serde_json::{Value, json};

use super::{Household, ok, until};

const ERASE: &str = "/hearth/v1/storage/erase";

async fn request(home: &Household, device: &str) -> Value {
    let storage = ok(home.root.get("/hearth/v1/storage").await);
    let drive = storage["drives"].as_array().unwrap().iter().find(|it| it["device"] == device).unwrap();
    let end = &drive["serial"].as_str().unwrap()[5..];
    let drive = json!({ "device": device, "fingerprint": drive["fingerprint"], "serialEnd": end });
    json!({ "disk": "usb", "forBackups": true, "drives": [drive] })
}

#[tokio::test(flavor = "multi_thread")]
async fn blank_drive_gets_the_first_backup_and_is_no_disk() {
    let home = Household::start().await;
    let (store, good) = (&home.running.store, request(&home, "/dev/sdc").await);
    for (field, value) in
        [("/drives/0/fingerprint", json!("other")), ("/disk", json!("No Name")), ("/drives", json!([]))]
    {
        let mut bad = good.clone();
        *bad.pointer_mut(field).unwrap() = value;
        assert_eq!(home.root.post(ERASE, &bad).await.code, 422, "{field}");
    }
    assert_eq!(home.root.post(ERASE, &request(&home, "/dev/sda").await).await.code, 422);
    assert!(store.list(&Query::of::<BackupTarget>()).items.is_empty());

    ok(home.root.post(ERASE, &good).await);
    until(|| store.get(&Key::new("BackupTarget", "", "usb")).unwrap().status()["lastSuccess"].is_object())
        .await;
    assert!(store.list(&Query::of::<Disk>()).items.is_empty());
    let mut again = request(&home, "/dev/sdc").await;
    again["disk"] = "second".into();
    assert!(home.root.post(ERASE, &again).await.text.contains("holds a Disk or backups"));
}

#[tokio::test(flavor = "multi_thread")]
async fn disk_of_another_machine_is_not_erased() {
    let home = Household::start().await;
    let machine = json!({ "apiVersion": "hearth.dev/v1", "kind": "Machine", "metadata": { "name": "attic" }, "spec": {} });
    ok(home.root.post("/apis/hearth.dev/v1/machines", &machine).await);
    let spec = json!({ "uuid": hearth_fake::FILMS_UUID, "node": "attic" });
    let disk = json!({ "apiVersion": "hearth.dev/v1", "kind": "Disk", "metadata": { "name": "tank" }, "spec": spec });
    ok(home.root.post("/apis/hearth.dev/v1/disks", &disk).await);
    let refused = home.root.post(ERASE, &request(&home, "/dev/sdb").await).await;
    assert!(refused.code == 422 && refused.text.contains("holds a Disk"), "{}", refused.text);
}

#[tokio::test(flavor = "multi_thread")]
async fn target_waits_for_its_erasure_and_can_be_cancelled() {
    let home = Household::start().await;
    let store = &home.running.store;
    let pause = async |until: Value| {
        let paused = json!({ "metadata": { "annotations": { "hearth.dev/paused-until": until } } });
        ok(home.root.merge("/api/v1/namespaces/system", &paused).await);
    };
    pause(json!("2099-01-01T00:00:00Z")).await;
    ok(home.root.post(ERASE, &request(&home, "/dev/sdc").await).await);
    // Another drive takes the place of the one that was shown.
    home.machine.plug_drive("FAKE-91AA", None);
    home.machine.plug_drive("OTHER-91AA", Some("/dev/sdc"));
    pause(Value::Null).await;
    let reason = |kind, name| store.get(&Key::new(kind, "", name)).unwrap().status()["reason"].clone();
    until(|| {
        reason("Erasure", "backups-usb") == "EraseFailed"
            && reason("BackupTarget", "usb") == "DependencyNotReady"
    })
    .await;
    ok(home.root.send(Method::DELETE, "/apis/hearth.dev/v1/backuptargets/usb", &[], "").await);
    until(|| store.list(&Query::of::<Erasure>()).items.is_empty()).await;
}
