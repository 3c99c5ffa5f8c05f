//! `hearth import DIR --to-repository OUT`: converts a tree of Compose stacks into a repository of manifests.
//!
//! Each stack goes through the conversion of `hearth import --running`, so both give an app the same data directories
//! and Secret keys, and the repository can adopt an app that has taken over a running stack. In order:
//!
//! - `tree` reads files inside `DIR`, and `discover` finds the Compose files.
//! - `stack` loads one as Compose does, with its `variables`. `unset` handles the variables that have no value.
//! - `model` gives it the form of a running project, and `proxy` adds the checks that apply to all of a proxy's sites.
//! - `groups` combines the stacks that can only run together.
//! - `app` converts it. `mounts` decides what each path becomes, with `files` and `folders`, and `secrets` takes out
//!   the credentials.
//! - `claims` resolves conflicts between the apps, and `links` keeps the calls between them.
//! - `manifests` validates and writes the result, and `report` prints it.

use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::json;

use self::app::Draft;
use self::folders::Folders;
use self::stack::Stack;
use self::tree::Tree;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;

mod tree;
mod discover;
mod stack;
mod variables;
mod unset;
mod model;
mod proxy;
mod groups;
mod app;
mod mounts;
mod files;
mod folders;
mod secrets;
mod claims;
mod links;
mod manifests;
mod report;

#[derive(Debug, Args)]
pub(super) struct RepositoryOptions {
    /// Convert all Compose stacks in a directory, and write them to this new directory as a repository for GitOps.
    #[arg(long, value_name = "OUT", conflicts_with_all = ["running", "name"])]
    pub(super) to_repository: Option<PathBuf>,
    /// With --to-repository: encrypt Secrets with SOPS for this age recipient; can be repeated [default: omit Secrets].
    #[arg(long, value_name = "AGE_KEY", requires = "to_repository")]
    recipient: Vec<String>,
    /// With --to-repository: read variables for all stacks from this file; can be repeated.
    #[arg(long, value_name = "FILE", requires = "to_repository")]
    env_file: Vec<PathBuf>,
}

/// Why a stack has no App.
#[derive(Clone)]
enum Obstacle {
    /// Hearth cannot run the stack.
    Unsupported(String),
    /// The user has to change or provide something first.
    Undecided(String),
}

/// A stack and its result.
struct Conversion {
    stack: Stack,
    app: Result<Draft, Obstacle>,
}

pub(super) fn run(source: &Path, target: &Path, options: &RepositoryOptions, out: &Output) -> Outcome {
    manifests::check_target(target)?;
    manifests::check_recipients(&options.recipient)?;
    let tree = Tree::open(source)?;
    let explicit = variables::read_explicit(&options.env_file)?;
    let listing = discover::find_stacks(&tree)?;
    listing.skipped.iter().for_each(|line| out.message(&format!("warning: {line}")));
    if listing.stacks.is_empty() {
        return Err(Failure::new(Exit::NotFound, format!("{} contains no Compose file", source.display()))
            .hint("specify the directory that contains your stacks"));
    }
    let stacks = listing.stacks.iter().map(|file| Stack::load(&tree, file, &explicit)).collect();
    let (mut conversions, folders) = convert_all(&tree, stacks);
    let repository = manifests::Repository::new(&mut conversions, &folders, &options.recipient)?;
    let has_apps = conversions.iter().any(|conversion| conversion.app.is_ok());
    if has_apps {
        repository.write(target)?;
        out.add_fields(json!({ "folder": target.to_string_lossy() }));
    }
    report::print(&conversions, &repository.secrets, out);
    if !has_apps {
        return Err(Failure::new(Exit::Rejected, "no stack could be converted; nothing was written"));
    }
    out.note(&format!(
        "created {0}; review it, and check it with `hearth test {0} --strict`",
        target.display()
    ));
    Ok(Exit::Done)
}

fn convert_all(tree: &Tree, mut stacks: Vec<Stack>) -> (Vec<Conversion>, Folders) {
    stacks.iter_mut().for_each(model::normalize);
    proxy::add_shared_checks(tree, &mut stacks);
    groups::combine(&mut stacks);
    let mut folders = Folders::new(&stacks);
    let convert = |mut stack: Stack| Conversion { app: app::convert(tree, &mut stack, &mut folders), stack };
    let mut conversions: Vec<Conversion> = stacks.into_iter().map(convert).collect();
    remove_parts(&mut conversions);
    claims::resolve(&mut conversions);
    links::connect(&mut conversions);
    (conversions, folders)
}

/// Removes the files that another stack includes or extends. If that stack has no App, the files that it includes
/// remain as separate stacks, so that one unsupported service doesn't keep all others on Compose.
fn remove_parts(conversions: &mut Vec<Conversion>) {
    let owners = conversions.iter().filter(|it| it.app.is_ok() || !it.stack.has_includes);
    let parts: Vec<PathBuf> = owners.flat_map(|it| it.stack.other_files.iter().cloned()).collect();
    // Files that refer to each other would otherwise all disappear from the report.
    let is_part = |stack: &Stack| {
        parts.contains(&stack.path) && (stack.error.is_none() || stack.other_files.is_empty())
    };
    conversions.retain(|conversion| !is_part(&conversion.stack));
}
