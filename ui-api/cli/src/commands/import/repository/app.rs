//! Converts one stack to an App with the importer, and grants the permissions that the stack had.

use std::collections::{BTreeMap, BTreeSet};

use hearth_charts::admit::COMPOSE_NAMES;
use hearth_charts::import::running::ports::PortUse;
use hearth_charts::import::running::{self, Converted};
use hearth_charts::package::{self, Need, PackageSpec, PortProtocol};
use hearth_charts::yaml;
use hearth_kinds::{Access, App, AppPage, AppSpec, Audience};
use hearth_meta::name::check_slug;
use hearth_meta::{Problem, Text};
use hearth_server::apps::install::Package;
use serde_json::{Value, json};

use super::claims::to_label;
use super::folders::Folders;
use super::model::{entries, items, services_mut, text};
use super::mounts::{self, MountPlan};
use super::report::Findings;
use super::secrets::{Secrets, describe_unset};
use super::stack::Stack;
use super::tree::{Tree, file_name};
use super::{Obstacle, files, unset};

/// An App whose name, addresses and links are not final yet.
pub(super) struct Draft {
    pub(super) name: String,
    /// The spec without `compose`, `files` and `values`.
    pub(super) spec: AppSpec,
    pub(super) compose: Value,
    pub(super) files: BTreeMap<String, String>,
    pub(super) secrets: Secrets,
    /// The importer's warnings. Those about other containers may be resolved by a link.
    pub(super) warnings: Vec<Text>,
    /// Further arguments for `hearth import --running`.
    pub(super) flags: Vec<String>,
}

pub(super) fn convert(tree: &Tree, stack: &mut Stack, folders: &mut Folders) -> Result<Draft, Obstacle> {
    if let Some(error) = &stack.error {
        return Err(Obstacle::Undecided(error.clone()));
    }
    let (name, mut model, mut secrets) = (choose_name(stack), stack.model.clone(), Secrets::new(stack));
    let plan = mounts::plan(tree, stack, &mut model, folders, &mut secrets);
    secrets.take_from_commands(&mut model);
    let usage = PortUse { shared: list_shared_containers(&model), ..PortUse::default() };
    let rejection = |problems: Vec<Problem>| {
        let reason = secrets.without_known(&join_problems(&problems));
        find_obstacle(&stack.model, None).unwrap_or(Obstacle::Unsupported(reason))
    };
    let mut converted = running::convert(&name, &model, &plan.treatments, &usage).map_err(rejection)?;
    let documents = yaml::parse_documents("", &converted.package.compose).map_err(rejection)?;
    let mut compose = documents.into_iter().next().map(|document| document.value).unwrap_or_default();
    if let Some(obstacle) = find_obstacle(&stack.model, Some(&compose)) {
        return Err(obstacle);
    }
    let mut spec = install(&mut converted).map_err(rejection)?;
    add_addresses(&mut spec, &converted, stack);
    report_permissions(&spec, &converted, &mut stack.findings);
    secrets.take_from_compose(&mut compose, &converted.package.file.spec, &mut stack.findings)?;
    let flags = plan.flags.clone();
    let files = add_files(&mut compose, &mut spec, plan, &converted.directories);
    tidy(&mut compose);
    // These notes are about the variables that stand for credentials in commands.
    let notes = converted.notes.iter().filter(|note| !note.has_code("UnsetIsGenerated"));
    notes.for_each(|note| stack.findings.note(secrets.without_known(note)));
    Ok(Draft { name, spec, compose, files, secrets, warnings: converted.warnings, flags })
}

pub(super) fn join_problems(problems: &[Problem]) -> String {
    Vec::from_iter(problems.iter().take(3).map(ToString::to_string)).join("; ")
}

/// The project's name, as with `hearth import --running`, unless the file has a name of its own.
fn choose_name(stack: &Stack) -> String {
    let file = file_name(&stack.file);
    let words =
        file.split(['.', '-', '_']).filter(|word| !["docker", "compose", "yml", "yaml"].contains(word));
    let stem =
        Some(Vec::from_iter(words).join("-")).filter(|it| !it.is_empty() && !COMPOSE_NAMES.contains(&file));
    let name = to_label(stem.as_deref().unwrap_or(text(&stack.model["name"])), "app");
    if check_slug(&name).is_ok() { name } else { format!("{name}-app") }
}

/// The containers that other projects, such as a reverse proxy, can reach.
fn list_shared_containers(model: &Value) -> BTreeSet<String> {
    let is_shared = |service: &Value| {
        entries(&service["networks"]).any(|(network, _)| model["networks"][network]["external"] == true)
    };
    let services = entries(&model["services"]).filter(|(_, service)| is_shared(service));
    services.map(|(_, service)| text(&service["container_name"]).to_owned()).collect()
}

/// The importer only warns if a service loses what it cannot work without. `converted` lacks the services that Hearth
/// replaces, such as an updater.
pub(super) fn find_obstacle(model: &Value, converted: Option<&Value>) -> Option<Obstacle> {
    let is_kept = |name: &str| converted.is_none_or(|compose| compose["services"].get(name).is_some());
    let services = || entries(&model["services"]).filter(|(name, _)| is_kept(name));
    let is_socket = |path: &Value| ["docker.sock", "podman.sock"].contains(&file_name(text(path)));
    let unsupported = services().find_map(|(name, service)| {
        let need = if !service["build"].is_null() {
            "builds its image"
        } else if items(&service["volumes"]).any(|it| is_socket(&it["source"]) || is_socket(&it["target"])) {
            "needs the Docker socket"
        } else if service["privileged"] == true {
            "needs privileged mode"
        } else {
            return None;
        };
        Some(Obstacle::Unsupported(format!("{name} {need}")))
    });
    unsupported.or_else(|| {
        let mut fields = services()
            .flat_map(|(name, it)| ["image", "network_mode"].map(|key| (name, key, text(&it[key]))));
        fields
            .find(|(_, _, value)| unset::has_marker(value))
            .map(|(name, key, value)| describe_unset(name, key, value))
    })
}

/// Returns the spec that an admin's installation would have on a machine with the stack's devices.
fn install(converted: &mut Converted) -> Result<AppSpec, Vec<Problem>> {
    let requests = &mut converted.package.file.spec.permissions;
    requests.devices.iter_mut().for_each(|device| device.need = Need::Required);
    requests.capabilities.iter_mut().for_each(|capability| capability.need = Need::Required);
    let package =
        Package { file: converted.package.file.clone(), compose: converted.package.compose.clone() };
    let app = package.example_objects()?.pop().unwrap_or_default();
    let app: App = serde_json::from_value(app).expect("the last example object is the App");
    Ok(AppSpec { compose: None, values: Vec::new(), ..app.spec })
}

fn add_addresses(spec: &mut AppSpec, converted: &Converted, stack: &mut Stack) {
    let known =
        |names: &[String]| Vec::from_iter(names.iter().filter(|name| !unset::has_marker(name)).cloned());
    spec.host_names = known(&converted.addresses.host_names);
    spec.web_port = converted.web_port.map(i32::from);
    for page in &converted.addresses.pages {
        let (name, service, host_names) = (page.name.clone(), page.service.clone(), known(&page.host_names));
        spec.pages.push(AppPage { name, service, port: page.port, host_names, web_port: None });
    }
    let pages = converted.addresses.pages.iter().flat_map(|page| &page.host_names);
    for name in pages.chain(&converted.addresses.host_names).filter(|name| unset::has_marker(name)) {
        stack.findings.decide(format!("the hostname {name} is left out, because a variable has no value"));
    }
    let package = &converted.package.file.spec;
    let is_open = package.access == package::Access::Everyone;
    let reason = if stack.is_incomplete {
        Some("a file with the stack's settings was not used")
    } else {
        (!was_reachable(converted)).then_some("the stack doesn't publish its web UI")
    };
    if let Some(reason) = reason.filter(|_| is_open) {
        stack.findings.note(format!("The app's URL requires Hearth sign-in, because {reason}."));
    }
    let who = if is_open && reason.is_none() { Audience::Everyone } else { Audience::Household };
    spec.access = Some(Access { who, ..Access::default() });
}

/// Hearth gives every app a URL, also if the stack's web UI had neither a port nor a hostname.
fn was_reachable(converted: &Converted) -> bool {
    let PackageSpec { main_port, permissions, .. } = &converted.package.file.spec;
    let mut open_ports =
        converted.published_ports.iter().filter(|port| port.is_of_main && !port.is_restricted);
    permissions.host_network.is_some()
        || !converted.addresses.host_names.is_empty()
        || open_ports.any(|port| Some(port.container_port) == *main_port)
}

/// Names what the stack has and the App doesn't get.
fn report_permissions(spec: &AppSpec, converted: &Converted, findings: &mut Findings) {
    let (requested, granted) = (&converted.package.file.spec.permissions, &spec.permissions);
    let devices =
        requested.devices.iter().filter(|it| granted.devices.iter().all(|grant| grant.path != it.path));
    let capabilities = requested
        .capabilities
        .iter()
        .filter(|it| granted.capabilities.iter().all(|grant| grant.name != it.name));
    for name in devices.map(|it| &it.path).chain(capabilities.map(|it| &it.name)) {
        findings.decide(format!(
            "{name} could give the app control of the server; add it to spec.permissions if you trust the app"
        ));
    }
    let mut closed = Vec::new();
    for port in converted.published_ports.iter().filter(|_| !granted.host_network) {
        let is_tcp = port.protocol == PortProtocol::Tcp;
        let is_granted =
            granted.ports.iter().any(|it| it.host_port == port.host_port && it.protocol.is_tcp() == is_tcp);
        let is_main =
            is_tcp && port.is_of_main && Some(port.container_port) == converted.package.file.spec.main_port;
        let name = format!("{}/{}", port.host_port, if is_tcp { "tcp" } else { "udp" });
        if is_granted || is_main && converted.web_port == Some(port.host_port) {
            continue;
        }
        if is_main {
            findings.note(format!("The app's URL replaces host port {name}."));
        } else if port.is_restricted {
            findings.note(format!("Host port {name} is closed, because it was bound to one IP address."));
        } else {
            closed.push(name);
        }
    }
    if !closed.is_empty() {
        let (count, first) = (closed.len(), closed[..closed.len().min(5)].join(", "));
        let ports = if count > 5 { format!("{first} and {} more", count - 5) } else { first };
        findings
            .decide(format!("the app doesn't get these host ports: {ports}; check spec.permissions.ports"));
    }
}

/// Replaces the data directories that only stand for files in the repository, and adds the single files.
fn add_files(
    compose: &mut Value,
    spec: &mut AppSpec,
    plan: MountPlan,
    directories: &BTreeMap<String, String>,
) -> BTreeMap<String, String> {
    for source in plan.files.keys().filter_map(|path| directories.get(path)).map(|name| format!("./{name}")) {
        spec.data.retain(|data| data.path != source);
        let lists =
            services_mut(compose).filter_map(|(_, service)| service.get_mut("volumes")?.as_array_mut());
        lists.for_each(|mounts| mounts.retain(|mount| mount["source"] != source.as_str()));
    }
    let data = Vec::from_iter(spec.data.iter().map(|data| data.path.trim_start_matches("./").to_owned()));
    files::add_to(compose, plan.files.into_values().collect(), &data)
}

/// Writes mounts as `./data:/data`, and removes fields without effect, because users go on editing the file.
fn tidy(compose: &mut Value) {
    for (_, service) in services_mut(compose) {
        for mount in service.get_mut("volumes").and_then(Value::as_array_mut).into_iter().flatten() {
            let short = format!("{}:{}", text(&mount["source"]), text(&mount["target"]));
            if mount["type"] == "bind" && short.matches(':').count() == 1 {
                *mount = if mount["read_only"] == true { format!("{short}:ro") } else { short }.into();
            }
        }
        let dependencies = service.get_mut("depends_on").and_then(Value::as_object_mut);
        for fields in
            dependencies.into_iter().flat_map(|all| all.values_mut()).filter_map(Value::as_object_mut)
        {
            fields.retain(|field, value| field != "required" || *value != true);
        }
        if let Some(fields) = service.as_object_mut() {
            fields.retain(|field, value| *value != json!({}) && (field != "volumes" || *value != json!([])));
        }
    }
}
