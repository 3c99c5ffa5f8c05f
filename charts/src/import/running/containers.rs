//! The model of containers as Docker reports them. That includes what override files, `.env` files and a platform's own
//! scripts have made of them, wherever those files are now.

use hearth_meta::Text;
use serde_json::{Map, Value, json};

use super::installation::UMBREL_PROXY;
use super::{entries, items, text};
use crate::compose::escaped;

/// One container.
#[derive(Clone, Copy)]
pub struct Inspected<'a> {
    /// As `docker container inspect` prints it.
    pub container: &'a Value,
    /// As `docker image inspect` prints it.
    pub image: &'a Value,
    pub reference: &'a str,
    pub internal_networks: &'a [String],
}

/// Fields of `HostConfig` that a compose file has under another name. The importer decides about each.
const HOST_FIELDS: [(&str, &str); 17] = [
    ("CapAdd", "cap_add"),
    ("CapDrop", "cap_drop"),
    ("CgroupParent", "cgroup_parent"),
    ("DeviceCgroupRules", "device_cgroup_rules"),
    ("Dns", "dns"),
    ("DnsSearch", "dns_search"),
    ("ExtraHosts", "extra_hosts"),
    ("GroupAdd", "group_add"),
    ("Init", "init"),
    ("Memory", "mem_limit"),
    ("PidMode", "pid"),
    ("PidsLimit", "pids_limit"),
    ("Privileged", "privileged"),
    ("ReadonlyRootfs", "read_only"),
    ("SecurityOpt", "security_opt"),
    ("Sysctls", "sysctls"),
    ("UsernsMode", "userns_mode"),
];
/// Fields of `Config` that count only if the image has another value, so that a later image can change them.
const IMAGE_FIELDS: [(&str, &str); 5] = [
    ("Cmd", "command"),
    ("Entrypoint", "entrypoint"),
    ("StopSignal", "stop_signal"),
    ("User", "user"),
    ("WorkingDir", "working_dir"),
];
const DEFAULT_SHM_BYTES: i64 = 64 << 20;

/// The model of one project, and what it leaves out.
#[must_use]
pub fn model(containers: &[Inspected<'_>]) -> (Value, Vec<Text>) {
    let (mut services, mut networks, mut warnings) = (Map::new(), Map::new(), Vec::new());
    let is_any_running = containers.iter().any(|it| it.container["State"]["Running"] == true);
    for inspected in containers.iter().filter(|it| label(it, "oneoff") != "True") {
        let name = service_name(inspected);
        if services.contains_key(name) {
            warnings.push(text!(
                FurtherReplica,
                "{container} is an additional replica of {name}. Hearth runs only one.",
                container = container_name(inspected)
            ));
            continue;
        }
        if text(&inspected.container["Config"]["Image"]) != inspected.reference {
            warnings.push(text!(
                KeepsRunningImage,
                "The tag for {name} now points to a newer image, so the app is pinned to the image it was running."
            ));
        }
        let state = &inspected.container["State"];
        if state["Running"] == true && state["Health"]["Status"] == "unhealthy" {
            warnings.push(text!(
                OriginalIsUnhealthy,
                "Docker reports {container} as unhealthy. Hearth uses the same health check and rolls back to the original \
                 if it keeps failing. Fix or remove the health check first.",
                container = container_name(inspected)
            ));
        }
        let mut service = service(inspected, is_any_running);
        if let Some(owner) = stack_owner(containers, inspected) {
            service["network_mode"] = format!("service:{}", service_name(owner)).into();
            // Docker copies it from the owner.
            service["hostname"] = Value::Null;
        }
        if name == UMBREL_PROXY {
            service = json!({ "environment": service["environment"], "ports": service["ports"] });
        }
        let joined = entries(&service["networks"]).map(|(name, _)| name.clone());
        networks.extend(
            joined.map(|name| {
                (name.clone(), json!({ "internal": inspected.internal_networks.contains(&name) }))
            }),
        );
        services.insert(name.to_owned(), without_empty(service));
    }
    let names: Vec<String> = services.keys().cloned().collect();
    for needed in services.values_mut().filter_map(|service| service.get_mut("depends_on")?.as_object_mut()) {
        needed.retain(|name, _| names.contains(name));
    }
    (escaped(json!({ "services": services, "networks": networks })), warnings)
}

fn label<'a>(inspected: &Inspected<'a>, name: &str) -> &'a str {
    text(&inspected.container["Config"]["Labels"][format!("com.docker.compose.{name}")])
}

/// `compose:PROJECT`, or `container:NAME` if it belongs to none.
pub(super) fn project_of(inspected: &Inspected<'_>) -> String {
    match (label(inspected, "project"), label(inspected, "oneoff")) {
        ("", _) | (_, "") => format!("container:{}", container_name(inspected)),
        (project, _) => format!("compose:{project}"),
    }
}

fn service_name<'a>(inspected: &Inspected<'a>) -> &'a str {
    let name = Some(label(inspected, "service"));
    name.filter(|it| !it.is_empty() && !label(inspected, "oneoff").is_empty())
        .unwrap_or_else(|| container_name(inspected))
}

/// The container whose network stack this one uses.
fn stack_owner<'a, 'b>(all: &'b [Inspected<'a>], inspected: &Inspected<'_>) -> Option<&'b Inspected<'a>> {
    let owner = text(&inspected.container["HostConfig"]["NetworkMode"]).strip_prefix("container:")?;
    all.iter().find(|other| text(&other.container["Id"]) == owner || container_name(other) == owner)
}

pub(super) fn container_name<'a>(inspected: &Inspected<'a>) -> &'a str {
    text(&inspected.container["Name"]).trim_start_matches('/')
}

fn service(inspected: &Inspected<'_>, is_any_running: bool) -> Value {
    let Inspected { container, image, reference, .. } = inspected;
    let (config, host, defaults) = (&container["Config"], &container["HostConfig"], &image["Config"]);
    let own_variables = own_variables(&config["Env"], &defaults["Env"]).into_iter();
    let own_labels = entries(&config["Labels"]).filter(|(name, value)| {
        !name.starts_with("com.docker.") && defaults["Labels"].get(name) != Some(value)
    });
    let has_completed =
        is_any_running && container["State"]["Running"] != true && container["State"]["ExitCode"] == 0;
    let is_job = has_completed && matches!(text(&host["RestartPolicy"]["Name"]), "" | "no" | "on-failure");
    let hostname = text(&config["Hostname"]);
    let mut service = json!({
        "image": reference,
        "container_name": container_name(inspected),
        "environment": Map::from_iter(own_variables.filter_map(|it| text(it).split_once('=')).map(|(name, value)| (name.into(), value.into()))),
        "labels": Map::from_iter(own_labels.map(|(name, value)| (name.clone(), value.clone()))),
        "restart": if is_job { "no" } else { "unless-stopped" },
        "hostname": Some(hostname).filter(|it| !text(&container["Id"]).starts_with(*it) && host["NetworkMode"] != "host"),
        "healthcheck": Some(&config["Healthcheck"]).filter(|own| **own != defaults["Healthcheck"]).map(health_check),
        "stop_grace_period": config["StopTimeout"].as_i64().filter(|it| *it > 0).map(|seconds| format!("{seconds}s")),
        "tty": config["Tty"],
        "stdin_open": config["OpenStdin"],
        "depends_on": Map::from_iter(label(inspected, "depends_on").split(',').filter_map(dependency)),
        "volumes": mounts(container, label(inspected, "project")),
        "ports": Vec::from_iter(entries(bindings(container)).flat_map(ports)),
        "expose": Vec::from_iter(entries(&config["ExposedPorts"]).filter_map(|(port, _)| port.strip_suffix("/tcp"))),
    });
    for (from, to) in IMAGE_FIELDS {
        // An entrypoint of its own discards the command of the image.
        let is_own =
            config[from] != defaults[from] || from == "Cmd" && config["Entrypoint"] != defaults["Entrypoint"];
        service[to] = if is_own { config[from].clone() } else { Value::Null };
    }
    add_host_settings(&mut service, host);
    add_networks(&mut service, container);
    service
}

/// The variables that the user set, even to the image's default, which a later image may change.
///
/// Docker lists them first, and appends the image's other variables in the image's order.
fn own_variables<'a>(variables: &'a Value, defaults: &Value) -> Vec<&'a Value> {
    let (mut own, defaults) = (Vec::from_iter(items(variables)), Vec::from_iter(items(defaults)));
    for default in defaults.iter().rev() {
        own.pop_if(|last| **last == **default);
    }
    // A tool that recreates containers may have passed all of the image's variables, including its versions.
    if own.iter().any(|it| text(it).starts_with("PATH=") && defaults.contains(it)) {
        own.retain(|it| !defaults.contains(it));
    }
    own
}

/// Docker lists them in a random order, and a plan must be the same when it is confirmed.
fn mounts(container: &Value, project: &str) -> Vec<Value> {
    let mut mounts = Vec::from_iter(items(&container["Mounts"]));
    mounts.sort_by_key(|it| text(&it["Destination"]));
    mounts.into_iter().filter_map(|it| mount(it, project)).collect()
}

fn add_host_settings(service: &mut Value, host: &Value) {
    HOST_FIELDS.iter().for_each(|(from, to)| service[*to] = host[*from].clone());
    let device = |it: &Value| format!("{}:{}", text(&it["PathOnHost"]), text(&it["PathInContainer"]));
    let limit =
        |it: &Value| (text(&it["Name"]).to_owned(), json!({ "soft": it["Soft"], "hard": it["Hard"] }));
    let tmpfs = |(path, options): (&String, &Value)| {
        format!("{path}:{}", text(options)).trim_end_matches(':').to_owned()
    };
    service["devices"] = items(&host["Devices"]).map(device).collect();
    service["ulimits"] = Map::from_iter(items(&host["Ulimits"]).map(limit)).into();
    service["tmpfs"] = entries(&host["Tmpfs"]).map(tmpfs).collect();
    service["shm_size"] = host["ShmSize"].as_i64().filter(|bytes| *bytes != DEFAULT_SHM_BYTES).into();
    service["cpus"] = host["NanoCpus"].as_f64().filter(|nanos| *nanos > 0.0).map(|nanos| nanos / 1e9).into();
    service["ipc"] =
        Some(text(&host["IpcMode"])).filter(|mode| !["private", "shareable"].contains(mode)).into();
    service["runtime"] = Some(text(&host["Runtime"])).filter(|runtime| *runtime != "runc").into();
    service["gpus"] = items(&host["DeviceRequests"]).next().map(|_| "all").into();
}

fn add_networks(service: &mut Value, container: &Value) {
    let mode = text(&container["HostConfig"]["NetworkMode"]);
    if ["host", "none"].contains(&mode) || mode.starts_with("container:") {
        service["network_mode"] = mode.into();
        return;
    }
    for (name, network) in
        entries(&container["NetworkSettings"]["Networks"]).filter(|(name, _)| *name != "bridge")
    {
        let aliases =
            items(&network["Aliases"]).filter(|alias| !text(&container["Id"]).starts_with(text(alias)));
        let aliases = std::collections::BTreeSet::from_iter(aliases.map(text));
        service["networks"][name] = without_empty(
            json!({ "aliases": aliases, "ipv4_address": network["IPAMConfig"]["IPv4Address"] }),
        );
    }
}

/// Such as `db:service_healthy:false`.
fn dependency(entry: &str) -> Option<(String, Value)> {
    let mut parts = entry.split(':');
    let name = parts.next().filter(|name| !name.is_empty())?;
    Some((name.to_owned(), json!({ "condition": parts.next().unwrap_or("service_started") })))
}

fn health_check(check: &Value) -> Value {
    let duration = |name: &str| {
        check[name].as_i64().filter(|nanos| *nanos > 0).map(|nanos| format!("{}ms", nanos / 1_000_000))
    };
    without_empty(json!({
        "test": check["Test"],
        "interval": duration("Interval"),
        "timeout": duration("Timeout"),
        "start_period": duration("StartPeriod"),
        "retries": check["Retries"],
    }))
}

/// A volume becomes its path, and keeps its name in `x-volume`; that is empty for an anonymous one.
fn mount(mount: &Value, project: &str) -> Option<Value> {
    let target = &mount["Destination"];
    if mount["Type"] == "tmpfs" {
        return Some(json!({ "type": "tmpfs", "target": target }));
    }
    let mut converted = json!({ "type": "bind", "source": mount["Source"].as_str()?, "target": target, "read_only": mount["RW"] == false });
    if let Some(name) = mount["Name"].as_str().filter(|_| mount["Type"] == "volume") {
        let is_anonymous = name.len() == 64 && name.bytes().all(|byte| byte.is_ascii_hexdigit());
        converted["x-volume"] =
            if is_anonymous { "" } else { name.strip_prefix(&format!("{project}_")).unwrap_or(name) }.into();
    }
    Some(converted)
}

/// Only a running container shows the ports that Docker has chosen for it.
fn bindings(container: &Value) -> &Value {
    let current = &container["NetworkSettings"]["Ports"];
    let is_bound = entries(current).any(|(_, bindings)| items(bindings).next().is_some());
    if is_bound { current } else { &container["HostConfig"]["PortBindings"] }
}

fn ports((port, bindings): (&String, &Value)) -> Vec<Value> {
    let (number, protocol) = port.split_once('/').unwrap_or((port, "tcp"));
    let published = |binding: &Value| {
        let address = Some(text(&binding["HostIp"])).filter(|address| !["0.0.0.0", "::"].contains(address));
        let target = number.parse::<u16>().ok();
        without_empty(
            json!({ "target": target, "protocol": protocol, "published": binding["HostPort"], "host_ip": address }),
        )
    };
    let mut all = Vec::from_iter(items(bindings).map(published));
    all.dedup();
    all
}

/// Docker reports every field that is not set, too.
fn without_empty(mut fields: Value) -> Value {
    let empty = [Value::Null, json!(""), json!(false), json!(0), json!([]), json!({})];
    fields.as_object_mut().into_iter().for_each(|fields| fields.retain(|_, value| !empty.contains(value)));
    fields
}
