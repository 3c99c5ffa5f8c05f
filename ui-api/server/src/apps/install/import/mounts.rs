//! Decides for each path that the original mounts whether it is copied or used in place.

use std::collections::BTreeMap;

use hearth_api::install::{MovedDirectory, PlanRequest};
use hearth_backends::Backends;
use hearth_backends::other_files::OtherPath;
use hearth_charts::import::running::{self, MountedPath, Treatment};
use hearth_charts::package::DataClass;
use hearth_controllers::support::naming::{child_name, dns_label};
use hearth_engine::{Query, Store};
use hearth_kinds::Folder;
use hearth_meta::node::MAIN;
use hearth_meta::{Problem, Text, text};
use serde_json::Value;

use super::MoveError;

/// From this size on, a directory is not worth a copy, whatever it is called.
const LARGE_BYTES: u64 = 20 << 30;

/// From this size on, a directory that is named like media holds users' files rather than the app's own.
const MEDIA_BYTES: u64 = 1 << 30;

/// What becomes of each path that the original mounts, and those of them that are directories.
pub(super) async fn read_mounts(
    (source, app): (&str, &str),
    model: &Value,
    request: &PlanRequest,
    store: &Store,
    backends: &Backends,
) -> Result<(BTreeMap<String, Treatment>, Vec<MovedDirectory>), MoveError> {
    let (mut treatments, mut directories, mut problems) = (BTreeMap::new(), Vec::new(), Vec::new());
    for mounted in running::mounted_paths(model) {
        let path = &mounted.path;
        let treatment = match backends.other_files.inspect(source, path).await? {
            OtherPath::Text { content, owner, mode } => Treatment::Text { content, owner, mode },
            OtherPath::Directory { bytes, is_partial, folder_problem } => {
                let users = backends.other_containers.find_users(source, path).await?;
                let obstacle = if mounted.volume.is_some() {
                    Some(text!(IsDockerVolume, "it is a Docker volume"))
                } else {
                    folder_problem.map(Text::detail)
                };
                let mut directory = MovedDirectory {
                    path: path.clone(),
                    volume: mounted.volume.clone(),
                    bytes,
                    is_partial,
                    folder: None,
                    obstacle,
                };
                if should_adopt(&mounted, &directory, &users, request).map_err(|it| problems.push(it))
                    == Ok(true)
                {
                    directory.folder = Some(folder_name(store, request, app, path));
                }
                let class = if mounted.is_media { DataClass::Files } else { DataClass::State };
                directories.push(directory.clone());
                directory.folder.map_or(Treatment::Copy(class), Treatment::Adopt)
            }
            // The app would start empty, and look as if it worked.
            OtherPath::Absent => {
                problems.push(Problem::new(
                    "import",
                    text!(
                        OriginalPathMissing,
                        "{path} does not exist; mount its disk, or create the directory if it was empty"
                    ),
                ));
                continue;
            }
            OtherPath::Unusable(why) => {
                problems.push(Problem::new(
                    "import",
                    format!(
                        "{path} {why}; remove that mount from the original, or mount a directory with it"
                    ),
                ));
                continue;
            }
        };
        treatments.insert(mounted.path, treatment);
    }
    let unknown = request.adopt.keys().filter(|path| directories.iter().all(|it| it.path != **path));
    problems.extend(unknown.map(|path| {
        Problem::new(
            "adopt",
            text!(OriginalLacksDirectory, "the original does not mount the directory {path}"),
        )
    }));
    if problems.is_empty() { Ok((treatments, directories)) } else { Err(MoveError::Invalid(problems)) }
}

/// Users go on working in a folder such as `~/Documents`, and would not notice that the app has left it.
pub(super) fn warn_of_copies(treatments: &BTreeMap<String, Treatment>) -> Vec<Text> {
    let copied = treatments.iter().filter(|(_, it)| matches!(it, Treatment::Copy(DataClass::Files)));
    let describe = |path: &String| {
        text!(
            CopiedFolderIsLeft,
            "The app gets a copy of {path} and stops using the original folder. Changes in one will not appear in the \
             other. To avoid this, use the folder in place."
        )
    };
    copied.map(|(path, _)| describe(path)).collect()
}

/// `users` are other containers that write to it.
fn should_adopt(
    mounted: &MountedPath,
    directory: &MovedDirectory,
    users: &[String],
    request: &PlanRequest,
) -> Result<bool, Problem> {
    let MovedDirectory { path, bytes, is_partial, obstacle, .. } = directory;
    let is_large = *bytes >= LARGE_BYTES
        || mounted.is_media && (*bytes >= MEDIA_BYTES || *is_partial || !users.is_empty());
    let chosen = request.adopt.get(path).copied();
    match (chosen, obstacle, users.first()) {
        (Some(true), Some(obstacle), _) => {
            Err(Problem::new("adopt", text!(CanOnlyBeCopied, "{path} can only be copied: {obstacle}")))
        }
        (Some(true), None, _) => Ok(true),
        (None, None, _) if is_large && !mounted.is_database => Ok(true),
        // A copy of files that change meanwhile may be useless.
        (None, _, Some(user)) => {
            let message = text!(
                OtherContainerWrites,
                "the container {user} can write to {path}; stop the container first, or choose whether to copy the \
                 directory or use it in place"
            );
            Err(Problem::new("adopt", message))
        }
        _ => Ok(false),
    }
}

/// The Folder that has this path already, or else a new one.
fn folder_name(store: &Store, request: &PlanRequest, app: &str, path: &str) -> String {
    let folders = store.on_node(MAIN).list(&Query::of::<Folder>().in_namespace(request.namespace())).items;
    let own = folders
        .iter()
        .find(|folder| folder.spec_of::<Folder>().is_some_and(|spec| spec.path.as_deref() == Some(path)))
        .map(|folder| folder.name().to_owned());
    own.unwrap_or_else(|| {
        let short = child_name(app, &path.rsplit('/').next().unwrap_or_default().to_lowercase());
        // Two directories may have the same last name.
        format!("{}-{}", dns_label(&short, 56), &hearth_engine::controller::spec_hash(&path)[..4])
    })
}
