//! Finds the Compose files of a tree: those with a default name, and other YAML files that only a Compose file resembles.

use std::collections::{BTreeSet, VecDeque};
use std::path::{Path, PathBuf};

use hearth_charts::admit::{COMPOSE_NAMES, OVERRIDE_NAMES};
use hearth_charts::{text, yaml};
use serde_json::Value;

use super::model::{entries, items};
use super::tree::{Tree, is_yaml, list_names};
use crate::exit::{Exit, Failure};

const MAX_DEPTH: usize = 8;
const MAX_ENTRIES: usize = 100_000;
/// Links and conflicts are searched between all pairs of stacks.
const MAX_STACKS: usize = 500;
const SECTIONS: [&str; 8] =
    ["configs", "include", "name", "networks", "secrets", "services", "version", "volumes"];

pub(super) struct ComposeFile {
    pub(super) path: PathBuf,
    /// Files next to it that change its services, and that Compose merges only on request.
    pub(super) variants: Vec<PathBuf>,
    document: Value,
}

#[derive(Default)]
pub(super) struct Listing {
    pub(super) stacks: Vec<ComposeFile>,
    /// A sentence for each directory that may have stacks and was not searched.
    pub(super) skipped: Vec<String>,
}

pub(super) fn find_stacks(tree: &Tree) -> Result<Listing, Failure> {
    let (mut listing, mut count, mut mounted) = (Listing::default(), 0, BTreeSet::new());
    let mut pending = VecDeque::from([(tree.root().to_owned(), 0)]);
    while let Some((directory, depth)) = pending.pop_front() {
        let mut skip =
            |path: &Path, why: &str| listing.skipped.push(format!("skipped {}: {why}", tree.display(path)));
        let mut names = match list_names(&directory) {
            Ok(names) => names,
            Err(error) => {
                skip(&directory, &error.to_string());
                continue;
            }
        };
        count += names.len();
        names.retain(|name| !name.starts_with('.') && name != "node_modules");
        let stacks = find_in_directory(tree, &directory, &names);
        mounted.extend(stacks.iter().flat_map(|stack| mounted_paths(&directory, &stack.document)));
        for path in names.iter().map(|name| directory.join(name)).filter(|path| path.is_dir()) {
            // A mounted directory holds an app's data, which can be millions of files.
            if mounted.contains(&path) && !holds_stacks(&path) {
                continue;
            }
            if tree.is_foreign_link(&path) {
                skip(&path, "the symlink leads out of the directory");
            } else if depth == MAX_DEPTH {
                skip(&path, &format!("it is more than {MAX_DEPTH} levels deep"));
            } else if !path.is_symlink() {
                pending.push_back((path, depth + 1));
            }
        }
        listing.stacks.extend(stacks);
        if count > MAX_ENTRIES || listing.stacks.len() > MAX_STACKS {
            let message = format!("the directory has more than {MAX_ENTRIES} files or {MAX_STACKS} stacks");
            return Err(Failure::new(Exit::Rejected, message)
                .hint("convert its subdirectories separately, or use a checkout without the apps' data"));
        }
    }
    listing.stacks.sort_by(|a, b| a.path.cmp(&b.path));
    Ok(listing)
}

fn find_in_directory(tree: &Tree, directory: &Path, names: &[String]) -> Vec<ComposeFile> {
    let open = |name: &str| {
        let path = directory.join(name);
        ComposeFile { document: parse(tree, &path).unwrap_or_default(), path, variants: Vec::new() }
    };
    let default = COMPOSE_NAMES.into_iter().find(|default| names.iter().any(|name| name == default));
    let mut stacks = Vec::from_iter(default.map(open));
    let is_merged = |name: &str| default.is_some_and(|it| it == name || OVERRIDE_NAMES.contains(&name));
    let mut others = Vec::new();
    for name in names.iter().filter(|name| is_yaml(name) && !is_merged(name)) {
        let file = open(name);
        // An invalid Compose file is reported as a stack, with its error.
        let is_invalid = file.document.is_null() && name.contains("compose");
        let is_variant = default.is_some() && changes_services_of(&file, &stacks[0]);
        if !is_variant && (is_invalid || is_runnable(&file.document)) {
            stacks.push(file);
        } else {
            others.push(file);
        }
    }
    for file in others {
        if let Some(stack) = stacks.iter_mut().find(|stack| changes_services_of(&file, stack)) {
            stack.variants.push(file.path);
        }
    }
    stacks
}

fn parse(tree: &Tree, path: &Path) -> Option<Value> {
    let content = text::clean(&tree.read(path).ok()??).ok()?;
    Some(yaml::parse_documents("", &content).ok()?.into_iter().next()?.value)
}

fn is_runnable(document: &Value) -> bool {
    let has_source =
        |service: &Value| ["image", "build", "extends"].iter().any(|key| !service[key].is_null());
    entries(document).all(|(key, _)| SECTIONS.contains(&key.as_str()) || key.starts_with("x-"))
        && entries(&document["services"]).any(|(_, service)| has_source(service))
}

/// Separate stacks also share names such as `db`, but rarely most of them.
fn changes_services_of(file: &ComposeFile, base: &ComposeFile) -> bool {
    let services = || entries(&file.document["services"]);
    let common =
        services().filter(|(name, _)| base.document["services"].get(name.as_str()).is_some()).count();
    common > 0 && (2 * common > services().count() || !is_runnable(&file.document))
}

fn mounted_paths(directory: &Path, document: &Value) -> Vec<PathBuf> {
    let mounts = entries(&document["services"]).flat_map(|(_, service)| items(&service["volumes"]));
    let sources = mounts.filter_map(|mount| mount.as_str().or(mount["source"].as_str())?.split(':').next());
    sources.filter_map(|source| source.strip_prefix("./")).map(|source| directory.join(source)).collect()
}

/// Tools that manage stacks mount the directory that contains them.
fn holds_stacks(directory: &Path) -> bool {
    let children = list_names(directory).unwrap_or_default().into_iter().map(|name| directory.join(name));
    let mut candidates = [directory.to_owned()].into_iter().chain(children.take(MAX_STACKS));
    candidates.any(|path| COMPOSE_NAMES.iter().any(|name| path.join(name).is_file()))
}
