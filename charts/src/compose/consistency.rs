//! Checks references between the sections of a model, and removes disabled services and unused resources.

use std::collections::BTreeSet;

use hearth_meta::text::ErrorText;

use crate::errors::ValidationErrors;
use crate::node::{Map, Node, Value};

/// Removes services without an active profile, and returns their names.
pub(crate) fn select_profiles(model: &mut Node, profiles: &[String]) -> BTreeSet<String> {
    let mut disabled = BTreeSet::new();
    let services = model.as_map_mut().and_then(|model| model.get_mut("services")).and_then(Node::as_map_mut);
    let Some(services) = services else { return disabled };
    services.retain(|name, service| {
        let service_profiles = service.get("profiles").and_then(Node::as_list).unwrap_or_default();
        let is_active =
            |profile: &Node| profiles.iter().any(|p| p == "*" || Some(p.as_str()) == profile.as_text());
        let enabled = service_profiles.is_empty()
            || profiles.iter().any(|p| p == "*")
            || service_profiles.iter().any(is_active);
        if !enabled {
            disabled.insert(name.clone());
        }
        enabled
    });
    disabled
}

pub(crate) fn check(model: &mut Node, disabled: &BTreeSet<String>) -> Result<(), ValidationErrors> {
    let mut errors = ValidationErrors::default();
    let empty = Map::new();
    let services = model.get("services").and_then(Node::as_map).unwrap_or(&empty);
    for (name, service) in services {
        let mut check = ServiceCheck { model, services, disabled, name, service, errors: &mut errors };
        check.check_source();
        check.check_references();
        check.check_dependencies_and_health_check();
        check.check_limits();
        check.check_targets();
    }
    check_container_names(services, &mut errors);
    check_cycles(services, &mut errors);
    for (name, secret) in model.get("secrets").and_then(Node::as_map).into_iter().flatten() {
        let set = ["external", "file", "environment"].iter().any(|key| secret.get(key).is_some());
        if !set {
            errors.add_at(secret.location, format!("secrets.{name}"), "one of file, environment must be set");
        }
    }
    errors.into_result()?;
    copy_scale_to_replicas(model);
    Ok(())
}

struct ServiceCheck<'a> {
    model: &'a Node,
    services: &'a Map,
    disabled: &'a BTreeSet<String>,
    name: &'a str,
    service: &'a Node,
    errors: &'a mut ValidationErrors,
}

impl ServiceCheck<'_> {
    fn add_error(&mut self, node: &Node, field: &str, message: impl ErrorText) {
        self.errors.add_at(node.location, format!("services.{}.{field}", self.name), message);
    }

    fn text(&self, key: &str) -> &str {
        self.service.get(key).and_then(Node::as_text).unwrap_or_default()
    }

    fn check_source(&mut self) {
        let (service, build) = (self.service, self.service.get("build"));
        if build.is_none() && self.text("image").is_empty() && service.get("provider").is_none() {
            self.add_error(service, "image", "the service needs `image` or `build`");
        }
        let Some(build) = build else { return };
        if build.get("dockerfile_inline").is_some() && build.get("dockerfile").is_some() {
            self.add_error(build, "build", "dockerfile and dockerfile_inline cannot be combined; keep one");
        }
        for context in
            build.get("additional_contexts").and_then(Node::as_map).into_iter().flat_map(Map::values)
        {
            let Some(target) = context.as_text().and_then(|text| text.strip_prefix("service:")) else {
                continue;
            };
            if self.services.get(target).and_then(|target| target.get("build")).is_none() {
                self.add_error(
                    context,
                    "build.additional_contexts",
                    format!("`{target}` is not a service with a `build`"),
                );
            }
        }
        let platforms = build.get("platforms").and_then(Node::as_list).unwrap_or_default();
        let platform = self.text("platform");
        if !platforms.is_empty()
            && !platform.is_empty()
            && !platforms.iter().any(|p| p.as_text() == Some(platform))
        {
            self.add_error(build, "build.platforms", "the platform of the service must be among them");
        }
    }

    fn check_references(&mut self) {
        let service = self.service;
        let joined = service.get("networks").and_then(Node::as_map);
        if !self.text("network_mode").is_empty() && joined.is_some_and(|joined| !joined.is_empty()) {
            self.add_error(service, "network_mode", "network_mode and networks cannot be combined; keep one");
        }
        for (network, node) in joined.into_iter().flatten() {
            self.check_defined("networks", network, node);
        }
        for mount in items(service, "volumes") {
            let source = mount.get("source").and_then(Node::as_text).unwrap_or_default();
            if mount.get("type").and_then(Node::as_text) == Some("volume") && !source.is_empty() {
                self.check_defined("volumes", source, mount);
            }
        }
        for section in ["configs", "secrets"] {
            for mount in items(service, section) {
                self.check_defined(
                    section,
                    mount.get("source").and_then(Node::as_text).unwrap_or_default(),
                    mount,
                );
            }
        }
        for mount in service.get("build").map(|build| items(build, "secrets")).unwrap_or_default() {
            self.check_defined(
                "secrets",
                mount.get("source").and_then(Node::as_text).unwrap_or_default(),
                mount,
            );
        }
        for (model, node) in service.get("models").and_then(Node::as_map).into_iter().flatten() {
            self.check_defined("models", model, node);
        }
    }

    fn check_defined(&mut self, section: &str, name: &str, node: &Node) {
        if self.model.get(section).and_then(|resources| resources.get(name)).is_none() {
            let message = format!("`{name}` is not defined; add it under the `{section}` of the file");
            self.add_error(node, section, message);
        }
    }

    fn check_dependencies_and_health_check(&mut self) {
        for (target, dependency) in
            self.service.get("depends_on").and_then(Node::as_map).into_iter().flatten()
        {
            let required = dependency.get("required").and_then(Node::as_bool).unwrap_or(false);
            if self.services.contains_key(target) || (self.disabled.contains(target) && !required) {
                continue;
            }
            self.add_error(dependency, "depends_on", format!("there is no service `{target}`"));
        }
        let mode = self.text("network_mode").to_owned();
        if let Some(target) = mode.strip_prefix("service:")
            && !self.services.contains_key(target)
        {
            self.add_error(self.service, "network_mode", format!("there is no service `{target}`"));
        }
        let test = self.service.get("healthcheck").map(|health| items(health, "test")).unwrap_or_default();
        if let Some(first) = test.first()
            && !matches!(first.as_text(), Some("CMD" | "CMD-SHELL" | "NONE"))
        {
            self.add_error(first, "healthcheck.test", "a list begins with CMD, CMD-SHELL or NONE");
        }
    }

    fn check_limits(&mut self) {
        let (scale, replicas) =
            (integer(self.service, &["scale"]), integer(self.service, &["deploy", "replicas"]));
        if let (Some(scale), Some(replicas)) = (scale, replicas)
            && scale != replicas
        {
            self.add_error(self.service, "scale", "scale and deploy.replicas differ; keep one");
        }
        if scale.or(replicas).is_some_and(|copies| copies < 0) || replicas.is_some_and(|copies| copies < 0) {
            self.add_error(self.service, "scale", "must not be negative");
        }
        if scale.or(replicas).unwrap_or(1) > 1 && !self.text("container_name").is_empty() {
            self.add_error(self.service, "container_name", "several containers cannot have one name");
        }
        const PAIRS: [(&str, &str, &str); 4] = [
            ("cpus", "limits", "cpus"),
            ("mem_limit", "limits", "memory"),
            ("mem_reservation", "reservations", "memory"),
            ("pids_limit", "limits", "pids"),
        ];
        for (field, section, limit) in PAIRS {
            let Some(own) = self.service.get(field) else { continue };
            let resources = self.service.get("deploy").and_then(|deploy| deploy.get("resources"));
            let Some(limits) = resources.and_then(|resources| resources.get(section)) else { continue };
            if limits.get(limit).is_none_or(|other| !same_amount(own, other)) {
                let message = format!("{field} and deploy.resources.{section}.{limit} differ; keep one");
                self.add_error(own, field, message);
            }
        }
    }

    fn check_targets(&mut self) {
        let mut seen = BTreeSet::new();
        for mount in items(self.service, "tmpfs") {
            let text = mount.as_text().unwrap_or_default();
            let target = text.split(':').next().unwrap_or_default();
            if !seen.insert(target.to_owned()) {
                self.add_error(mount, "tmpfs", format!("`{target}` is mounted twice"));
            }
        }
        for mount in items(self.service, "volumes") {
            let target = mount.get("target").and_then(Node::as_text).unwrap_or_default();
            if !seen.insert(target.to_owned()) {
                self.add_error(mount, "volumes", format!("`{target}` is mounted twice"));
            }
        }
        let watch = self.service.get("develop").map(|develop| items(develop, "watch")).unwrap_or_default();
        for trigger in watch {
            let action = trigger.get("action").and_then(Node::as_text);
            if trigger.get("target").is_none() && !matches!(action, Some("rebuild" | "restart")) {
                self.add_error(trigger, "develop.watch", "a target is needed for this action");
            }
        }
    }
}

fn items<'a>(node: &'a Node, key: &str) -> &'a [Node] {
    node.get(key).and_then(Node::as_list).unwrap_or_default()
}

fn integer(node: &Node, path: &[&str]) -> Option<i64> {
    let found = path.iter().try_fold(node, |node, key| node.get(key))?;
    match found.value {
        Value::Int(value) => Some(value),
        _ => None,
    }
}

fn same_amount(a: &Node, b: &Node) -> bool {
    match (&a.value, &b.value) {
        (Value::Bytes(a), Value::Bytes(b)) => a == b,
        _ => a.same(b),
    }
}

fn check_container_names(services: &Map, errors: &mut ValidationErrors) {
    let mut seen = BTreeSet::new();
    for (name, service) in services {
        let Some(container) = service.get("container_name") else { continue };
        let text = container.as_text().unwrap_or_default();
        if !seen.insert(text) {
            let message = format!("another service has the container_name `{text}` too");
            errors.add_at(container.location, format!("services.{name}.container_name"), message);
        }
    }
}

fn check_cycles(services: &Map, errors: &mut ValidationErrors) {
    let mut visited: BTreeSet<&str> = BTreeSet::new();
    for start in services.keys() {
        let mut stack: Vec<(&str, Vec<&str>)> = vec![(start, dependencies(services, start))];
        while let Some((name, remaining)) = stack.last_mut() {
            let name = *name;
            let Some(next) = remaining.pop() else {
                visited.insert(name);
                stack.pop();
                continue;
            };
            if let Some(start_of_cycle) = stack.iter().position(|(name, _)| *name == next) {
                let cycle: Vec<&str> =
                    stack[start_of_cycle..].iter().map(|(name, _)| *name).chain([next]).collect();
                let message = format!("these services wait for each other: {}", cycle.join(" -> "));
                return errors.add_at(
                    services[next].location,
                    format!("services.{next}.depends_on"),
                    message,
                );
            }
            if !visited.contains(next) {
                stack.push((next, dependencies(services, next)));
            }
        }
    }
}

fn dependencies<'a>(services: &'a Map, name: &str) -> Vec<&'a str> {
    let depends = services.get(name).and_then(|service| service.get("depends_on")).and_then(Node::as_map);
    depends
        .into_iter()
        .flatten()
        .map(|(name, _)| name.as_str())
        .filter(|name| services.contains_key(*name))
        .collect()
}

/// `scale` is the older form of `deploy.replicas`.
fn copy_scale_to_replicas(model: &mut Node) {
    let services = model.as_map_mut().and_then(|model| model.get_mut("services")).and_then(Node::as_map_mut);
    for service in services.into_iter().flat_map(|services| services.values_mut()) {
        let Some(fields) = service.as_map_mut() else { continue };
        let Some(scale) = fields.get("scale").cloned() else { continue };
        if let Some(deploy) = fields.get_mut("deploy").and_then(Node::as_map_mut) {
            deploy.insert("replicas".to_owned(), scale);
        }
    }
}

/// Removes resources that no service uses.
pub(crate) fn drop_unused(model: &mut Node) {
    let mut used: BTreeSet<(&str, String)> = BTreeSet::new();
    for service in model.get("services").and_then(Node::as_map).into_iter().flat_map(Map::values) {
        let networks = service.get("networks").and_then(Node::as_map);
        used.extend(networks.into_iter().flatten().map(|(name, _)| ("networks", name.clone())));
        let source = |node: &Node| node.get("source").and_then(Node::as_text).map(str::to_owned);
        let named = |mount: &&Node| mount.get("type").and_then(Node::as_text) == Some("volume");
        used.extend(
            items(service, "volumes").iter().filter(named).filter_map(source).map(|name| ("volumes", name)),
        );
        used.extend(items(service, "configs").iter().filter_map(source).map(|name| ("configs", name)));
        let build = service.get("build").map(|build| items(build, "secrets")).unwrap_or_default();
        let secrets = items(service, "secrets").iter().chain(build);
        used.extend(secrets.filter_map(source).map(|name| ("secrets", name)));
    }
    let Some(model) = model.as_map_mut() else { return };
    // Docker Compose checks models, but does not print them.
    model.remove("models");
    for section in super::schema::SECTIONS {
        let Some(resources) = model.get_mut(*section).and_then(Node::as_map_mut) else { continue };
        resources.retain(|name, _| used.contains(&(section, name.clone())));
        if resources.is_empty() {
            model.remove(*section);
        }
    }
}
