//! `hearth validate`: checks manifests without a server.

use std::collections::BTreeSet;
use std::path::PathBuf;

use clap::Args;
use hearth_server::admission::check_compose;
use hearth_server::lint::server_warnings;
use serde_json::json;

use crate::exit::{Exit, Outcome};
use crate::manifest::{Manifest, Manifests, Purpose, ReadOptions};
use crate::output::Output;

/// The kubeconfig file, which has another default, is not read.
const DEFAULT_NAMESPACE: &str = "household";

/// Validate manifest files without a server, and list all problems.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth validate -f manifests/")]
pub(super) struct Validate {
    /// File, directory of .yaml and .json files, or - for standard input; can be repeated.
    #[arg(short, long = "filename", required = true, value_name = "FILE")]
    file: Vec<PathBuf>,
    /// Also read the manifests in subdirectories.
    #[arg(short = 'R', long)]
    recursive: bool,
    /// Treat likely mistakes, such as an unknown user or an undefined variable, as errors.
    #[arg(long)]
    strict: bool,
}

pub(super) fn run(args: &Validate, namespace: Option<&str>, out: &Output) -> Outcome {
    let options = ReadOptions {
        namespace: namespace.unwrap_or(DEFAULT_NAMESPACE),
        recursive: args.recursive,
        purpose: Purpose::Validate,
    };
    let manifests = Manifests::read(&args.file, &options, out)?;
    let problems_of = |manifest: &Manifest| {
        check_compose(&manifest.value).into_iter().map(|problem| manifest.locate(problem)).collect::<Vec<_>>()
    };
    let problems: Vec<_> = manifests.items.iter().flat_map(problems_of).collect();
    if !problems.is_empty() {
        return Err(manifests.rejection(problems, "nothing was changed"));
    }
    let warnings = manifests.items.iter().flat_map(|manifest| server_warnings(&manifest.value));
    warnings.for_each(|warning| out.message(&format!("warning: {warning}")));
    manifests.lint(Some(BTreeSet::new()), args.strict, out)?;
    out.answer(json!({ "items": [] }));
    manifests.items.iter().for_each(|manifest| out.record(&manifest.target, "valid"));
    manifests.items.iter().for_each(|manifest| out.line(&format!("{} is valid", manifest.target)));
    Ok(Exit::Done)
}
