//! Fields that are kept, replaced or dropped as a whole.
//!
//! `ulimits` are left out, because a host that does not allow them, such as an unprivileged container, would not start
//! the app.

use hearth_meta::text;

use super::ServiceConverter;
use crate::admit::{UNSET_IF_EMPTY, is_host_name};
use crate::compose::schema::Policy;
use crate::compose::schema::service::SERVICE;
use crate::import::report::UnsupportedReason;
use crate::import::{address, entries_of, images, render, text_of};
use crate::node::{Map, Node, Value};
use crate::secret;

impl ServiceConverter<'_, '_> {
    /// Converts fields by their admission policy, except for some well-known values.
    pub(super) fn simple_field(&mut self, field: &Node) {
        match (self.key, field.as_text().unwrap_or_default()) {
            ("ipc", "private" | "shareable") | ("cgroup", "private") => {}
            ("ipc", "host") => self.leave_out(text!(
                OwnSharedMemory,
                "the app gets its own shared memory; set shm_size if it needs more"
            )),
            ("privileged", _) if images::runs_docker(self.node) => self.warn(text!(
                RunsOwnDocker,
                "the service runs Docker-in-Docker, which requires privileged mode"
            )),
            ("privileged", _) => self.warn(text!(
                NotPrivileged,
                "the app does not run in privileged mode; grant access to the devices it needs instead"
            )),
            ("pid" | "cgroup", "host") | ("use_api_socket", _) => {
                self.reject_as(UnsupportedReason::ManagesHost, "apps cannot watch or manage the machine");
            }
            ("pid" | "ipc" | "uts" | "userns_mode", other) => {
                self.warn(text!(NamespaceNotShared, "the namespace `{other}` is not shared"))
            }
            ("device_cgroup_rules", _) => {
                self.warn(text!(DevicesByPathOnly, "devices can only be granted by path"))
            }
            ("security_opt", _) => self.security_options(field),
            ("group_add", _) => self.groups(field),
            ("extra_hosts", _) => self.hosts(field),
            ("labels", _) => self.labels(field),
            ("hostname", name) if name != address::host() && !is_host_name(name) => self.leave_out(text!(
                HostNameInvalid,
                "this is not a valid hostname; services are reachable by their service name"
            )),
            // The container would not start on a host that does not allow them.
            ("ulimits", _) => self.leave_out(text!(
                HostLimitsApply,
                "the host's resource limits are used instead; add this setting back if the app needs higher \
                 limits"
            )),
            ("gpus", _) => self.request_gpus(field.as_list().unwrap_or_default()),
            ("runtime", "nvidia") if self.names_gpus() => {}
            ("runtime", "nvidia") => self.request_gpu("all"),
            ("scale", _) => self.leave_out(text!(OneContainerEach, "each service runs as one container")),
            ("build", _) => self.reject_as(
                UnsupportedReason::NeedsBuild,
                "the service has no image, and Hearth does not build images",
            ),
            _ => match SERVICE.find(self.key).map(|field| field.policy) {
                Some(Policy::Ignored(why)) => self.leave_out(why()),
                Some(Policy::Rejected(why)) => self.reject(why),
                _ => self.keep(field.clone()),
            },
        }
    }

    pub(super) fn environment(&mut self, field: &Node) {
        let mut variables = Map::new();
        for (name, value) in render::pairs_of(field) {
            let Some(value) = value.filter(|_| !name.is_empty() && !name.contains('$')) else {
                self.leave_out(text!(NotAVariable, "`{name}` is not a variable with a value"));
                continue;
            };
            if self.conversion.values.unset_if_empty.contains(&value) {
                self.push(UNSET_IF_EMPTY, render::text(&name));
            }
            variables.insert(name, render::text(value));
        }
        self.keep(Node::map(variables, field.location));
    }

    fn names_gpus(&self) -> bool {
        self.node.get("gpus").is_some()
            || self.node.get("deploy").is_some_and(|it| !reserved_devices(it).is_empty())
    }

    /// Keeps limits, and the policy of a service that runs once.
    pub(super) fn deploy(&mut self, field: &Node) {
        if field.get("restart_policy").is_some_and(|policy| text_of(policy, "condition") == "none") {
            self.out.insert("restart".to_owned(), render::text("no"));
        }
        let resources = field.get("resources").unwrap_or(field);
        self.request_gpus(reserved_devices(field));
        for (key, own) in [("cpus", "cpus"), ("memory", "mem_limit"), ("pids", "pids_limit")] {
            let limit = entries_of(resources, "limits").find(|(name, _)| *name == key);
            self.out.extend(limit.map(|(_, limit)| (own.to_owned(), limit.clone())));
        }
        let keys = field.as_map().into_iter().flatten().chain(entries_of(field, "resources"));
        let is_job = self.out.get("restart").and_then(Node::as_text) == Some("no");
        let is_applied =
            |key: &str| matches!(key, "resources" | "limits") || (is_job && key == "restart_policy");
        for (key, _) in keys.filter(|(key, value)| !is_applied(key) && !value.is_empty_value()) {
            self.leave_out(text!(KeyHasNoEffect, "`{key}` has no effect here"));
        }
    }

    fn security_options(&mut self, field: &Node) {
        match render::texts_of(field).iter().find(|option| option.starts_with("seccomp")) {
            Some(option) if option.ends_with("unconfined") && images::runs_with_seccomp(self.node) => self
                .leave_out(text!(
                    SeccompNotNeeded,
                    "the image needs `seccomp:unconfined` only on old kernel or Docker versions"
                )),
            Some(_) => self.warn(text!(
                SeccompApplies,
                "the app runs with Docker's default seccomp profile, which may block system calls it needs"
            )),
            None => self.leave_out(text!(SameSecurityProfile, "all apps have the same security profile")),
        }
    }

    fn groups(&mut self, field: &Node) {
        let (numbers, names): (Vec<String>, Vec<String>) =
            render::texts_of(field).into_iter().partition(|group| group.parse::<u32>().is_ok());
        if !names.is_empty() {
            self.leave_out(text!(NumericGroupsOnly, "only numeric group IDs are supported"));
        }
        self.keep_texts(numbers);
    }

    fn hosts(&mut self, field: &Node) {
        let pairs: Vec<String> = match &field.value {
            Value::Map(_) => render::texts_of(field),
            _ => render::texts_of(field).iter().map(|text| text.replacen(':', "=", 1)).collect(),
        };
        let has_address = |text: &String| {
            let (name, address) = text.split_once('=').unwrap_or_default();
            is_host_name(name) && (address == "host-gateway" || address.parse::<std::net::IpAddr>().is_ok())
        };
        let (kept, dropped): (Vec<_>, Vec<_>) = pairs.into_iter().partition(has_address);
        if !dropped.is_empty() {
            self.leave_out(text!(HostsNeedAddress, "only entries with an IP address are supported"));
        }
        self.keep_texts(kept);
    }

    fn labels(&mut self, field: &Node) {
        const OTHER_TOOLS: [&str; 6] =
            ["traefik.", "caddy", "coolify.", "com.docker.", "hearth.dev/", "com.centurylinklabs."];
        let pairs = render::pairs_of(field);
        let (dropped, kept): (Vec<_>, Vec<_>) = pairs.into_iter().partition(|(name, value)| {
            value.as_deref().is_some_and(secret::has_placeholder)
                || secret::has_placeholder(name)
                || OTHER_TOOLS.iter().any(|prefix| name.starts_with(prefix))
        });
        if !dropped.is_empty() {
            self.leave_out(text!(ForeignLabels, "labels for other tools have no effect"));
        }
        if !kept.is_empty() {
            let location = field.location;
            let map =
                kept.into_iter().map(|(name, value)| (name, Node::text(value.unwrap_or_default(), location)));
            self.keep(Node::map(map.collect(), location));
        }
    }
}

fn reserved_devices(deploy: &Node) -> &[Node] {
    let devices =
        ["resources", "reservations", "devices"].into_iter().try_fold(deploy, |node, key| node.get(key));
    devices.and_then(Node::as_list).unwrap_or_default()
}
