//! `hearth import`: converts a compose file into a package and reports every change.

use std::path::{Path, PathBuf};

use clap::Args;
use hearth_charts::admit::OVERRIDE_NAMES;
use hearth_charts::import::{
    ImportReport, ImportRequest, LocalFiles, ReadError, ReportEntry, import_own_file, read_from_disk,
};
use serde_json::json;

use super::compose::note_ignored_override;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;

mod repository;
mod running;

/// Convert a Compose file into a package or many stacks into a repository, or import a running app.
///
/// Also reads the files next to the Compose file, and metadata from CasaOS, Coolify, Dokploy, Runtipi and Umbrel. A
/// report lists what was changed, removed or rejected. `hearth install FILE` does the same conversion without writing a
/// package.
///
/// With --to-repository, Hearth converts every Compose stack in a directory, and lists which stacks need a decision or
/// stay on Compose. Credentials are encrypted or left out. Add `-o json` to get the report as JSON.
///
/// With --running, Hearth imports a Compose project, a container, or a CasaOS, Runtipi or umbrelOS app, along with its
/// data. To combine projects and containers that depend on each other into one app, list them together.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth import docker-compose.yml -o photos/ --name photos\n  hearth install ./photos\n  hearth import stacks/ --to-repository homelab/\n  hearth import --running\n  hearth import --running photos --dry-run\n  hearth import --running forge postgres --host-name git.home.arpa"
)]
pub(super) struct Import {
    /// Compose file to convert, or its directory. With --to-repository, the directory with the stacks. With --running, the app to import.
    #[arg(required_unless_present = "running")]
    file: Option<PathBuf>,
    /// With --running: other projects or containers to include in the same app.
    #[arg(value_name = "OTHERS", requires = "running")]
    others: Vec<String>,
    /// New or empty directory for the package [default: the app's name].
    #[arg(short, long, value_name = "DIR")]
    output: Option<PathBuf>,
    /// Name of the app [default: the name in the file, or the directory name].
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
    /// Import an app that is running outside Hearth, or list such apps.
    #[arg(long, conflicts_with = "output")]
    pub(super) running: bool,
    #[command(flatten)]
    options: running::RunningOptions,
    #[command(flatten)]
    repository: repository::RepositoryOptions,
}

pub(super) async fn import_app(args: Import, client: &crate::client::Client, out: &Output) -> Outcome {
    let first = args.file.map(|word| word.to_string_lossy().into_owned());
    let words = Vec::from_iter(first.into_iter().chain(args.others));
    running::run(&words, args.name, &args.options, client, out).await
}

/// `exit` is for files that cannot be opened. Text that is too large or invalid is rejected.
pub(super) fn read_project(path: &Path, exit: Exit) -> Result<LocalFiles, Failure> {
    read_from_disk(path).map_err(|error| match error {
        ReadError::Unreadable(message) => Failure::new(exit, message),
        ReadError::InvalidText(message) => Failure::new(Exit::Rejected, message),
    })
}

pub(super) fn run(args: &Import, out: &Output) -> Outcome {
    let path = args.file.as_deref().unwrap_or(Path::new("."));
    if let Some(target) = &args.repository.to_repository {
        return convert_to_repository(path, target, args, out);
    }
    let LocalFiles { file, files, folder } = read_project(path, Exit::Usage)?;
    if !files.keys().any(|name| OVERRIDE_NAMES.contains(&name.as_str())) {
        note_ignored_override(path, out);
    }
    let outcome = import_own_file(&ImportRequest {
        file: &file,
        files: &files,
        name: args.name.as_deref(),
        folder: folder.as_deref(),
    });
    let folder = args.output.clone().unwrap_or_else(|| outcome.report.name.clone().into());
    print_report(&outcome.report, out);
    out.add_fields(json!({ "report": outcome.report }));
    let Some(mut package) = outcome.package else {
        return Err(Failure::new(Exit::Rejected, format!("cannot convert {file}; fix the rejected fields")));
    };
    package.remove_passwords(&outcome.report.own_passwords);
    if !outcome.report.own_passwords.is_empty() {
        out.note(
            "your passwords are not saved in the package; you will be prompted for them when you install it",
        );
    }
    for question in package.file.spec.questions.iter().filter(|question| question.required) {
        out.note(&format!("question {}: {}", question.name, question.title));
    }
    let mut files = package.files();
    let report = json!(outcome.report);
    files.insert("report.json".to_owned(), format!("{report:#}\n").into_bytes());
    write_package(&folder, &files)?;
    out.add_fields(json!({ "folder": folder.to_string_lossy() }));
    // Without `./`, the name could be that of a package in the catalog.
    let path = Path::new(".").join(&folder);
    out.note(&format!(
        "created the package {}; install it with `hearth install {}`",
        outcome.report.name,
        path.display()
    ));
    Ok(Exit::Done)
}

/// No package is written, so `-o` selects the format as it does in other commands.
fn convert_to_repository(source: &Path, target: &Path, args: &Import, out: &Output) -> Outcome {
    match args.output.as_deref() {
        None => repository::run(source, target, &args.repository, out),
        Some(format) if format == Path::new("json") && !out.is_json() => {
            let out = out.with_document();
            let outcome = repository::run(source, target, &args.repository, &out);
            out.print_document(outcome.is_err(), false);
            outcome
        }
        Some(_) => Err(Failure::usage("with --to-repository, -o only accepts json, and replaces --format")
            .hint("give the new directory as the value of --to-repository")),
    }
}

fn print_report(report: &ImportReport, out: &Output) {
    let section = |title: &str, entries: &[ReportEntry]| {
        for entry in entries {
            let field = if entry.field.is_empty() { String::new() } else { format!("{}: ", entry.field) };
            out.note(&format!("{title:<8} {field}{}", entry.reason));
        }
    };
    section("changed", &report.changed);
    section("removed", &report.dropped);
    section("warning", &report.warnings);
    section("rejected", &report.rejected);
}

/// Writes the package into a new or empty folder, so that no existing file is overwritten.
fn write_package(folder: &Path, files: &std::collections::BTreeMap<String, Vec<u8>>) -> Result<(), Failure> {
    let failed =
        |error: std::io::Error| Failure::usage(format!("cannot write to {}: {error}", folder.display()));
    let is_occupied = std::fs::read_dir(folder).is_ok_and(|mut entries| entries.next().is_some());
    if is_occupied {
        return Err(Failure::usage(format!(
            "{} is not empty; choose another directory with -o",
            folder.display()
        )));
    }
    for (name, text) in files {
        let path = folder.join(name);
        std::fs::create_dir_all(path.parent().unwrap_or(folder)).map_err(failed)?;
        std::fs::write(&path, text).map_err(failed)?;
    }
    Ok(())
}
