//! The machine's own kinds become ready although each call of their backends fails or loses its reply.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use hearth_backends::{BackendError, Op};
use hearth_simulation::crash::Change;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use crate::crash::crash_everywhere;
use crate::settling::settled;

fn objects() -> Vec<Value> {
    let object = |kind: &str, metadata: Value, spec: Value| json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": metadata, "spec": spec });
    let films = json!({ "name": "films", "namespace": "household" });
    vec![
        object("Folder", films.clone(), json!({})),
        object("Share", films, json!({ "folder": "films" })),
        object("HomeNetwork", json!({ "name": "home" }), json!({ "reach": "Home" })),
        object("HostFile", json!({ "name": "journal-size" }), json!({ "maxMebibytes": 100 })),
        object("HostUnit", json!({ "name": "fstrim.timer" }), json!({ "enabled": true })),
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
        objects().iter().for_each(|object| simulation.apply(object));
        simulation.settle();
        simulation.check_all_ready();
        for op in [Op::CreateFolder, Op::MountFolder, Op::WriteShare, Op::WriteFilter, Op::WriteHostFile] {
            assert!(calls.borrow().contains_key(&op), "{op:?} was never called");
        }
    }
}

#[test]
fn long_host_kinds_become_ready_despite_a_crash() {
    for object in objects().into_iter().filter(|object| object["kind"] != "Share") {
        let mut simulation = settled(92);
        simulation.crash();
        crash_everywhere(2, simulation, &Change::apply(object));
    }
}
