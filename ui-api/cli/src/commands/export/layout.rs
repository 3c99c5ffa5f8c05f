//! Decides which files an export consists of, and writes them.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use anyhow::Context;
use clap::ValueEnum;
use hearth_charts::package::COMPOSE_FILE;
use hearth_kinds::HOUSEHOLD;
use hearth_server::loader::{self, Entry, FileTree, Loaded, Options, Source};
use hearth_server::private_file;
use hearth_server::redact::Redactor;
use serde_json::{Value, json};

use super::{DocumentFormat, serialize};
use crate::exit::{Exit, Failure};
use crate::resource::Target;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(in crate::commands) enum Layout {
    #[default]
    Flat,
    Repository,
}

pub(in crate::commands) struct ExportFile {
    /// The path within the export's directory.
    pub(super) path: PathBuf,
    text: String,
    /// Whether only its owner may read it.
    pub(super) is_private: bool,
}

impl ExportFile {
    /// A file that has no credentials in plain text.
    pub(in crate::commands) fn shared(path: &str, text: String) -> Self {
        Self { path: path.into(), text, is_private: false }
    }
}

/// The files of one object, starting with its manifest.
pub(in crate::commands) fn files_of(
    target: &Target,
    object: &Value,
    layout: Layout,
    format: DocumentFormat,
) -> Vec<ExportFile> {
    let extension = match format {
        DocumentFormat::Yaml => "yaml",
        DocumentFormat::Json => "json",
    };
    let name = escape(&target.name);
    let text = serialize(std::slice::from_ref(object), format);
    if layout == Layout::Flat {
        let namespace = target.namespace.as_deref().map(|it| format!("{}.", escape(it))).unwrap_or_default();
        let path = format!("{}.{namespace}{name}.{extension}", target.kind.singular).into();
        return vec![ExportFile { path, text, is_private: true }];
    }
    let directory = match target.namespace.as_deref() {
        None | Some(HOUSEHOLD) => PathBuf::from(target.kind.plural),
        Some(namespace) => Path::new("namespaces").join(escape(namespace)).join(target.kind.plural),
    };
    let is_private = target.kind.is_secret || !Redactor::for_credentials().find_fields(object).is_empty();
    if target.kind.kind != "App" {
        return vec![ExportFile { path: directory.join(format!("{name}.{extension}")), text, is_private }];
    }
    let manifest = format!("app.{extension}");
    let files = split_app(object, &manifest, format).unwrap_or_else(|| vec![(manifest, text)]);
    let directory = directory.join(name);
    files
        .into_iter()
        .map(|(path, text)| ExportFile { path: directory.join(path), text, is_private })
        .collect()
}

/// Keeps a name within its directory, whichever name the server sends.
fn escape(name: &str) -> String {
    let name = name.replace('/', "%2F");
    if name.starts_with('.') { name.replacen('.', "%2E", 1) } else { name }
}

/// An App as a manifest, a Compose file and the files next to it. `None` unless loading them gives exactly the same App. The
/// loader would change the line endings of a Compose file, for example, and leave out a file that nothing refers to.
fn split_app(app: &Value, manifest_name: &str, format: DocumentFormat) -> Option<Vec<(String, String)>> {
    let mut manifest = app.clone();
    let spec = manifest["spec"].as_object_mut()?;
    let (compose, others) = (spec.remove("compose")?, spec.remove("files").unwrap_or_default());
    spec.insert("package".to_owned(), json!({ "path": "." }));
    let mut files = vec![
        (manifest_name.to_owned(), serialize(&[manifest], format)),
        (COMPOSE_FILE.to_owned(), compose.as_str()?.to_owned()),
    ];
    for file in others.as_array().into_iter().flatten() {
        files.push((file["path"].as_str()?.to_owned(), file["content"].as_str()?.to_owned()));
    }
    let tree: FileTree =
        files.iter().map(|(path, text)| (path.clone(), Entry::File(text.clone().into_bytes()))).collect();
    let loaded = loader::load(Source::Tree(&tree), &Options::default()).ok()?;
    (tree.len() == files.len() && is_exactly(&loaded, app)).then_some(files)
}

fn is_exactly(loaded: &Loaded, object: &Value) -> bool {
    loaded.problems.is_empty() && matches!(loaded.manifests.as_slice(), [only] if only.value == *object)
}

/// Whether a written manifest declares the object. It doesn't if older files, such as `.env`, are still next to it.
pub(super) fn declares(file: &Path, object: &Value) -> bool {
    loader::load(Source::Path(file), &Options::default()).is_ok_and(|loaded| is_exactly(&loaded, object))
}

/// Writes all files, or none if one of them already exists.
pub(in crate::commands) fn write(
    folder: &Path,
    files: &[&ExportFile],
    layout: Layout,
    force: bool,
) -> Result<(), Failure> {
    let write_error = |error: anyhow::Error| Failure::new(Exit::Rejected, format!("{error:#}"));
    let paths: Vec<PathBuf> = files.iter().map(|file| folder.join(&file.path)).collect();
    let existing: Vec<String> = paths
        .iter()
        .filter(|path| !force && path.symlink_metadata().is_ok())
        .map(|path| format!("{} already exists", path.display()))
        .collect();
    if !existing.is_empty() {
        return Err(Failure::new(Exit::Conflict, "nothing was written")
            .with_details(existing)
            .hint("choose another directory, or add --force to overwrite the files"));
    }
    let parents = files.iter().flat_map(|file| file.path.ancestors().skip(1));
    let mut parents =
        parents.filter(|parent| !parent.as_os_str().is_empty()).map(|parent| folder.join(parent));
    if let Some(symlink) = parents.find(|parent| parent.is_symlink()) {
        return Err(Failure::new(
            Exit::Conflict,
            format!("{} is a symlink; nothing was written", symlink.display()),
        )
        .hint("remove the symlink, or choose another directory"));
    }
    for (done, (file, path)) in files.iter().zip(&paths).enumerate() {
        write_file(path, file, layout, force)
            .map_err(|error| undo_partial_export(&paths[..done], force, write_error(error)))?;
    }
    Ok(())
}

fn write_file(path: &Path, file: &ExportFile, layout: Layout, force: bool) -> anyhow::Result<()> {
    // The server runs under its own account, so these modes don't depend on the umask.
    let share = |path: &Path, mode: u32| {
        fs::set_permissions(path, Permissions::from_mode(mode))
            .with_context(|| format!("making {} readable", path.display()))
    };
    let is_missing = |directory: &&Path| !directory.as_os_str().is_empty() && !directory.exists();
    let missing: Vec<&Path> = path.ancestors().skip(1).take_while(is_missing).collect();
    for directory in missing.into_iter().rev() {
        private_file::create_folder(directory)?;
        if layout == Layout::Repository {
            share(directory, 0o755)?;
        }
    }
    if force {
        private_file::write(path, &file.text)?;
    } else {
        private_file::create(path, &file.text)?;
    }
    if file.is_private { Ok(()) } else { share(path, 0o644) }
}

/// Deletes the files that were already written. Overwritten files cannot be restored, so they are only listed.
fn undo_partial_export(done: &[PathBuf], replaced: bool, why: Failure) -> Failure {
    let is_left = |file: &&PathBuf| replaced || fs::remove_file(file).is_err();
    let left = done.iter().filter(is_left).map(|file| format!("{} was written", file.display())).collect();
    why.with_details(left)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::{DocumentFormat, Layout, Target, files_of};

    fn paths(object: &Value, layout: Layout) -> Vec<String> {
        let files = files_of(&Target::from_object(object).unwrap(), object, layout, DocumentFormat::Yaml);
        files.iter().map(|file| file.path.display().to_string()).collect()
    }

    #[test]
    fn name_cannot_leave_the_folder() {
        let object = json!({ "kind": "App", "metadata": { "name": "/../../job", "namespace": ".." } });
        assert!(!paths(&object, Layout::Flat)[0].contains('/'));
        assert_eq!(paths(&object, Layout::Repository), ["namespaces/%2E./apps/%2F..%2F..%2Fjob/app.yaml"]);
    }

    #[test]
    fn app_stays_in_one_file_if_splitting_would_change_it() {
        let count_files = |compose: &str, path: &str| {
            let spec = json!({ "compose": compose, "files": [{ "path": path, "content": "A=b\n" }] });
            let metadata = json!({ "name": "a", "namespace": "household" });
            let app =
                json!({ "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": metadata, "spec": spec });
            paths(&app, Layout::Repository).len()
        };
        let compose = "services: { web: { image: a } }\n";
        assert_eq!(count_files(compose, ".env"), 3);
        assert_eq!(count_files(&compose.replace('\n', "\r\n"), ".env"), 1);
        for path in ["unused", "app.yaml", "../.env", "/.env"] {
            assert_eq!(count_files(compose, path), 1, "{path}");
        }
    }
}
