//! The contract of containers that are not Hearth's.

use std::sync::Arc;

use hearth_backends::other_containers::OtherContainer;
use hearth_contracts::originals::stopped_original_resumes_as_it_was;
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
