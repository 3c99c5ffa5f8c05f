//! Converts a service of the compose model to an admitted [`Service`].

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use hearth_meta::{Text, text};

use super::{
    AdmissionReview, Dependency, EnvVar, Health, MAX_STOP_GRACE, RestartPolicy, Service, ServiceCondition,
    ValuePart, capabilities, fields, health, mounts, networks, runtime_options,
};
use crate::node::{Map, Node, Value};
use crate::secret;

/// Converts all services. [`assign_restart_policies`] completes them, since it needs all of them.
pub(super) fn admit_services(review: &mut AdmissionReview<'_>, model: &Node) -> Vec<Service> {
    networks::check_declared(review, model);
    let empty = Map::new();
    let services = model.get("services").and_then(Node::as_map).unwrap_or(&empty);
    let admit = |(name, node): (&String, &Node)| Service {
        is_offline: networks::is_offline(model, node),
        ..admit_service(review, services, name, node)
    };
    let mut out: Vec<Service> = services.iter().map(admit).collect();
    add_link_aliases(model, &mut out);
    out
}

fn admit_service(review: &mut AdmissionReview<'_>, services: &Map, name: &str, node: &Node) -> Service {
    fields::check_restricted_fields(review, name, node);
    networks::check_mode(review, name, node);
    let text = |key: &str| node.get(key).and_then(Node::as_text).map(str::to_owned);
    let flag = |key: &str| node.get(key).and_then(Node::as_bool);
    let limits = node
        .get("deploy")
        .and_then(|deploy| deploy.get("resources"))
        .and_then(|resources| resources.get("limits"));
    let limit =
        |own: &str, shared: &str| node.get(own).or_else(|| limits.and_then(|limits| limits.get(shared)));
    let mounted = mounts::admit_mounts(review, name, node);
    check_formats(review, name, node);
    Service {
        name: name.to_owned(),
        image: text("image").unwrap_or_default(),
        command: command(node, "command"),
        entrypoint: command(node, "entrypoint"),
        environment: environment(review, name, node),
        working_dir: text("working_dir"),
        user: text("user"),
        hostname: text("hostname"),
        health: node.get("healthcheck").map(|node| health::health(review, name, node)),
        depends_on: depends_on(node, services),
        mounts: mounted.data,
        devices: mounts::admit_devices(review, name, node),
        tmpfs: mounted.tmpfs,
        files: mounted.files,
        directories: mounted.directories,
        local_time_paths: mounted.local_time,
        capabilities: capabilities::capabilities(review, name, node),
        read_only: flag("read_only") == Some(true),
        labels: fields::labels(review, name, node),
        aliases: aliases(name, node),
        network_of: networks::stack_owner(services, node),
        is_offline: false,
        stop_grace: stop_grace(review, name, node),
        stop_signal: text("stop_signal"),
        ports: ports(review, name, node),
        job: false,
        restart: RestartPolicy::UnlessStopped,
        init: flag("init"),
        shm_size: fields::positive_integer(node.get("shm_size")),
        memory_limit: fields::positive_integer(limit("mem_limit", "memory")),
        cpu_limit_millis: fields::cpu_millis(limit("cpus", "cpus")),
        pids_limit: fields::positive_integer(limit("pids_limit", "pids")),
        ulimits: runtime_options::ulimits(review, name, node),
        extra_hosts: runtime_options::extra_hosts(review, name, node),
        groups: runtime_options::groups(review, name, node),
        tty: flag("tty") == Some(true),
        stdin_open: flag("stdin_open") == Some(true),
    }
}

/// Warns about a period that is longer than [`MAX_STOP_GRACE`], and shortens it.
fn stop_grace(review: &mut AdmissionReview<'_>, name: &str, service: &Node) -> Option<Duration> {
    let node = service.get("stop_grace_period")?;
    let path = format!("services.{name}.stop_grace_period");
    let grace = health::duration(review, node, &path)?;
    if grace > MAX_STOP_GRACE {
        let message = text!(
            GraceTooLong,
            "exceeds the maximum, so it is limited to {seconds} s",
            seconds = MAX_STOP_GRACE.as_secs()
        );
        review.warn(node, path, message);
    }
    Some(grace.min(MAX_STOP_GRACE))
}

type Predicate = fn(&str) -> bool;

/// Checks fields that are passed to the engine unchanged.
fn check_formats(review: &mut AdmissionReview<'_>, name: &str, node: &Node) {
    let is_valid: [(&str, Predicate, &str); 4] = [
        ("image", fields::is_image, "is not the name of an image; write it like postgres:17"),
        ("working_dir", |text| text.starts_with('/'), "must be an absolute path"),
        ("stop_signal", fields::is_signal, "is not a signal; write it like SIGTERM"),
        ("hostname", is_host_name, "is not a host name; use letters, digits and `-`"),
    ];
    for (key, is_valid, message) in is_valid {
        if let Some(field) = node.get(key)
            && let Some(text) = field.as_text()
            && !secret::has_placeholder(text)
            && !is_valid(text)
        {
            review.reject(field, format!("services.{name}.{key}"), format!("`{text}` {message}"));
        }
    }
}

pub(crate) fn is_host_name(text: &str) -> bool {
    let is_valid = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_".contains(&b))
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    text.len() <= 253 && text.split('.').all(is_valid)
}

fn command(node: &Node, key: &str) -> Option<Vec<String>> {
    node.get(key).filter(|node| node.as_list().is_some()).map(|node| fields::texts(Some(node)))
}

fn environment(review: &mut AdmissionReview<'_>, name: &str, node: &Node) -> Vec<EnvVar> {
    let mut out = Vec::new();
    for (key, value) in node.get("environment").and_then(Node::as_map).into_iter().flatten() {
        let path = format!("services.{name}.environment.{}", secret::with_variable_names(key));
        if key.is_empty() || key.contains(['=', '\0']) {
            review.reject(value, path, "is not the name of a variable");
            continue;
        }
        match value.as_text() {
            Some(text) if text.contains('\0') => {
                review.reject(value, path, "contains a NUL character; remove it")
            }
            Some(text) => out.push(EnvVar { name: key.clone(), parts: text_parts(text) }),
            // Compose takes the value from the caller's environment, which is empty here.
            None => review.warn(
                value,
                path,
                text!(
                    VariableUnset,
                    "has no value, so it is left unset; add a value with this name to the App"
                ),
            ),
        }
    }
    out
}

pub(super) fn text_parts(text: &str) -> Vec<ValuePart> {
    let parts = secret::parts(text).into_iter().map(|part| match part {
        secret::Part::Text(text) => ValuePart::Text(text.to_owned()),
        secret::Part::Secret(name) => ValuePart::Secret(name.to_owned()),
    });
    parts.collect()
}

/// Leaves out dependencies on services with a profile, which do not run.
fn depends_on(node: &Node, services: &Map) -> Vec<Dependency> {
    let entries = node.get("depends_on").and_then(Node::as_map).into_iter().flatten();
    let dependency = |(service, entry): (&String, &Node)| Dependency {
        service: service.clone(),
        condition: match entry.get("condition").and_then(Node::as_text) {
            Some("service_healthy") => ServiceCondition::Healthy,
            Some("service_completed_successfully") => ServiceCondition::Completed,
            _ => ServiceCondition::Started,
        },
        required: entry.get("required").and_then(Node::as_bool) != Some(false),
        restart: entry.get("restart").and_then(Node::as_bool) == Some(true),
    };
    entries.filter(|(service, _)| services.contains_key(*service)).map(dependency).collect()
}

fn aliases(name: &str, node: &Node) -> Vec<String> {
    let networks = node.get("networks").and_then(Node::as_map).into_iter().flatten();
    let all: BTreeSet<String> =
        networks.flat_map(|(_, network)| fields::texts(network.get("aliases"))).collect();
    all.into_iter().filter(|alias| alias != name).collect()
}

/// `links: [db:database]` gives `db` another name. Here it is valid for all services of the app.
fn add_link_aliases(model: &Node, services: &mut [Service]) {
    let nodes = model.get("services").and_then(Node::as_map).into_iter().flatten();
    let links: Vec<String> = nodes.flat_map(|(_, node)| fields::texts(node.get("links"))).collect();
    let mut aliases: BTreeMap<&str, BTreeSet<String>> = BTreeMap::new();
    for (target, alias) in links.iter().filter_map(|link| link.split_once(':')) {
        aliases.entry(target).or_default().insert(alias.to_owned());
    }
    for service in services {
        let Some(mut all) = aliases.remove(service.name.as_str()) else { continue };
        all.remove(&service.name);
        all.extend(service.aliases.drain(..));
        service.aliases = all.into_iter().collect();
    }
}

/// Ports of `ports`, then of `expose`. Warns about published ports, which have no effect.
fn ports(review: &mut AdmissionReview<'_>, name: &str, node: &Node) -> Vec<u16> {
    let (mut out, mut seen): (Vec<u16>, BTreeSet<u16>) = Default::default();
    for (index, port) in node.get("ports").and_then(Node::as_list).unwrap_or_default().iter().enumerate() {
        let path = format!("services.{name}.ports[{index}]");
        let target = fields::positive_integer(port.get("target")).and_then(|port| u16::try_from(port).ok());
        let protocol = port.get("protocol").and_then(Node::as_text).unwrap_or("tcp");
        let Some(target) = target else {
            review.reject(port, path, "the container port is missing or is not a number from 1 to 65535");
            continue;
        };
        if protocol != "tcp" {
            let message = text!(
                OtherProtocolNotPublished,
                "{protocol} port {port} is not published; only the web UI is accessible",
                port = target
            );
            review.warn(port, path, message);
            continue;
        }
        if let Some(published) = port.get("published").and_then(Node::as_text) {
            let message = text!(
                HostPortNotPublished,
                "host port {port} is not published; the app has its own URL",
                port = published
            );
            review.warn(port, path, message);
        }
        if seen.insert(target) {
            out.push(target);
        }
    }
    for (index, port) in node.get("expose").and_then(Node::as_list).unwrap_or_default().iter().enumerate() {
        let text = port.as_text().unwrap_or_default();
        match exposed(text) {
            Some(ports) => ports.into_iter().for_each(|port| {
                if seen.insert(port) {
                    out.push(port);
                }
            }),
            None => review.reject(
                port,
                format!("services.{name}.expose[{index}]"),
                format!("`{text}` is not a port"),
            ),
        }
    }
    out
}

/// Parses `8080`, `8080/tcp` or `3000-3005`. UDP ports are left out.
fn exposed(text: &str) -> Option<Vec<u16>> {
    let (range, protocol) = text.split_once('/').unwrap_or((text, "tcp"));
    let (first, last) = range.split_once('-').unwrap_or((range, range));
    let (first, last): (u16, u16) = (first.parse().ok()?, last.parse().ok()?);
    let is_valid = first > 0 && first <= last && last - first < 100;
    is_valid.then(|| if protocol.eq_ignore_ascii_case("tcp") { (first..=last).collect() } else { Vec::new() })
}

/// Decides which services are jobs, and sets their restart policies.
///
/// Most published files omit `restart` although their services should always run, so an omitted one is not taken as
/// Compose's default `no`. Only what a service does shows whether it is a job if nothing in the file does: then it
/// restarts after failures, and has completed once it exits with code 0.
pub(super) fn assign_restart_policies(
    review: &mut AdmissionReview<'_>,
    mut services: Vec<Service>,
    main: Option<&str>,
    model: &Node,
) -> Vec<Service> {
    let dependents = dependents(&services);
    let stack_owners: BTreeSet<String> = services.iter().filter_map(|it| it.network_of.clone()).collect();
    for service in &mut services {
        let node = model.get("services").and_then(|services| services.get(&service.name));
        let (restart, field) = requested_restart(node);
        let dependents = dependents.get(&service.name).map(Vec::as_slice).unwrap_or_default();
        let is_main = main == Some(service.name.as_str());
        let waiting = dependents.iter().find(|(_, condition)| *condition == ServiceCondition::Completed);
        if let Some((waiting, _)) = waiting.filter(|_| is_main) {
            let location = node.map_or_else(|| Node::new(Value::Null, Default::default()), Clone::clone);
            let message = format!(
                "waits for `{}` to complete, but the main service never does; remove the condition",
                service.name
            );
            review.reject(&location, format!("services.{waiting}.depends_on.{}", service.name), message);
        }
        let evidence = match (is_main, stack_owners.contains(&service.name)) {
            (true, _) => Some(text!(IsMainService, "it is the main service")),
            (_, true) => Some(text!(NetworkUsedByOthers, "another service uses its network")),
            _ => server_evidence(service, node, dependents),
        };
        service.job =
            !is_main && (waiting.is_some() || (restart == Some(RestartPolicy::Never) && evidence.is_none()));
        service.restart = match (service.job, restart) {
            (true, Some(RestartPolicy::OnFailure)) => RestartPolicy::OnFailure,
            (true, _) => RestartPolicy::Never,
            (false, Some(RestartPolicy::UnlessStopped)) => RestartPolicy::UnlessStopped,
            (false, _) if evidence.is_some() || !dependents.is_empty() => RestartPolicy::UnlessStopped,
            (false, _) => RestartPolicy::OnFailure,
        };
        let is_ignored = restart.is_some_and(|restart| restart != service.restart);
        if let Some(field) = field.filter(|_| is_ignored) {
            let why = match (service.job, evidence) {
                (true, _) => {
                    text!(RunsOnceForOthers, "another service waits for it to complete, so it runs once")
                }
                (false, evidence) => {
                    let evidence =
                        evidence.unwrap_or(text!(OthersDependOnIt, "another service depends on it"));
                    text!(RestartsUntilStopped, "{evidence}, so it is restarted unless you stop it")
                }
            };
            let path = format!("services.{}.restart", service.name);
            review.warn(&field, path, text!(HasNoEffect, "has no effect here: {why}"));
        }
    }
    services
}

/// What shows that a service should always run, whatever its `restart` says.
fn server_evidence(
    service: &Service,
    node: Option<&Node>,
    dependents: &[(String, ServiceCondition)],
) -> Option<Text> {
    // UDP ports too, which are not among the ports of the service.
    let has_items =
        |key: &str| node.and_then(|node| node.get(key)?.as_list()).is_some_and(|items| !items.is_empty());
    if has_items("ports") || has_items("expose") {
        Some(text!(HasPort, "it has a port"))
    } else if matches!(service.health, Some(Health::Check { test: Some(_), .. })) {
        Some(text!(HasHealthCheck, "it has a health check"))
    } else if dependents.iter().any(|(_, condition)| *condition == ServiceCondition::Healthy) {
        Some(text!(OthersAwaitHealth, "another service waits for it to become healthy"))
    } else {
        None
    }
}

/// By service: the services that depend on it, and what they wait for.
fn dependents(services: &[Service]) -> BTreeMap<String, Vec<(String, ServiceCondition)>> {
    let mut dependents: BTreeMap<String, Vec<(String, ServiceCondition)>> = BTreeMap::new();
    for service in services {
        for dependency in &service.depends_on {
            let of_service = dependents.entry(dependency.service.clone()).or_default();
            of_service.push((service.name.clone(), dependency.condition));
        }
    }
    dependents
}

/// The restart policy that the file declares, and the field that declares it.
fn requested_restart(node: Option<&Node>) -> (Option<RestartPolicy>, Option<Node>) {
    let Some(node) = node else { return (None, None) };
    let policy = node.get("deploy").and_then(|deploy| deploy.get("restart_policy"));
    let field = node.get("restart").or_else(|| policy.and_then(|policy| policy.get("condition")));
    let Some(field) = field else { return (None, None) };
    let restart = match field.as_text().unwrap_or_default() {
        "" => return (None, None),
        "no" | "none" => RestartPolicy::Never,
        text if text == "on-failure" || text.starts_with("on-failure:") => RestartPolicy::OnFailure,
        _ => RestartPolicy::UnlessStopped,
    };
    (Some(restart), Some(field.clone()))
}
