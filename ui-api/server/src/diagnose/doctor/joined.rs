//! Checks the joined machines, from what their heartbeats carry.

use hearth_agent_client::mirror::AgentState;
use hearth_agent_client::mirror::readings::Readings;
use hearth_api::doctor::{Check, CheckStatus};
use hearth_backends::BackendError;
use hearth_controllers::support::silence::Silence;
use hearth_engine::Store;
use hearth_meta::{Text, text};

use super::{agent, disk_space, disks, objects, updates, vitals};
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
                let mut checks =
                    check(&store.on_node(&node), &machine, readings, &usage.on_node(&node)).await;
                checks.extend(updates::check_joined_updates(store, &node, &*machine.updates.releases).await);
                checks
                    .into_iter()
                    .map(|it| Check {
                        message: text!(CheckOnMachine, "on {node}: {message}", message = it.message),
                        ..it
                    })
                    .collect()
            }
        };
        for check in &mut checks {
            check.next = std::mem::take(&mut check.next)
                .map(|it| it.replace("`hearth disk`", &format!("`hearth disk --node {node}`")));
            check.node = Some(node.clone());
        }
        all.extend(checks);
    }
    all
}

fn check_silence(silence: &Silence) -> Check {
    if silence.since.is_none() {
        let next = text!(
            ShowJoinCommand,
            "run `hearth machine add {node}` to get the join command",
            node = silence.node
        );
        return Check::warning("agent", silence.describe(), next).unknown();
    }
    let next = text!(
        CheckJoinedMachine,
        "check the machine's power and network connection, and run `journalctl -u hearth-agent` on it"
    );
    Check::failure("agent", silence.describe(), next)
}

fn check_agent(state: &AgentState) -> Vec<Check> {
    let mut check = agent::check_agent(state);
    if check.status == CheckStatus::Warning && !state.unknown.is_empty() {
        check.next = text!(
            SeeAdoptable,
            "`hearth configuration status` lists the apps on that machine that can be recovered"
        );
    }
    let held = state.heartbeat.as_ref().and_then(|heartbeat| heartbeat.held.as_ref()).map(|held| {
        let message = text!(
            HearthVersionFailed,
            "Hearth {version} failed: {reason}",
            version = held.version,
            reason = Text::detail(&held.reason)
        );
        Check::warning(
            "own-update",
            message,
            text!(InstallOtherVersionThere, "install a different version on that machine"),
        )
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
        checks.push(
            Check::ok("machine", text!(ConditionUnknownYet, "the machine's status is not known yet"))
                .unknown(),
        );
        return checks;
    };
    checks.push(match &readings.docker {
        Ok(docker) => Check::ok(
            "docker",
            text!(DockerAnswers, "Docker {version} is responding", version = docker.version),
        ),
        Err(why) => Check::failure(
            "docker",
            text!(DockerSilent, "Docker is not responding: {error}", error = Text::detail(why)),
            text!(StartDockerThere, "run `systemctl start docker` on that machine"),
        ),
    });
    if let Some(root) = readings.docker.as_ref().ok().map(|it| &it.data_root).filter(|it| !it.is_empty()) {
        let space = used_disks::space_in(&readings, root).map_err(BackendError::Unavailable);
        checks.push(disk_space::check_docker_space(root.as_ref(), space));
    }
    checks.push(match used_disks::space_in(&readings, &readings.data_dir) {
        Ok(space) => Check { name: "disk".into(), ..disk_space::check_data_disk(&readings.data_dir, space) },
        Err(why) => Check::warning(
            "disk",
            text!(
                SpaceUnreadableThere,
                "cannot determine the free disk space: {why}",
                why = Text::detail(why)
            ),
            text!(CheckWithDfThere, "run `df` on that machine"),
        )
        .unknown(),
    });
    checks.extend(disks::check_listed(used_disks::list_in(store, &readings), store, usage));
    checks.extend(disks::check_drives(&readings).await);
    checks.extend(vitals::check_vitals(store, &readings).await);
    checks.push(objects::check_controllers(&machine.engine));
    checks.extend(objects::check_orphans(&machine.engine));
    checks
}
