//! Gives a loaded stack the form in which the importer gets a running project: every mount is a path, and the mounts
//! are in Docker's order. The names of the data directories depend on both.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::report::Findings;
use super::secrets::is_credential_name;
use super::stack::Stack;
use super::unset::{self, UNKNOWN_PORT};
use super::variables::Values;

pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub(super) fn unescape(value: &Value) -> String {
    text(value).replace("$$", "$")
}

pub(super) fn escape(text: &str) -> String {
    text.replace('$', "$$")
}

pub(super) fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

pub(super) fn entries(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

pub(super) fn services_mut(model: &mut Value) -> impl Iterator<Item = (&String, &mut Value)> {
    model.get_mut("services").and_then(Value::as_object_mut).into_iter().flatten()
}

/// Each mount with the name of its service.
pub(super) fn mounts(model: &Value) -> impl Iterator<Item = (&String, &Value)> {
    entries(&model["services"])
        .flat_map(|(name, service)| items(&service["volumes"]).map(move |it| (name, it)))
}

/// Calls a function with every string in a value.
pub(super) fn visit_texts(value: &mut Value, visit: &mut impl FnMut(&mut String)) {
    match value {
        Value::String(text) => visit(text),
        Value::Array(items) => items.iter_mut().for_each(|item| visit_texts(item, visit)),
        Value::Object(fields) => fields.values_mut().for_each(|field| visit_texts(field, visit)),
        _ => {}
    }
}

pub(super) fn push(service: &mut Value, list: &str, item: Value) {
    service[list] = items(&service[list]).cloned().chain([item]).collect();
}

/// What the Compose file says about the sources of its mounts, by their path in the model.
#[derive(Default)]
pub(super) struct Sources {
    /// The paths that depend on an unset variable, each with its form in the file.
    pub(super) unknown: BTreeMap<String, String>,
    /// The files under `configs`.
    pub(super) configs: BTreeSet<String>,
    /// The files under `secrets`, with their content if that comes from a variable.
    pub(super) secrets: BTreeMap<String, Option<String>>,
    /// The declaration of each volume that has driver options, and the directory in it that is mounted.
    pub(super) volumes: BTreeMap<String, (Value, String)>,
}

pub(super) fn normalize(stack: &mut Stack) {
    let Stack { model, values, sources, findings, .. } = stack;
    let (original, all_text) = (model.clone(), model.to_string());
    let project = text(&original["name"]);
    for (name, service) in services_mut(model) {
        let mut mounts =
            Vec::from_iter(items(&service["volumes"]).map(|it| sources.add_mount(name, it, &original)));
        for section in ["configs", "secrets"] {
            let Some(Value::Array(files)) = service.get_mut(section) else { continue };
            files.retain(|file| {
                let mount = sources.add_file(section, file, &original, values);
                let is_inline = mount.is_none();
                mounts.extend(mount);
                is_inline
            });
        }
        mounts.sort_by(|a, b| text(&a["target"]).cmp(text(&b["target"])));
        service["volumes"] = mounts.into();
        // The container's name becomes an alias, which is only worth having if a setting uses it.
        let default = format!("{project}-{name}-1");
        if service["container_name"].is_null() {
            let is_needed = all_text.contains(&default) || name.len() < 2;
            service["container_name"] = if is_needed { default } else { name.clone() }.into();
        }
        // Swarm stacks have the labels for their proxy here.
        let labels = service.get_mut("deploy").and_then(|deploy| deploy.as_object_mut()?.remove("labels"));
        for (label, value) in entries(&labels.unwrap_or_default()) {
            service["labels"][label] = value.clone();
        }
        normalize_ports(service);
        normalize_environment(name, service, findings);
        if let Some(fields) = service.as_object_mut() {
            fields.retain(|field, value| {
                !value.is_null() && !matches!(field.as_str(), "env_file" | "profiles")
            });
        }
    }
    if let Some(sections) = model.as_object_mut() {
        sections.retain(|section, _| !matches!(section.as_str(), "secrets" | "volumes"));
    }
    if let Some(Value::Object(configs)) = model.get_mut("configs") {
        configs.retain(|_, config| config["content"].is_string());
    }
}

fn normalize_ports(service: &mut Value) {
    let Some(Value::Array(ports)) = service.get_mut("ports") else { return };
    ports.retain(|port| port["target"] != UNKNOWN_PORT);
    for port in ports {
        if text(&port["published"]).parse::<u16>() == Ok(UNKNOWN_PORT) {
            port["published"] = port["target"].to_string().into();
        }
        if let Some(fields) = port.as_object_mut() {
            fields.retain(|field, value| field != "host_ip" || !matches!(text(value), "" | "0.0.0.0" | "::"));
        }
    }
}

/// A variable that is listed without a value gets it from the shell that runs Compose.
fn normalize_environment(name: &str, service: &mut Value, findings: &mut Findings) {
    let Some(Value::Object(environment)) = service.get_mut("environment") else { return };
    environment.retain(|variable, value| {
        let is_expected = value.is_null() && (is_credential_name(variable) || unset::is_provided(variable));
        // 1Password replaces its references at deployment.
        if is_expected || text(value).trim_start_matches(['{', ' ']).starts_with("op://") {
            *value = unset::marker(&variable.replace(|it: char| !it.is_ascii_alphanumeric(), "_")).into();
        } else if value.is_null() {
            findings.note(format!("{variable} has no value, so it is not set for {name}."));
        }
        !value.is_null()
    });
}

impl Sources {
    fn add_mount(&mut self, service: &str, mount: &Value, model: &Value) -> Value {
        let bind = |source: &str| {
            let read_only = mount["read_only"] == true;
            json!({ "type": "bind", "source": escape(source), "target": mount["target"], "read_only": read_only })
        };
        match text(&mount["type"]) {
            "bind" => {
                let source = self.add_path(&unescape(&mount["source"]));
                // The importer would take this for a part of the system.
                if source.starts_with("/run/secrets/") {
                    self.secrets.insert(source.clone(), None);
                }
                return bind(&source);
            }
            "volume" => {}
            _ => return mount.clone(),
        }
        let (project, volume) = (text(&model["name"]), &model["volumes"][text(&mount["source"])]);
        let (name, options) = (text(&volume["name"]), &volume["driver_opts"]);
        let (name, subpath) =
            (unset::replace_markers(name, str::to_lowercase), unescape(&mount["volume"]["subpath"]));
        let top = if text(&options["o"]).split(',').any(|option| option.trim().ends_with("bind")) {
            self.add_path(&unescape(&options["device"]))
        } else if name.is_empty() {
            format!("/var/lib/docker/volumes/{project}-{service}{}/_data", unescape(&mount["target"]))
        } else {
            format!("/var/lib/docker/volumes/{name}/_data")
        };
        let source = format!("{top}/{subpath}").trim_end_matches('/').to_owned();
        if top.starts_with("/var/lib/docker/")
            && (!options.is_null() || !matches!(text(&volume["driver"]), "" | "local"))
        {
            self.volumes.insert(source.clone(), (volume.clone(), subpath));
        }
        let mut converted = bind(&source);
        converted["x-volume"] = name.strip_prefix(&format!("{project}_")).unwrap_or(&name).into();
        converted
    }

    /// Returns the mount for a config or secret, unless the Compose file has its content.
    fn add_file(&mut self, section: &str, file: &Value, model: &Value, values: &Values) -> Option<Value> {
        let name = text(&file["source"]);
        let declared = &model[section][name];
        let variable = declared["environment"].as_str();
        if section == "configs" && declared["content"].is_string() && variable.is_none() {
            return None;
        }
        let source = if declared["file"].is_string() {
            self.add_path(&unescape(&declared["file"]))
        } else {
            format!("/{section}/{name}")
        };
        if section == "secrets" || variable.is_some() {
            let content =
                variable.map(|name| values.get(name).cloned().unwrap_or_else(|| unset::marker(name)));
            self.secrets.insert(source.clone(), content);
        } else {
            self.configs.insert(source.clone());
        }
        let target = match file["target"].as_str().unwrap_or(name) {
            absolute if absolute.starts_with('/') => absolute.to_owned(),
            relative if section == "secrets" => format!("/run/secrets/{relative}"),
            relative => format!("/{relative}"),
        };
        Some(json!({ "type": "bind", "source": escape(&source), "target": target, "read_only": true }))
    }

    fn add_path(&mut self, path: &str) -> String {
        let named = unset::replace_markers(path, str::to_lowercase);
        let source =
            format!("/{}", Vec::from_iter(named.split('/').filter(|part| !part.is_empty())).join("/"));
        if unset::has_marker(path) {
            let written = unset::with_references(path);
            let written = written.strip_prefix('/').filter(|rest| rest.starts_with('$')).unwrap_or(&written);
            self.unknown.insert(source.clone(), written.to_owned());
        }
        source
    }
}
