//! Combines stacks in which a service uses the network of another stack's container, such as a VPN client. That only works
//! within one app, and without it the service's traffic would leave unprotected.

use super::app::find_obstacle;
use super::model::{entries, services_mut, text};
use super::stack::Stack;

/// A stack that has become part of another one.
pub(super) struct Member {
    pub(super) file: String,
    pub(super) project: String,
}

pub(super) fn combine(stacks: &mut Vec<Stack>) {
    let find_pair =
        |stacks: &[Stack]| (0..stacks.len()).find_map(|guest| Some((guest, find_host(stacks, guest)?)));
    while let Some((guest, host)) = find_pair(stacks) {
        let member = stacks.remove(guest);
        add_member(&mut stacks[host - usize::from(guest < host)], member);
    }
    for stack in stacks {
        let names = entries(&stack.model["services"]).map(|(name, it)| (name, text(&it["container_name"])));
        let modes =
            Vec::from_iter(names.map(|(name, it)| (format!("container:{it}"), format!("service:{name}"))));
        for (_, service) in services_mut(&mut stack.model) {
            if let Some((_, mode)) = modes.iter().find(|(mode, _)| service["network_mode"] == *mode) {
                service["network_mode"] = mode.as_str().into();
            }
        }
    }
}

/// Returns the only stack that has the container whose network the guest uses, if both fit into one app.
fn find_host(stacks: &[Stack], guest: usize) -> Option<usize> {
    let has = |stack: &Stack, container: &str| {
        entries(&stack.model["services"]).any(|(_, service)| service["container_name"] == container)
    };
    let guest = &stacks[guest];
    let modes = entries(&guest.model["services"]).map(|(_, service)| text(&service["network_mode"]));
    let container = modes.filter_map(|mode| mode.strip_prefix("container:")).find(|it| !has(guest, it))?;
    let mut hosts = Vec::from_iter((0..stacks.len()).filter(|index| has(&stacks[*index], container)));
    if hosts.len() > 1 {
        hosts.retain(|index| !stacks[*index].has_includes);
    }
    let [index] = hosts[..] else { return None };
    let host = &stacks[index];
    let has_same_names = ["services", "configs"].into_iter().any(|section| {
        entries(&guest.model[section]).any(|(name, _)| host.model[section].get(name).is_some())
    });
    let can_run = [guest, host].into_iter().all(|stack| find_obstacle(&stack.model, None).is_none());
    (can_run && !has_same_names).then_some(index)
}

fn add_member(host: &mut Stack, member: Stack) {
    for section in ["services", "configs", "networks"] {
        for (name, entry) in entries(&member.model[section]) {
            if host.model[section].get(name).is_none() {
                host.model[section][name] = entry.clone();
            }
        }
    }
    let project = text(&member.model["name"]).to_owned();
    // The values are only searched for credentials from here on, so they just need distinct names.
    host.values.extend(member.values.into_iter().map(|(name, value)| (format!("{project}.{name}"), value)));
    host.sources.unknown.extend(member.sources.unknown);
    host.sources.configs.extend(member.sources.configs);
    host.sources.secrets.extend(member.sources.secrets);
    host.sources.volumes.extend(member.sources.volumes);
    host.other_files.extend(member.other_files);
    host.is_incomplete |= member.is_incomplete;
    host.findings.append(member.findings);
    host.findings.note(format!(
        "{} is part of this app, because it uses the network of a container here.",
        member.file
    ));
    host.members.push(Member { file: member.file, project });
    host.members.extend(member.members);
}
