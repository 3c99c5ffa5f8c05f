//! `hearth add-volume` adds paths to `spec.extraVolumes` of an app.

use clap::Args;
use hearth_charts::yaml;
use hearth_kinds::app::ExtraVolume;
use hearth_kinds::container::ContainerType;
use hearth_kinds::{AppSpec, AppStatus};
use serde_json::json;

use super::install::parse_app;
use super::power::patch_as_manifest;
use crate::client::{Client, parse_known};
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;

/// Add a data directory for files that an app stores outside its volumes.
///
/// The service restarts, and the directory starts with the files that it has at that path. From then on, they are backed
/// up. Without a path, the command adds every directory where Hearth has found such files.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth add-volume wiki\n  hearth add-volume wiki /uploads --service web"
)]
pub(super) struct AddVolume {
    /// App, as NAME or app/NAME.
    #[arg(value_name = "app/NAME", add = complete::objects())]
    app: String,
    /// Directory in the container, such as /uploads.
    path: Option<String>,
    /// Service that stores the files. Only needed with a path, if the app has several services.
    #[arg(long, value_name = "NAME")]
    service: Option<String>,
    /// Print the change as a manifest.
    #[arg(long)]
    show: bool,
}

pub(super) async fn run(args: AddVolume, client: &Client, out: &Output) -> Outcome {
    let target = parse_app(&args.app, client)?;
    let app = client.get_existing(&target).await?;
    let mut volumes = parse_known::<AppSpec>(app.spec()).extra_volumes;
    let mut added = choose(&args, &parse_known::<AppStatus>(app.status()))?;
    added.retain(|volume| !volumes.contains(volume));
    if added.is_empty() {
        out.record(&target, "unchanged");
        out.note(&format!(
            "{target} has no directory that needs a volume; `hearth health` lists single files"
        ));
        return Ok(Exit::Done);
    }
    volumes.extend(added.iter().cloned());
    let change = json!({ "spec": { "extraVolumes": volumes } });
    if args.show {
        out.data(&yaml::to_string(&patch_as_manifest(&target, &change)));
    }
    client.patch(&target, &change).await?;
    out.record(&target, "configured");
    for ExtraVolume { service, path } in added {
        out.note(&format!("{target}: {path} in service {service} becomes a data directory"));
    }
    Ok(Exit::Done)
}

fn choose(args: &AddVolume, status: &AppStatus) -> Result<Vec<ExtraVolume>, Failure> {
    let mut services =
        Vec::from_iter(status.services.iter().filter(|it| it.r#type == ContainerType::Service));
    let names = Vec::from_iter(services.iter().map(|service| service.name.as_str())).join(", ");
    if let Some(name) = &args.service {
        services.retain(|service| service.name == *name);
        if services.is_empty() {
            return Err(Failure::usage(format!("the app has no service {name}; choose one of: {names}")));
        }
    }
    let found = services.iter().flat_map(|service| service.outside_data.iter().map(move |it| (service, it)));
    let volume = |service: &str, path: &str| ExtraVolume { service: service.into(), path: path.into() };
    let Some(path) = args.path.as_deref().map(|path| path.strip_suffix('/').unwrap_or(path)) else {
        let directories = found.filter(|(_, it)| it.is_directory);
        return Ok(directories.map(|(service, it)| volume(&service.name, &it.path)).collect());
    };
    let at_path = Vec::from_iter(found.filter(|(_, it)| it.path == path));
    match (at_path.as_slice(), services.as_slice()) {
        ([(_, it), ..], _) if !it.is_directory => Err(Failure::usage(format!(
            "{path} is a file; configure the app to store it in a data directory instead"
        ))),
        ([(service, _)], _) => Ok(vec![volume(&service.name, path)]),
        (_, [service]) => Ok(vec![volume(&service.name, path)]),
        _ => Err(Failure::usage(format!("choose the service with --service, one of: {names}"))),
    }
}
