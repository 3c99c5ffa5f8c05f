//! `hearth install` and `hearth uninstall`: shortcuts for `apply` and `delete` of an App object.
//! `planned` installs packages and published compose files with the help of the server.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{ArgGroup, Args};
use hearth_charts::{text, yaml};
use hearth_meta::name::check_dns_label;
use serde_json::{Value, json};

use super::apply::{self, ApplyOptions, Precondition};
use super::compose::note_ignored_override;
use super::delete::{self, DeleteOptions};
use crate::client::Client;
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::manifest::Manifests;
use crate::output::{Output, prompt};
use crate::resource::{Target, find_kind, parse_one};

pub(crate) mod planned;
pub(crate) mod dialog;

/// Large images take some minutes over a home connection.
const PULL_TIMEOUT: Duration = Duration::from_secs(900);

/// Install an app from the App Store, a Compose file, a directory or a URL.
///
/// Shows the app's permissions, asks its setup questions, and waits until it is ready. Reinstalling an app reuses its
/// kept data and passwords. With --compose or --package, the files are installed unconverted, as an App with the given
/// name.
#[derive(Debug, Args)]
#[command(
    group = ArgGroup::new("unconverted").args(["compose", "package"]).conflicts_with_all(["name", "grant", "deny", "disk"]),
    after_help = "Examples:\n  hearth install jellyfin              (see `hearth get packages`)\n  hearth install minecraft --set DIFFICULTY=hard --yes\n  hearth install docker-compose.yml --name photos --dry-run\n  hearth install https://example.com/notes/compose.yaml"
)]
pub(super) struct Install {
    /// Package name, Compose file, directory, URL or `hearth package save` file.
    #[arg(value_name = "NAME|FILE|FOLDER|URL")]
    app: String,
    /// Name of the new app [default: the package name].
    #[arg(long)]
    name: Option<String>,
    /// Do not prompt; accept the default for every question and permission.
    #[arg(short, long)]
    yes: bool,
    #[command(flatten)]
    grants: GrantFlags,
    /// Who can open the app: everyone (on the LAN), household (signed-in users), or usernames such as anna,jonas.
    #[arg(long, value_name = "USERS")]
    access: Option<String>,
    /// Disk to store the app's data on; see `hearth disk list`.
    #[arg(long, value_name = "NAME", hide_short_help = true)]
    disk: Option<String>,
    /// Machine to run the app on; see `hearth machine list`. Use Any to allow replicas of a stateless app.
    #[arg(long, value_name = "MACHINE", hide_short_help = true, add = complete::names_of("machine"))]
    node: Option<String>,
    /// Do not wait until the app is ready.
    #[arg(long, conflicts_with = "wait")]
    no_wait: bool,
    #[command(flatten)]
    source: AppSource,
    /// With --compose or --package: the service that serves the web UI, if there are several.
    #[arg(long, value_name = "SERVICE", requires = "unconverted", hide_short_help = true)]
    main_service: Option<String>,
    /// Print the App manifest.
    #[arg(long)]
    show: bool,
    #[command(flatten)]
    options: ApplyOptions,
}

/// Uninstall apps. Their data is kept by default.
///
/// App data is only deleted if you pass --data, or if the app's spec.dataPolicy is Delete.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth uninstall photos\n  hearth uninstall photos --data --dry-run\n  hearth uninstall photos --data --yes"
)]
pub(super) struct Uninstall {
    /// Names of the apps.
    #[arg(required = true, value_name = "NAME", add = complete::names_of("app"))]
    names: Vec<String>,
    #[command(flatten)]
    options: DeleteOptions,
}

#[derive(Debug, Args)]
pub(super) struct GrantFlags {
    /// Grant a permission, such as folder:photos; can be repeated. port:NAME:everybody opens a port to the internet.
    #[arg(long, value_name = "ID")]
    grant: Vec<String>,
    /// Deny a permission, such as host-network; can be repeated.
    #[arg(long, value_name = "ID")]
    deny: Vec<String>,
}

impl GrantFlags {
    pub(super) fn decisions(&self) -> BTreeMap<String, bool> {
        let ports = self.grant.iter().filter_map(|id| id.strip_suffix(":everybody"));
        let granted = self.grant.iter().map(String::as_str).chain(ports).map(|id| (id.to_owned(), true));
        granted.chain(self.deny.iter().map(|id| (id.clone(), false))).collect()
    }
}

#[derive(Clone, Debug, Args)]
pub(super) struct AppSource {
    /// Compose file, or - for standard input.
    #[arg(long, value_name = "FILE", conflicts_with = "package")]
    pub(super) compose: Option<PathBuf>,
    /// Package directory on the server.
    #[arg(long, value_name = "DIR", hide_short_help = true)]
    package: Option<PathBuf>,
    /// Answer a setup question or set a variable; can be repeated.
    #[arg(long, value_name = "NAME=VALUE")]
    pub(super) set: Vec<String>,
}

impl AppSource {
    /// Replaces the source in a spec and merges the values.
    pub(super) fn apply_to(&self, spec: &mut Value, out: &Output) -> Result<(), Failure> {
        let source = match (&self.compose, &self.package) {
            (Some(file), _) => {
                note_ignored_override(file, out);
                let cleaned = text::clean(&read_compose(file)?)
                    .map_err(|error| Failure::new(Exit::Rejected, format!("{}: {error}", file.display())))?;
                Some(("compose", "package", cleaned.into()))
            }
            (None, Some(folder)) => Some(("package", "compose", json!({ "path": absolute_path(folder)? }))),
            (None, None) => None,
        };
        if let (Some((field, other, value)), Some(fields)) = (source, spec.as_object_mut()) {
            fields.remove(other);
            // `files` belongs to an inline Compose file. A package has its files in its directory.
            if field == "package" {
                fields.remove("files");
            }
            fields.insert(field.to_owned(), value);
        }
        for word in &self.set {
            let (name, value) = parse_value(word)?;
            let new = json!({ "name": name, "value": value });
            if !spec["values"].is_array() {
                spec["values"] = json!([]);
            }
            if let Some(values) = spec["values"].as_array_mut() {
                match values.iter_mut().find(|value| value["name"] == name) {
                    Some(existing) => *existing = new.clone(),
                    None => values.push(new.clone()),
                }
            }
        }
        Ok(())
    }

    pub(super) fn answers(&self) -> Result<BTreeMap<String, String>, Failure> {
        let answer =
            |word: &String| parse_value(word).map(|(name, value)| (name.to_owned(), value.to_owned()));
        self.set.iter().map(answer).collect()
    }

    pub(super) fn has_source(&self) -> bool {
        self.compose.is_some() || self.package.is_some()
    }
}

pub(super) fn parse_value(word: &str) -> Result<(&str, &str), Failure> {
    let pair = word.split_once('=').filter(|(name, _)| !name.is_empty());
    pair.ok_or_else(|| Failure::usage(format!("--set {word:?} has no value; use --set NAME=VALUE")))
}

pub(super) fn read_compose(file: &Path) -> Result<String, Failure> {
    let text = match file == Path::new("-") {
        true => prompt::read_stdin_with(text::read),
        false => text::read_file(file),
    };
    text.map_err(|error| {
        let is_missing = error.kind() == std::io::ErrorKind::NotFound;
        let exit = if is_missing { Exit::NotFound } else { Exit::Rejected };
        Failure::new(exit, format!("cannot read {}: {error}", file.display()))
    })
}

/// The server has another working directory, so it needs the absolute path.
fn absolute_path(folder: &Path) -> Result<String, Failure> {
    let path = std::path::absolute(folder)
        .map_err(|error| Failure::usage(format!("{} is not a directory: {error}", folder.display())))?;
    Ok(path.display().to_string())
}

/// Accepts `photos` as well as `app/photos`.
pub(super) fn parse_app(name: &str, client: &Client) -> Result<Target, Failure> {
    let target = match name.contains('/') {
        true => parse_one(&[name.to_owned()], client.namespace())?,
        false => Target::new(find_kind("app")?, client.namespace(), name),
    };
    if target.kind.kind == "App" {
        Ok(target)
    } else {
        Err(Failure::usage(format!("{target} is not an app")))
    }
}

fn build_app(target: &Target, spec: &Value) -> Value {
    json!({
        "apiVersion": target.kind.api_version(), "kind": target.kind.kind,
        "metadata": { "name": target.name, "namespace": target.namespace }, "spec": spec,
    })
}

pub(super) async fn install(args: Install, client: &Client, out: &Output) -> Outcome {
    if !args.source.has_source() {
        return Box::pin(planned::install(&args, client, out)).await;
    }
    let target = parse_app(&args.app, client)?;
    check_dns_label(&target.name)
        .map_err(|why| Failure::usage(format!("{:?} is not a valid app name: it {why}", target.name)))?;
    let mut spec = json!({});
    args.source.apply_to(&mut spec, out)?;
    if let Some(service) = &args.main_service {
        spec["mainService"] = service.as_str().into();
    }
    if let Some(node) = &args.node {
        spec["node"] = node.as_str().into();
    }
    let access = args.access.as_deref().map(planned::parse_access);
    spec["access"] = access.map_or_else(|| json!({ "setup": { "done": false } }), |access| json!(access));
    let mut app = build_app(&target, &spec);
    if args.access.is_none() {
        // The firewall then also guards ports that are granted before the setup is confirmed.
        app["metadata"]["annotations"] = json!({ hearth_meta::labels::SETUP_DEVICES: "" });
    }
    if args.show {
        out.data(&yaml::to_string(&app));
    }
    if client.find(&target).await?.is_some() {
        let next = format!("change it with `hearth upgrade {}`, or choose another name", target.name);
        return Err(Failure::new(Exit::Conflict, format!("{target} is already installed")).hint(next));
    }
    let suggest_conversion = |failure: Failure| match &args.source.compose {
        Some(file) if failure.exit == Exit::Rejected && failure.hint.is_empty() => failure.hint(format!(
            "--compose uses the file unchanged; to convert it first, run `hearth install {} --name {}`",
            file.display(),
            target.name
        )),
        _ => failure,
    };
    let manifests =
        Manifests::from_object(&app, &target.to_string(), client.namespace()).map_err(suggest_conversion)?;
    let out = &progress_output(args.show, out);
    let applied = apply::apply_manifests(&manifests, &args.options, Precondition::Absent, client, out).await;
    let exit = applied.map_err(suggest_conversion)?;
    if args.access.is_none() && !args.options.is_dry_run() {
        let (name, flag) = (&target.name, target.namespace_flag(client.namespace()));
        out.note(&format!(
            "only its owner and admins can open the app until you run `hearth confirm-setup {name}{flag}`"
        ));
    }
    Ok(exit)
}

/// With `--show`, standard output contains only the manifest.
pub(super) fn progress_output(show: bool, out: &Output) -> Output {
    if show { out.data_to_stderr() } else { out.clone() }
}

pub(super) async fn uninstall(args: Uninstall, client: &Client, out: &Output) -> Outcome {
    let targets: Vec<Target> =
        args.names.iter().map(|name| parse_app(name, client)).collect::<Result<_, _>>()?;
    delete::delete_apps(&targets, &args.options, client, out).await
}
