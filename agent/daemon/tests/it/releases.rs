//! The agent's store and state as an earlier release wrote them.

#[path = "../../../../testbed/released/unpack.rs"]
mod record;

use std::sync::Arc;

use hearth_agent::{Agent, Config};
use hearth_backends::Backends;
use hearth_engine::SystemClock;
use hearth_fake::Machine;

use self::record::{listed, unpack};

#[tokio::test]
async fn copies_of_objects_open_whole() {
    let record = unpack("62fcddb");
    let config = Config { data_dir: record.path().join("data"), ..Config::in_folder(record.path()) };
    let agent =
        Agent::open(config, Backends::of(Machine::new(Arc::new(SystemClock::start())))).await.unwrap();
    for plural in ["users", "folders", "shares", "volumes", "containers"] {
        let objects = listed(record.path(), &format!("apis+hearth.dev+v1+{plural}"));
        assert!(!objects.is_empty());
        for object in objects {
            let copy = agent.store.by_uid(object["metadata"]["uid"].as_str().unwrap());
            assert_eq!(copy.map(|copy| copy.spec().clone()).as_ref(), Some(&object["spec"]));
        }
    }
}
