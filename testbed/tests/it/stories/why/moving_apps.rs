//! Faults of a move between machines.

use hearth_engine::{Object, Query, WriteOptions};
use serde_json::json;

use super::{RootCause, machine, volume_data_dir};
use crate::test_server::{TestServer, web_app};

/// Admission refuses an unknown machine, so it is written as if that had been removed afterwards.
pub(super) async fn new_machine_is_removed(server: &TestServer) -> RootCause {
    server.install(&web_app(server, "radio").await).await;
    let send_away = |stored: &Object| {
        let mut app = stored.clone();
        app.body["spec"]["node"] = "attic".into();
        Ok(app)
    };
    let key = server.find("App", "radio").unwrap().key();
    server.store().update(&key, &WriteOptions::controller("test"), send_away).await.unwrap();
    let find = async || server.store().list(&Query::of::<hearth_kinds::Move>()).items.pop();
    let name = &*format!("move/{}", server.wait_for("the move begins", find).await.name()).leak();
    (name, name)
}

pub(super) async fn app_has_left_its_data(server: &TestServer) -> RootCause {
    let data = volume_data_dir();
    hearth_backends::Volumes::create(machine(server), &data, "old", None, None, None).await.unwrap();
    let spec = json!({ "app": "films", "instance": data.instance, "from": "main", "to": "attic", "leftBehind": true });
    let metadata = json!({ "name": "films", "namespace": "household" });
    server
        .apply(&json!({ "apiVersion": "hearth.dev/v1", "kind": "Move", "metadata": metadata, "spec": spec }))
        .await;
    ("move/films", "move/films")
}
