//! Examples in mounted files and commands, and data or pages that are not where the app expects them.

use std::collections::BTreeMap;

use super::{field_of, variables};
use crate::compose::secret;
use crate::import::literals::{self, examples};
use crate::import::variables::names::{ends_with_word, has_word, is_public_address};
use crate::import::{Conversion, items_of, render, text_of, volumes};
use crate::node::{Map, Node};

/// Each variable is compared with these mounts of its service.
pub(super) const MAX_MOUNTS: usize = 50;

/// The folders whose files web servers show.
const WEB_ROOTS: [&str; 3] = ["/usr/share/nginx/html", "/usr/local/apache2/htdocs", "/usr/share/caddy"];

pub(super) fn review(conversion: &mut Conversion<'_>, services: &Map) {
    let Conversion { report, mounted_files, .. } = conversion;
    let configs = mounted_files.sections.get("configs").and_then(Node::as_map).into_iter().flatten();
    let mut findings: BTreeMap<&str, String> = configs
        .filter_map(|(name, config)| {
            Some((name.as_str(), text_of(config, "content").lines().find_map(finding)?))
        })
        .collect();
    for (service, node) in services {
        for mount in items_of(node, "configs") {
            if let Some(finding) = findings.remove(text_of(mount, "source")) {
                let file = volumes::file_name(text_of(mount, "target"));
                report
                    .change(format!("services.{service}"), format!("`{file}` has {finding}; edit that file"));
            }
        }
        let command = node.get("command").map(render::texts_of).unwrap_or_default();
        let mut words = command.iter().flat_map(|text| text.split_whitespace());
        if let Some(word) = words.find(|word| is_example(word)) {
            let reason = format!("`{word}` is only an example; put your own in the file");
            report.change(format!("services.{service}.command"), reason);
        }
        if let Some(option) =
            command.iter().flat_map(|text| text.split_whitespace()).find(|it| is_local_url(it))
        {
            let reason =
                format!("`{option}` only fits a browser on the machine; write `${{HEARTH_APP_URL}}`");
            report.change(format!("services.{service}.command"), reason);
        }
        let targets = mount_targets(node);
        for target in &targets {
            let reason = if volumes::is_written_file(target) || target.ends_with(".sock") {
                format!("`{target}` becomes a folder; if the app expects a file, mount the folder around it")
            } else if WEB_ROOTS.contains(target) && services.len() == 1 {
                format!("`{target}` has none of your pages; copy them to its data directory")
            } else {
                continue;
            };
            report.change(format!("services.{service}.volumes"), reason);
        }
        let is_kept = |path: &str| targets.iter().any(|target| volumes::is_under(path, target));
        for (name, value) in variables(node) {
            if let Some(path) = data_path(name, value).filter(|path| !is_kept(path)) {
                report.change(field_of(service, name), unmounted_data(path));
            }
        }
    }
}

pub(super) fn mount_targets(service: &Node) -> Vec<&str> {
    let mounts = items_of(service, "volumes").iter().take(MAX_MOUNTS);
    mounts.filter_map(|mount| mount.as_text()?.split(':').nth(1)).collect()
}

pub(super) fn unmounted_data(path: &str) -> String {
    format!("the file does not mount `{path}`, so updates may lose that data; add a volume")
}

fn is_example(text: &str) -> bool {
    let has_host = examples::has_host(text) && !text.contains('@');
    has_host || examples::has_blank_host(text) || examples::has_request(text) || text.contains("/example/")
}

/// Whether an option such as `--external-url=` gives browsers an address at `localhost`.
fn is_local_url(option: &str) -> bool {
    let (name, value) = option.split_once('=').unwrap_or_default();
    is_public_address(&name.replace('-', "_")) && value.contains("://localhost")
}

/// What people have to replace in a line of a file with settings.
fn finding(line: &str) -> Option<String> {
    let line = line.split(" #").next()?.trim();
    let (name, value) = line.split_once([':', '='])?;
    let [name, value] = [name, value].map(|text| text.trim_matches([' ', '"', '\'', ',', ';']));
    let is_name = name.starts_with(char::is_alphabetic)
        && name.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.'));
    if !is_name || value.is_empty() || value.contains(['$', '{', '(']) || secret::has_placeholder(value) {
        None
    } else if literals::is_credential(&name.replace('.', "_"), value) {
        Some(format!("a value for `{name}`, which needs to be changed if it is published"))
    } else {
        is_example(value).then(|| format!("only an example for `{name}`"))
    }
}

/// The absolute path at which a setting has the app keep its database or uploads.
pub(super) fn data_path<'a>(name: &str, value: &'a str) -> Option<&'a str> {
    let path = value.trim_start_matches("file:").trim_start_matches("sqlite:///");
    let is_folder = has_word(name, "DATA STORAGE UPLOAD UPLOADS")
        && ends_with_word(name, "DIR DIRECTORY FOLDER PATH")
        && !has_word(name, "TMP TEMP CACHE HOST URL");
    let is_database = volumes::is_written_file(path) && !path.ends_with(".log");
    let is_plain = path.starts_with('/') && !path.starts_with("//") && !path.starts_with("/tmp");
    (is_plain && (is_folder || is_database)).then_some(path)
}
