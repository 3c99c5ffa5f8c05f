//! A hostile server that wants a file system repaired.

use hearth_engine::Object;
use serde_json::{Value, json};

use super::Fixture;

const UUID: &str = "9b2e61d4-30c7-4f58-a1e9-6d04c8b7f253";

fn check(uid: &str, change: &Value) -> Object {
    let mut spec = json!({ "disk": "tank", "uuid": UUID });
    change.as_object().into_iter().flatten().for_each(|(field, value)| spec[field] = value.clone());
    let metadata = json!({ "name": "tank", "uid": uid });
    Object::from_typed(
        &json!({ "apiVersion": "hearth.dev/v1", "kind": "DiskCheck", "metadata": metadata, "spec": spec }),
    )
}

#[tokio::test]
async fn approval_of_a_check_covers_nothing_else() {
    let fixture = Fixture::new(false).await;
    let (approvals, options) = (&fixture.approvals, hearth_engine::WriteOptions::controller("test"));
    let asked = approvals.store.mirror(check("first", &json!({})), &options).await.unwrap();
    assert!(approvals.check(&asked).is_err());
    approvals.approve(&approvals.list().pending, "root").await.unwrap();
    assert_eq!(approvals.check(&asked), Ok(()));

    let other_disk = json!({ "uuid": UUID.replace('9', "1") });
    for change in [json!({ "discardJournal": true }), json!({ "despiteFailingDrive": true }), other_disk] {
        assert!(approvals.check(&check("first", &change)).is_err(), "{change}");
    }
    assert!(approvals.check(&check("second", &json!({}))).is_err(), "it is not repeated");
}

#[tokio::test]
async fn approval_is_kept_where_other_versions_pass_over_it() {
    let fixture = Fixture::new(false).await;
    let (approvals, options) = (&fixture.approvals, hearth_engine::WriteOptions::controller("test"));
    let asked = approvals.store.mirror(check("first", &json!({})), &options).await.unwrap();
    approvals.approve(&approvals.list().pending, "root").await.unwrap();

    let path = fixture.directory.path().join("approvals.json");
    let mut stored: Value = serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap();
    assert_eq!(stored["approved"], json!([]));
    stored["alsoApproved"].as_array_mut().unwrap().push(json!({ "privilege": "OfALaterVersion" }));
    std::fs::write(&path, stored.to_string()).unwrap();
    let (store, backends) = (approvals.store.clone(), fixture.backends.clone());
    let reopened =
        crate::approvals::Approvals::open(fixture.directory.path(), store, backends, false).unwrap();
    assert_eq!(reopened.check(&asked), Ok(()));
}
