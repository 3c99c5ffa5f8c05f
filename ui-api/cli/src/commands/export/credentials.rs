//! Finds the credentials in an export. Manifests would not work without them, so they are exported on request or not at all.

use std::path::Path;

use hearth_kinds::core::Secret;
use hearth_server::redact::{REDACTED, Redactor, find_redacted_fields};
use serde_json::{Value, json};

use super::services::Project;
use crate::exit::{Exit, Failure};
use crate::output::Output;

/// The credentials in the manifests of an export.
#[derive(Default)]
pub(super) struct Credentials {
    /// Each names a manifest and a field.
    found: Vec<String>,
    /// The fields whose credentials the server withheld from a viewer.
    redacted: Vec<String>,
}

impl Credentials {
    /// `place` is the manifest's file, or its name if it is written to standard output.
    pub(super) fn check(&mut self, place: &str, manifest: &Value) {
        let in_place = |field: String| format!("{place}: {field}");
        self.found.extend(Redactor::for_credentials().find_fields(manifest).into_iter().map(in_place));
        self.redacted.extend(find_redacted_fields(manifest).into_iter().map(in_place));
    }

    /// Fails if the export contains a credential.
    pub(super) fn refuse(&self) -> Result<(), Failure> {
        if self.found.is_empty() {
            return Ok(());
        }
        let message = format!(
            "nothing was exported, because these fields contain credentials:\n  {}",
            self.found.join("\n  ")
        );
        Err(Failure::new(Exit::Rejected, message)
            .hint("move the values into Secrets, or add --with-secrets and keep the export private"))
    }

    /// Prints the warnings, also with `--quiet`.
    pub(super) fn warn(&self, out: &Output) {
        for field in &self.found {
            out.message(&format!("warning: {field} contains a credential"));
        }
        for field in &self.redacted {
            out.message(&format!(
                "warning: {field} contains {REDACTED} because viewers cannot read credentials; do not apply this \
                 export, and export again as a member or an admin"
            ));
        }
    }
}

fn warning(place: &str, field: &str) -> String {
    format!("warning: {place}: {field} contains a credential")
}

/// The warnings for an app's Compose project, which also has the values of the Secrets that the app uses.
pub(super) fn check_project(project: &Project, secrets: &[Secret], folder: &Path) -> Vec<String> {
    let mut redactor = Redactor::for_credentials();
    for secret in secrets.iter().map(|secret| json!(secret)) {
        secret.as_object().into_iter().for_each(|fields| redactor.add_secret_object(fields));
    }
    let place = |name: &str| folder.join(name).display().to_string();
    let fields = redactor.find_fields(&project.compose);
    let mut lines: Vec<String> = fields.iter().map(|field| warning(&place("compose.yaml"), field)).collect();
    for (name, content, _) in &project.files {
        let fields = redactor.find_fields(&json!({ "content": String::from_utf8_lossy(content) }));
        lines.extend(fields.iter().map(|field| warning(&place(name), field)));
    }
    lines
}
