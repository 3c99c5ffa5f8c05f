//! Faults of a move between machines.

use hearth_engine::Query;
use serde_json::json;

use super::{RootCause, machine, volume_data_dir};
use crate::test_server::{TestServer, web_app};

pub(super) async fn new_machine_lacks_a_device(server: &TestServer) -> RootCause {
    server.apply(&json!({ "apiVersion": "hearth.dev/v1", "kind": "Machine", "metadata": { "name": "attic" }, "spec": {} })).await;
    machine(server).plug_in_device("/dev/ttyUSB7");
    let mut app = web_app(server, "radio").await;
    app["spec"]["permissions"] = json!({ "devices": [{ "path": "/dev/ttyUSB7" }] });
    server.apply(&app).await;
    server.wait_for_summary("App", "radio", "Ready").await;
    app["spec"]["node"] = "attic".into();
    server.apply(&app).await;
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
