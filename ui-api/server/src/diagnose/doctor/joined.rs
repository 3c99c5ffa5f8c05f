//! Checks the joined machines, from what their heartbeats carry.

use hearth_agent_client::mirror::AgentState;
use hearth_agent_client::mirror::readings::Readings;
use hearth_api::doctor::{Check, CheckStatus};
use hearth_backends::BackendError;
use hearth_controllers::support::silence::Silence;
use hearth_engine::Store;

use super::{agent, disk_space, disks, objects, vitals};
use crate::machine::joined::{JoinedMachine, JoinedMachines};
use crate::usage::UsageHistory;
use crate::used_disks;

pub(super) async fn check_all(store: &Store, joined: &JoinedMachines, usage: &UsageHistory) -> Vec<Check> {
    let mut all = Vec::new();
    for (node, machine) in joined.list() {
        let mut checks = match Silence::find(store, &node) {
            Some(silence) => vec![check_silence(&silence)],
            None => {
                let readings = joined.find_readings(store, &node).await;
                let checks = check(&store.on_node(&node), &machine, readings, &usage.on_node(&node)).await;
                checks
                    .into_iter()
                    .map(|it| Check { message: format!("on {node}: {}", it.message), ..it })
                    .collect()
            }
        };
        for check in &mut checks {
            check.next = check.next.replace("`hearth disk`", &format!("`hearth disk --node {node}`"));
            check.node = Some(node.clone());
        }
        all.extend(checks);
    }
    all
}

fn check_silence(silence: &Silence) -> Check {
    if silence.since.is_none() {
        let next = format!("`hearth machine add {}` shows the command for it", silence.node);
        return Check::warning("agent", silence.to_string(), next).unknown();
    }
    let next = "check its power and its network, and read `journalctl -u hearth-agent` there";
    Check::failure("agent", silence.to_string(), next)
}

fn check_agent(state: &AgentState) -> Vec<Check> {
    let mut check = agent::check_agent(state);
    if check.status == CheckStatus::Warning && !state.unknown.is_empty() {
        check.next = "`hearth configuration status` lists the apps there that can be adopted".into();
    }
    let held = state.heartbeat.as_ref().and_then(|heartbeat| heartbeat.held.as_ref()).map(|held| {
        let message = format!("Hearth {} failed: {}", held.version, held.reason);
        Check::warning("own-update", message, "install another version there")
    });
    [check].into_iter().chain(held).collect()
}

async fn check(
    store: &Store,
    machine: &JoinedMachine,
    readings: Option<Readings>,
    usage: &UsageHistory,
) -> Vec<Check> {
    let mut checks = machine.mirror.as_ref().map(|mirror| check_agent(&mirror.state())).unwrap_or_default();
    let Some(readings) = readings else {
        checks.push(Check::ok("machine", "its condition is not known yet").unknown());
        return checks;
    };
    checks.push(match &readings.docker {
        Ok(docker) => Check::ok("docker", format!("Docker {} answers", docker.version)),
        Err(why) => Check::failure(
            "docker",
            format!("Docker does not answer: {why}"),
            "run `systemctl start docker` there",
        ),
    });
    if let Some(root) = readings.docker.as_ref().ok().map(|it| &it.data_root).filter(|it| !it.is_empty()) {
        let space = used_disks::space_in(&readings, root).map_err(BackendError::Unavailable);
        checks.push(disk_space::check_docker_space(root.as_ref(), space));
    }
    checks.push(match used_disks::space_in(&readings, &readings.data_dir) {
        Ok(space) => Check { name: "disk".into(), ..disk_space::check_data_disk(&readings.data_dir, space) },
        Err(why) => {
            Check::warning("disk", format!("its space cannot be read: {why}"), "check it with `df`").unknown()
        }
    });
    checks.extend(disks::check_listed(used_disks::list_in(store, &readings), store, usage));
    checks.extend(disks::check_drives(&readings).await);
    checks.extend(vitals::check_vitals(store, &readings).await);
    checks.push(objects::check_controllers(&machine.engine));
    checks.extend(objects::check_orphans(&machine.engine));
    checks
}
