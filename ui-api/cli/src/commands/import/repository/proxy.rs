//! Finds the checks that a reverse proxy applies to all of its sites, which the sites' own labels don't show.
//!
//! They are added to each routed service as a Traefik middleware, so that the importer judges them like any other.

use std::path::Path;

use hearth_charts::yaml;
use serde_json::Value;

use super::model::{entries, items, mounts, services_mut, text, unescape};
use super::stack::Stack;
use super::tree::{Tree, is_yaml};

const LABEL: &str = "traefik.http.routers.all-sites.middlewares";
/// The name for a check that is known to exist, but cannot be read.
const UNKNOWN_CHECK: &str = "auth";

pub(super) fn add_shared_checks(tree: &Tree, stacks: &mut [Stack]) {
    let middlewares = Vec::from_iter(stacks.iter().flat_map(|stack| find_middlewares(tree, &stack.model)));
    let all_mounts = || stacks.iter().flat_map(|stack| mounts(&stack.model));
    let has_password_files =
        all_mounts().any(|(_, mount)| text(&mount["target"]).starts_with("/etc/nginx/htpasswd"));
    for (_, service) in stacks.iter_mut().flat_map(|stack| services_mut(&mut stack.model)) {
        let has_router = entries(&service["labels"]).any(|(name, _)| name.starts_with("traefik.http."));
        if has_password_files && service["environment"]["VIRTUAL_HOST"].is_string() {
            service["labels"][LABEL] = UNKNOWN_CHECK.into();
        } else if has_router && !middlewares.is_empty() {
            service["labels"][LABEL] = middlewares.join(",").into();
        }
    }
}

/// The middlewares of Traefik's entry points, from its flags, variables and static configuration file.
fn find_middlewares(tree: &Tree, model: &Value) -> Vec<String> {
    let mut found = Vec::new();
    for (_, service) in entries(&model["services"]) {
        let flags = items(&service["command"]).filter_map(|word| text(word).split_once('='));
        let variables = entries(&service["environment"]).map(|(name, value)| (name.as_str(), text(value)));
        for (name, value) in flags.chain(variables) {
            let name = name.to_lowercase();
            if name.contains("entrypoints") && name.ends_with("middlewares") {
                found.push(value.to_owned());
            }
        }
    }
    for (_, mount) in mounts(model).filter(|(_, mount)| text(&mount["target"]).contains("traefik")) {
        let source = unescape(&mount["source"]);
        for file in
            ["", "/traefik.yml", "/traefik.yaml", "/traefik.toml"].map(|name| format!("{source}{name}"))
        {
            let Ok(Some(content)) = tree.read(Path::new(&file)) else { continue };
            match yaml::parse_documents("", &content).ok().filter(|_| is_yaml(&file)) {
                Some(documents) => found.extend(documents.iter().flat_map(|it| of_entry_points(&it.value))),
                None if content.contains("[entryPoints") && content.contains("middlewares") => {
                    found.push(UNKNOWN_CHECK.to_owned());
                }
                None => {}
            }
        }
    }
    found
}

fn of_entry_points(configuration: &Value) -> Vec<String> {
    let sections = entries(configuration).filter(|(name, _)| name.eq_ignore_ascii_case("entryPoints"));
    let lists = sections.flat_map(|(_, section)| entries(section)).map(|(_, it)| &it["http"]["middlewares"]);
    lists.flat_map(|list| items(list).chain([list])).filter_map(Value::as_str).map(str::to_owned).collect()
}
