//! The machine's own kinds and an app with grants become ready although each call of their backends fails or loses its reply.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use hearth_backends::host::Listener;
use hearth_backends::{BackendError, Op};
use hearth_kinds::permissions::Protocol;
use hearth_simulation::crash::Change;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use crate::crash::crash_everywhere;
use crate::manifests::{RADIO_STICK, object, radio};
use crate::schedule::CALLS_OF_RADIO;
use crate::settling::settled;

fn objects() -> Vec<Value> {
    vec![
        object("Folder", "films", &json!({})),
        object("Disk", "tank", &json!({ "uuid": hearth_fake::FILMS_UUID })),
        object("Share", "films", &json!({ "folder": "films" })),
        object("HomeNetwork", "home", &json!({ "reach": "Home" })),
        object("HostFile", "journal-size", &json!({ "maxMebibytes": 100 })),
        object("HostUnit", "fstrim.timer", &json!({ "enabled": true })),
    ]
}

#[test]
fn host_kinds_become_ready_despite_failing_calls() {
    for fault in [Fault::Error(BackendError::Unavailable("connection refused".into())), Fault::ReplyLost] {
        let mut simulation = settled(91);
        let calls: Rc<RefCell<BTreeMap<Op, usize>>> = Rc::default();
        let counted = calls.clone();
        simulation.faults = Box::new(move |operation| {
            let Operation::Call(op, _) = operation else { return Fault::None };
            let count = *counted.borrow_mut().entry(*op).and_modify(|count| *count += 1).or_insert(1);
            if count <= 2 { fault.clone() } else { Fault::None }
        });
        simulation.machine.plug_in_device(RADIO_STICK);
        let listener = Listener { address: [0, 0, 0, 0].into(), port: 9000, protocol: Protocol::Tcp };
        simulation.machine.start_listener("icecast", listener);
        simulation.after(Duration::from_secs(600), |simulation| simulation.machine.stop_listener("icecast"));
        objects().iter().chain([&radio()]).for_each(|object| simulation.apply(object));
        simulation.settle();
        simulation.check_all_ready();
        let writes = [
            Op::MountDisk,
            Op::CreateFolder,
            Op::MountFolder,
            Op::WriteShare,
            Op::WriteFilter,
            Op::WriteHostFile,
        ];
        for op in writes.into_iter().chain(CALLS_OF_RADIO) {
            assert!(calls.borrow().contains_key(&op), "{op:?} was never called");
        }
    }
}

#[test]
#[ignore = "long"]
fn long_host_kinds_become_ready_despite_a_crash() {
    for object in objects().into_iter().filter(|object| object["kind"] != "Share") {
        let mut simulation = settled(92);
        simulation.crash();
        crash_everywhere(2, simulation, &Change::apply(object));
    }
}
