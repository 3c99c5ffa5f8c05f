//! The images of the server and the proxy, which need no registry.
//!
//! The server's image is made of the running executable, so agent and server cannot differ in version. The same files
//! give the same ids, and containers refer to the images by id.

use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use hearth_agent_client::PROTOCOL;
use hearth_backends::{BackendError, Images};
use hearth_docker::Docker;
use hearth_docker::system::LocalImage;

use crate::Config;

pub(super) const PROTOCOL_LABEL: &str = "hearth.dev/protocol";
/// Its value is the name prefix of the agent that made the image.
const AGENT_LABEL: &str = "hearth.dev/agent";

#[derive(Clone, Debug)]
pub(super) struct ImageIds {
    pub(super) server: String,
    pub(super) caddy: String,
}

/// Loads both images, unless the `known` ones still exist.
pub(super) async fn ensure(
    docker: &Docker,
    config: &Config,
    known: Option<ImageIds>,
) -> anyhow::Result<ImageIds> {
    if let Some(known) = known
        && docker.find_image_labels(&known.server).await?.is_some()
        && docker.find_image_labels(&known.caddy).await?.is_some()
    {
        return Ok(known);
    }
    // An upgrade may have replaced the installed file.
    let mut server = image(config, Path::new("/proc/self/exe"), &["hearth", "serve"]);
    server.files.extend(libraries(&std::fs::read_to_string("/proc/self/maps")?));
    // Each version that is kept for a return has its own Caddy.
    let beside = std::env::current_exe()?.with_file_name("caddy");
    let is_own = beside.starts_with(config.agent_dir()) && beside.exists();
    let caddy = image(config, if is_own { &beside } else { &config.caddy }, &["caddy", "run"]);
    let (server, caddy) = tokio::join!(docker.ensure_image(server), docker.ensure_image(caddy));
    Ok(ImageIds {
        server: server.context("loading the server's image")?,
        caddy: caddy.context("loading Caddy's image")?,
    })
}

pub(super) fn image(config: &Config, executable: &Path, command: &[&str]) -> LocalImage {
    LocalImage {
        // No registry can have this host name.
        repository: format!("hearth.invalid/{}", command[0]),
        files: [(Path::new("usr/bin").join(command[0]), executable.to_owned())].into(),
        command: command.iter().map(|word| (*word).to_owned()).collect(),
        labels: [
            (AGENT_LABEL.into(), config.name_prefix.clone()),
            (PROTOCOL_LABEL.into(), PROTOCOL.to_string()),
        ]
        .into(),
    }
}

/// The shared libraries in a memory map, by their path in the image. A release is static and has none.
fn libraries(maps: &str) -> Vec<(PathBuf, PathBuf)> {
    let mut files = Vec::new();
    for path in maps.lines().filter_map(|line| line.split_whitespace().nth(5)) {
        let Some((_, name)) = path.rsplit_once('/').filter(|(_, name)| name.contains(".so.")) else {
            continue;
        };
        // Which of the two the loader uses depends on the distribution and the architecture.
        files.extend(["lib", "lib64"].map(|directory| (Path::new(directory).join(name), path.into())));
    }
    files
}

pub(super) async fn check_protocol(docker: &Docker, id: &str) -> anyhow::Result<()> {
    let labels =
        docker.find_image_labels(id).await?.with_context(|| format!("the image {id} was removed"))?;
    let protocol = labels.get(PROTOCOL_LABEL).map_or("absent", String::as_str);
    ensure!(
        protocol == PROTOCOL.to_string(),
        "the label {PROTOCOL_LABEL} of the image {id} is {protocol}, but the agent needs {PROTOCOL}; reinstall Hearth"
    );
    Ok(())
}

/// An image that a container still uses stays until a later call.
pub(super) async fn remove_old(
    docker: &Docker,
    config: &Config,
    current: &ImageIds,
) -> Result<(), BackendError> {
    let all = docker.list_images_with(&format!("{AGENT_LABEL}={}", config.name_prefix)).await?;
    for id in all.iter().filter(|id| ![&current.server, &current.caddy].contains(id)) {
        match docker.remove(id).await {
            Err(BackendError::Conflict(_)) => {}
            removed => removed?,
        }
    }
    Ok(())
}
