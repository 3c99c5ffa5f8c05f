//! The contract of containers that are not Hearth's.

use std::sync::Arc;

use hearth_backends::other_containers::OtherContainer;
use hearth_contracts::originals::{caller_is_a_neighbour_while_it_runs, stopped_original_resumes_as_it_was};
use hearth_engine::SystemClock;
use hearth_fake::Machine;
use serde_json::json;

#[tokio::test]
async fn other_containers_keep_their_contract() {
    let machine = Machine::new(Arc::new(SystemClock::start()));
    let container = json!({
        "Name": "/notes", "State": { "Running": true }, "Mounts": [{ "Source": "/opt/notes" }],
        "HostConfig": { "RestartPolicy": { "Name": "always" } },
    });
    let containers = vec![OtherContainer { container, ..OtherContainer::default() }];
    machine.change_originals(|originals| originals.containers.insert("container:notes".into(), containers));
    stopped_original_resumes_as_it_was(&machine, "container:notes", "/opt/notes").await;
}

#[tokio::test]
async fn neighbours_keep_their_contract() {
    let machine = Machine::new(Arc::new(SystemClock::start()));
    for (name, variable) in [("reader", "DB_HOST=rows"), ("rows", "TZ=UTC")] {
        let container = json!({
            "Name": format!("/{name}"), "State": { "Running": true }, "Config": { "Env": [variable] },
            "NetworkSettings": { "Networks": { "shared": {} } },
        });
        let containers = vec![OtherContainer { container, ..OtherContainer::default() }];
        machine.change_originals(|originals| {
            originals.containers.insert(format!("container:{name}"), containers)
        });
    }
    caller_is_a_neighbour_while_it_runs(&machine, "reader", "rows").await;
}
