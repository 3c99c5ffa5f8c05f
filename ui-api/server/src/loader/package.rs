//! Resolves a relative `spec.package.path`. The Compose file in that directory becomes `spec.compose`, and the files that it
//! refers to become `spec.files`, so the stored App says exactly what runs. Other files in the directory are left out.

use std::cell::RefCell;
use std::collections::BTreeMap;

use hearth_charts::admit::{COMPOSE_NAMES, OVERRIDE_NAMES, find_references};
use hearth_charts::package::{COMPOSE_FILE, PACKAGE_FILE, PackageFile};
use hearth_charts::{compose, text};
use hearth_kinds::app::{MAX_FILES, MAX_FILES_BYTES};
use hearth_meta::Problem;
use hearth_meta::overrides::{read_field, write_field};
use serde_json::{Value, json};

use super::files::{Files, Node, TOO_LARGE, describe, join};
use super::{Loader, Manifest, sops};
use crate::admission::{check_compose, compose_variables};

/// The field of the problems with an App's directory.
const PACKAGE_FIELD: &str = "spec.package.path";

/// The files and subdirectories that are visited in one mounted directory. This also ends symlink loops.
const MAX_MOUNTED_ENTRIES: usize = 5 * MAX_FILES;
/// Files that only keep an empty directory in Git.
const PLACEHOLDER_FILES: [&str; 3] = [".gitkeep", ".keep", ".gitignore"];

#[derive(Clone)]
enum PackageError {
    Invalid(String),
    /// The files are binary or too large for an App's spec.
    Unsuitable(String),
}

impl Loader<'_> {
    /// `directory` is the directory of the manifest.
    pub(super) fn resolve_package(
        &mut self,
        directory: &str,
        manifest: &mut Manifest,
    ) -> Result<(), Problem> {
        if self.options.keep_package_paths {
            return Ok(());
        }
        let spec = &manifest.value["spec"];
        let is_relative = |path: &&str| !path.is_empty() && !path.starts_with('/');
        let Some(path) = spec["package"]["path"].as_str().filter(is_relative) else { return Ok(()) };
        // Validation reports an App with two sources, or with unknown fields.
        let has_only_path = spec["package"].as_object().is_some_and(|fields| fields.len() == 1);
        if manifest.value["kind"] != "App" || !spec["compose"].is_null() || !has_only_path {
            return Ok(());
        }
        if !spec["files"].is_null() {
            return Err(Problem::new(
                "spec.files",
                "cannot be combined with spec.package; remove one of them",
            ));
        }
        let directory = join(directory, path);
        let files = self.files.for_references();
        let package = Package { files: &files, directory: &directory, copies: RefCell::default() };
        let (compose_name, mut copies) = match (package.copy(spec), self.files.unconfined_path(&directory)) {
            (Ok(copied), _) => copied,
            // On the server's own command line, such a package can still be read from the disk.
            (Err(PackageError::Unsuitable(reason)), Some(absolute)) => {
                let absolute = absolute.display().to_string();
                let message = format!(
                    "{reason}. The server will read {absolute} from its own disk instead, which a watched \
                     directory or a Git source does not do"
                );
                self.loaded.warnings.push(manifest.locate(Problem::new(PACKAGE_FIELD, message)));
                manifest.value["spec"]["package"]["path"] = absolute.into();
                return Ok(());
            }
            (Err(PackageError::Invalid(reason) | PackageError::Unsuitable(reason)), _) => {
                return Err(Problem::new(PACKAGE_FIELD, reason));
            }
        };
        for (path, text) in &copies {
            let name = self.files.display(&join(&directory, path));
            self.bytes += text.len();
            self.loaded.texts.insert(name.clone(), text.clone());
            let path = if path == compose_name { COMPOSE_FILE } else { path.as_str() };
            manifest.copied_files.insert(path.to_owned(), name);
        }
        let described = copies.get(PACKAGE_FILE).and_then(|text| PackageFile::parse(text).ok());
        let Some(spec) = manifest.value["spec"].as_object_mut() else { return Ok(()) };
        spec.remove("package");
        spec.insert("compose".to_owned(), copies.remove(compose_name).into());
        if !copies.is_empty() {
            let files = copies.into_iter().map(|(path, content)| json!({ "path": path, "content": content }));
            spec.insert("files".to_owned(), files.collect());
        }
        if let Some(package) = described {
            add_main_service(&mut manifest.value, package.spec.main_service);
        }
        Ok(())
    }
}

/// Uses the main service of `package.yaml` if the App needs one and names none.
fn add_main_service(app: &mut Value, name: String) {
    const FIELD: &str = "spec.mainService";
    if read_field(app, FIELD).is_null() && check_compose(app).iter().any(|problem| problem.field == FIELD) {
        write_field(app, FIELD, name.into());
    }
}

/// The directory of a Compose file. It keeps a copy of each file that is read.
struct Package<'a> {
    files: &'a Files<'a>,
    directory: &'a str,
    copies: RefCell<BTreeMap<String, Result<String, PackageError>>>,
}

/// Converts the content of a file to text.
type Decode = fn(&[u8]) -> Result<String, PackageError>;

fn decode_compose(bytes: &[u8]) -> Result<String, PackageError> {
    text::clean(&decode_text(bytes)?).map_err(|error| PackageError::Invalid(error.to_string()))
}

fn decode_text(bytes: &[u8]) -> Result<String, PackageError> {
    text::decode(bytes).map_err(|error| PackageError::Invalid(error.to_string()))
}

/// A mounted file must reach the container unchanged, including its line endings.
fn decode_exactly(bytes: &[u8]) -> Result<String, PackageError> {
    let text = std::str::from_utf8(bytes).ok().filter(|text| !text.contains('\0'));
    let reason = "is not UTF-8 text; put binary files into the image or into a shared folder";
    text.map(str::to_owned).ok_or_else(|| PackageError::Unsuitable(reason.to_owned()))
}

impl Package<'_> {
    /// Returns the name of the Compose file, and the text of every file that the App needs.
    fn copy(self, spec: &Value) -> Result<(&'static str, BTreeMap<String, String>), PackageError> {
        self.files.find(self.directory).map_err(|reason| self.invalid("", &reason))?;
        let Some(name) = COMPOSE_NAMES.into_iter().find(|name| self.add(name, decode_compose).is_some())
        else {
            return Err(self.invalid(COMPOSE_FILE, "does not exist; the path is relative to this manifest"));
        };
        // Admission warns that an override file has no effect.
        for other in OVERRIDE_NAMES.into_iter().chain([PACKAGE_FILE]) {
            self.add(other, decode_text);
        }
        let references = find_references(&self, name, &compose_variables(spec));
        for path in &references.files {
            self.add(path, decode_exactly);
        }
        for (source, is_read_only) in &references.mounts {
            self.add_mount(source, *is_read_only)?;
        }
        let copies = self.copies.into_inner().into_iter().map(|(path, text)| text.map(|text| (path, text)));
        Ok((name, copies.collect::<Result<_, _>>()?))
    }

    /// Copies a file, and returns its text. `None` means that there is no such file.
    fn add(&self, path: &str, decode: Decode) -> Option<Result<String, PackageError>> {
        let mut copies = self.copies.borrow_mut();
        if let Some(copy) = copies.get(path) {
            return Some(copy.clone());
        }
        // The first error is enough, and stopping here bounds the work.
        if let Some(error) = copies.values().find(|copy| copy.is_err()) {
            return Some(error.clone());
        }
        let copy = match self.files.find(&join(self.directory, path)) {
            _ if path.split('/').any(|part| part == "..") => Err(PackageError::Invalid(
                "is outside the directory of the Compose file; use a symlink".to_owned(),
            )),
            Ok(Node::Missing | Node::Directory(_)) => return None,
            Ok(Node::File) => self.read_text(path, decode),
            Err(reason) => Err(PackageError::Invalid(reason)),
        };
        let bytes: usize = copies.values().chain([&copy]).flatten().map(String::len).sum();
        let copy = match copy {
            Err(PackageError::Invalid(reason)) => Err(self.invalid(path, &reason)),
            Err(PackageError::Unsuitable(reason)) => Err(PackageError::Unsuitable(self.about(path, &reason))),
            Ok(_) if copies.len() > MAX_FILES || bytes > MAX_FILES_BYTES => Err(self.too_many_files()),
            Ok(text) => Ok(text),
        };
        copies.insert(path.to_owned(), copy.clone());
        Some(copy)
    }

    fn read_text(&self, path: &str, decode: Decode) -> Result<String, PackageError> {
        let content =
            self.files.read(&join(self.directory, path)).map_err(|reason| match reason == TOO_LARGE {
                true => PackageError::Unsuitable(reason),
                false => PackageError::Invalid(reason),
            })?;
        if content.is_decrypted || sops::is_encrypted(&text::decode_lossy(&content.bytes)) {
            let reason = "is encrypted with SOPS, but only Secrets can be; move its values into a Secret, and use \
                          them in spec.values";
            return Err(PackageError::Invalid(reason.to_owned()));
        }
        if text::is_lfs_pointer(&content.bytes) {
            let reason = "is a Git LFS pointer instead of the file's content, and Hearth does not download from Git LFS; \
                          commit the file itself (`git lfs untrack`, then `git add --renormalize`), or put it into the \
                          image or into a shared folder";
            return Err(PackageError::Invalid(reason.to_owned()));
        }
        decode(&content.bytes)
    }

    /// Copies the files of a bind mount. A source without files is one of the app's data directories.
    fn add_mount(&self, source: &str, is_read_only: bool) -> Result<(), PackageError> {
        let mut pending = vec![source.to_owned()];
        for _ in 0..MAX_MOUNTED_ENTRIES {
            let Some(path) = pending.pop() else { return Ok(()) };
            let full_path = join(self.directory, &path);
            match self.files.find(&full_path).map_err(|reason| self.invalid(&path, &reason))? {
                Node::Missing => {}
                Node::File if is_read_only => {
                    self.add(&path, decode_exactly);
                }
                Node::File => {
                    let reason = format!(
                        "would not reach the container, because ./{source} is mounted as a writable data \
                         directory; add :ro to the mount, or remove the file"
                    );
                    return Err(self.invalid(&path, &reason));
                }
                Node::Directory(_) => {
                    let names = self
                        .files
                        .list(&full_path)
                        .map_err(|error| self.invalid(&path, &describe(&error)))?;
                    let names = names.iter().filter(|name| !PLACEHOLDER_FILES.contains(&name.as_str()));
                    pending.extend(names.map(|name| join(&path, name)));
                }
            }
        }
        Err(self.too_many_files())
    }

    fn too_many_files(&self) -> PackageError {
        PackageError::Unsuitable(format!(
            "the app has more than {MAX_FILES} files, or more than {} MiB of files; put large content into the \
             image or into a shared folder",
            MAX_FILES_BYTES >> 20
        ))
    }

    fn about(&self, path: &str, reason: &str) -> String {
        format!("{}: {reason}", self.files.display(&join(self.directory, path)))
    }

    fn invalid(&self, path: &str, reason: &str) -> PackageError {
        PackageError::Invalid(self.about(path, reason))
    }
}

impl compose::Files for Package<'_> {
    fn read(&self, path: &str) -> Result<Option<String>, String> {
        let copy = self.add(path, decode_text).transpose();
        copy.map_err(|(PackageError::Invalid(reason) | PackageError::Unsuitable(reason))| reason)
    }
}
