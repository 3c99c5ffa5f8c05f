//! Turns the converted apps into the files of a repository, in the layout of `hearth export`, and writes them.
//!
//! The files are written to a hidden directory next to the target, which is then renamed. So the target is either complete
//! or absent, and what an interrupted run leaves behind has no credentials in plain text.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use hearth_api::validation::validate;
use hearth_charts::yaml;
use hearth_kinds::app::{AppValue, SourceFile, ValueSource};
use hearth_kinds::fields::SecretKeyRef;
use hearth_kinds::{App, AppSpec, HOUSEHOLD, SYSTEM};
use hearth_meta::Problem;
use hearth_server::admission::check_compose;
use hearth_server::lint;
use serde::Serialize;
use serde_json::{Value, json};

use super::app::{Draft, join_problems};
use super::folders::{Folders, PlannedFolder};
use super::report::Findings;
use super::secrets::SecretValues;
use super::{Conversion, Obstacle};
use crate::commands::export::layout::{self, ExportFile, Layout};
use crate::commands::export::remove_defaults;
use crate::commands::get::DocumentFormat;
use crate::exit::{Exit, Failure};
use crate::manifest::sops;

/// A Secret that the repository refers to.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct ListedSecret {
    pub(super) namespace: &'static str,
    pub(super) name: String,
    pub(super) keys: Vec<String>,
    /// The encrypted file in the repository. Without one, the Secret has to exist on the server.
    pub(super) file: Option<String>,
}

pub(super) struct Repository<'a> {
    recipients: &'a [String],
    files: Vec<ExportFile>,
    pub(super) secrets: Vec<ListedSecret>,
}

pub(super) fn check_target(target: &Path) -> Result<(), Failure> {
    if target.symlink_metadata().is_ok() {
        return Err(Failure::new(
            Exit::Conflict,
            format!("{} already exists; nothing was written", target.display()),
        )
        .hint("choose a new directory, and copy the files that you want from there"));
    }
    Ok(())
}

pub(super) fn check_recipients(recipients: &[String]) -> Result<(), Failure> {
    // The message doesn't repeat the value, which may be a private key.
    if recipients.iter().any(|key| !key.starts_with("age1") && !key.starts_with("ssh-")) {
        return Err(Failure::usage("--recipient must be a public age key, which starts with age1")
            .hint("`hearth git keys show` prints the server's recipient"));
    }
    Ok(())
}

impl<'a> Repository<'a> {
    /// A stack whose App the server would reject gets an obstacle instead.
    pub(super) fn new(
        conversions: &mut [Conversion],
        folders: &Folders,
        recipients: &'a [String],
    ) -> Result<Self, Failure> {
        let mut repository = Self { recipients, files: Vec::new(), secrets: Vec::new() };
        let mut used = BTreeSet::new();
        for conversion in conversions {
            let Ok(app) = &conversion.app else { continue };
            let secrets = repository.divide_secrets(app);
            match to_files(json!(App::new(&app.name, complete_spec(app, &secrets)))) {
                Ok(files) => repository.files.extend(files),
                Err(problems) => {
                    conversion.app =
                        Err(Obstacle::Undecided(app.secrets.without_known(&join_problems(&problems))));
                    continue;
                }
            }
            report_values(app, &mut conversion.stack.findings);
            used.extend(app.spec.permissions.folders.iter().map(|grant| grant.folder.clone()));
            for (name, values) in secrets {
                repository.add_secret(
                    HOUSEHOLD,
                    name,
                    &values,
                    format!("apps/{}/secret.sops.yaml", app.name),
                )?;
            }
        }
        repository.add_folders(used.iter().filter_map(|name| folders.by_name.get(name)))?;
        if !recipients.is_empty() {
            let rule = json!({ "path_regex": r"\.sops\.yaml$", "encrypted_regex": sops::VALUES, "age": recipients.join(",") });
            repository.files.push(ExportFile::shared(
                ".sops.yaml",
                yaml::to_string(&json!({ "creation_rules": [rule] })),
            ));
        }
        Ok(repository)
    }

    /// Returns the app's Secrets by name. A Secret in Git must be complete, so missing values get a second one.
    fn divide_secrets(&self, app: &Draft) -> BTreeMap<String, SecretValues> {
        let mut secrets: BTreeMap<String, SecretValues> = BTreeMap::new();
        for (key, value) in &app.secrets.values {
            // `hearth import --running` creates `NAME-secrets`, with the same keys.
            let suffix = if value.is_none() && !self.recipients.is_empty() { "values" } else { "secrets" };
            secrets.entry(format!("{}-{suffix}", app.name)).or_default().insert(key.clone(), value.clone());
        }
        secrets
    }

    fn add_secret(
        &mut self,
        namespace: &'static str,
        name: String,
        values: &SecretValues,
        path: String,
    ) -> Result<(), Failure> {
        let is_written = !self.recipients.is_empty() && values.values().all(Option::is_some);
        if is_written {
            let metadata = json!({ "name": name, "namespace": namespace });
            let secret =
                json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": values });
            let encrypted = sops::encrypt(&secret, self.recipients).map_err(|reason| {
                Failure::new(
                    Exit::Rejected,
                    format!("cannot encrypt the Secret {name}: {reason}; nothing was written"),
                )
                .hint("check --recipient, or omit it to leave the Secrets out")
            })?;
            self.files.push(ExportFile::shared(&path, encrypted));
        }
        let keys = values.keys().cloned().collect();
        self.secrets.push(ListedSecret { namespace, name, keys, file: is_written.then_some(path) });
        Ok(())
    }

    fn add_folders<'b>(&mut self, folders: impl Iterator<Item = &'b PlannedFolder>) -> Result<(), Failure> {
        let invalid = |problems: Vec<Problem>| {
            Failure::new(
                Exit::Rejected,
                format!("cannot convert a mounted directory: {}", join_problems(&problems)),
            )
        };
        let mut disks = BTreeSet::new();
        for PlannedFolder { folder, disk, account } in folders {
            self.files.extend(to_files(json!(folder)).map_err(invalid)?);
            let Some(disk) = disk.as_ref().filter(|disk| disks.insert(disk.metadata.name.clone())) else {
                continue;
            };
            self.files.extend(to_files(json!(disk)).map_err(invalid)?);
            if let Some(name) = disk.spec.smb.as_ref().and_then(|smb| smb.credentials.clone()) {
                let path = format!("disks/{name}.sops.yaml");
                self.add_secret(SYSTEM, name, account, path)?;
            }
        }
        Ok(())
    }

    pub(super) fn write(&self, target: &Path) -> Result<(), Failure> {
        let failed = |error: std::io::Error| {
            Failure::new(
                Exit::Rejected,
                format!("cannot write {}: {error}; nothing was written", target.display()),
            )
        };
        let absolute = std::path::absolute(target).map_err(failed)?;
        let parent = absolute.parent().unwrap_or(&absolute);
        std::fs::create_dir_all(parent).map_err(failed)?;
        let staging =
            tempfile::Builder::new().prefix(".hearth-import-").tempdir_in(parent).map_err(failed)?;
        let directory = staging.path().join("repository");
        layout::write(&directory, &Vec::from_iter(&self.files), Layout::Repository, false)?;
        check_target(target)?;
        // If the target appears after that check, the rename fails unless the target is an empty directory.
        std::fs::rename(&directory, &absolute).map_err(failed)
    }
}

fn complete_spec(app: &Draft, secrets: &BTreeMap<String, SecretValues>) -> AppSpec {
    let empty = app.secrets.empty.iter().map(|name| AppValue {
        name: name.clone(),
        value: Some(String::new()),
        value_from: None,
    });
    let references = secrets.iter().flat_map(|(secret, values)| {
        values.keys().map(move |key| {
            let secret_key_ref = SecretKeyRef { name: secret.clone(), key: key.clone() };
            AppValue { name: key.clone(), value: None, value_from: Some(ValueSource { secret_key_ref }) }
        })
    });
    let files =
        app.files.iter().map(|(path, content)| SourceFile { path: path.clone(), content: content.clone() });
    AppSpec {
        compose: Some(yaml::to_string(&app.compose)),
        files: files.collect(),
        values: empty.chain(references).collect(),
        ..app.spec.clone()
    }
}

fn report_values(app: &Draft, findings: &mut Findings) {
    let missing =
        Vec::from_iter(app.secrets.values.iter().filter(|(_, it)| it.is_none()).map(|(key, _)| key.as_str()));
    if !missing.is_empty() {
        findings
            .decide(format!("no value for {}; pass --env-file, or create the Secret", missing.join(", ")));
    }
    if !app.secrets.empty.is_empty() {
        let names = Vec::from_iter(app.secrets.empty.iter().map(String::as_str)).join(", ");
        findings.decide(format!("no value for {names}; pass --env-file, or fill in spec.values"));
    }
    // These warnings only describe the result. The one about commands no longer applies.
    const NOTES: [&str; 3] = ["KeepsOwnAddress", "PagesProtectedByDefault", "SingleFileReadOnly"];
    for warning in app.warnings.iter().filter(|warning| !warning.has_code("CommandHasPassword")) {
        let line = app.secrets.without_known(warning);
        if NOTES.iter().any(|code| warning.has_code(code)) {
            findings.note(line)
        } else {
            findings.decide(line)
        }
    }
}

/// Checks an object as `hearth validate --strict` does, and returns its files.
fn to_files(mut object: Value) -> Result<Vec<ExportFile>, Vec<Problem>> {
    let target = validate(&mut object, HOUSEHOLD)?;
    let problems = [check_compose(&object), lint::check(&object, None)].concat();
    if !problems.is_empty() {
        return Err(problems);
    }
    // Access is written even if it is the default, because a manifest without it keeps the app's current access.
    let access = object["spec"].get("access").cloned();
    if let Some(schema) = &target.kind.schema {
        remove_defaults(&mut object["spec"], &schema["properties"]["spec"]);
    }
    if let Some(access) = access {
        object["spec"]["access"] = access;
    }
    Ok(layout::files_of(&target, &object, Layout::Repository, DocumentFormat::Yaml))
}
