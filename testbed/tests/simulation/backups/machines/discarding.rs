//! A move of the ledger to `cellar` is cancelled, and that machine never answers again.

use serde_json::{Value, json};

use super::{home, on_attic, update};
use crate::backups::{Running, backup, read_state, succeed, wait_until, wait_until_ready};
use crate::manifests::with;
use crate::updates::ledger::{self, NEW, OLD};

fn status_of_move(simulation: &Running, to: &str) -> Value {
    let all = simulation.store().all();
    let record = all.iter().find(|it| it.kind == "Move" && it.spec()["to"] == to);
    record.map(|it| it.status().clone()).unwrap_or_default()
}

#[test]
#[ignore = "long"]
fn long_cancelled_move_to_dead_machine_holds_up_nothing() {
    let mut simulation = home(85, &[]);
    simulation.add_machine("cellar").unwrap();
    simulation.apply(&with(ledger::manifest(OLD), &json!({ "node": "cellar" })));
    while status_of_move(&simulation, "cellar")["phase"] != "Copying" {
        simulation.step();
    }
    simulation.destroy("cellar");
    simulation.apply(&on_attic(ledger::manifest(OLD)));
    wait_until(&mut simulation, "the advice", |it| {
        status_of_move(it, "cellar").to_string().contains("`hearth machine remove cellar`")
    });

    update(&mut simulation);
    succeed(&mut simulation, &backup("second"));
    wait_until_ready(&mut simulation, "ledger");
    simulation.apply(&with(ledger::manifest(NEW), &json!({ "node": "main" })));
    wait_until(&mut simulation, "the other move", |it| status_of_move(it, "main")["phase"] == "Done");

    simulation.delete("Machine", "/cellar");
    wait_until(&mut simulation, "the end", |it| status_of_move(it, "cellar")["phase"] == "Returned");
    assert_eq!(read_state(&simulation, "ledger").0, "changed");
}
