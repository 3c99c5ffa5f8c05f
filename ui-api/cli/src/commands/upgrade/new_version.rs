//! Turns the arguments of `hearth upgrade` into a request to the server, and into the Secrets that it needs.

use std::fmt;
use std::path::Path;

use hearth_api::endpoints::apps::PlanInstall;
use hearth_api::install::{InstallPlan, PlanRequest};
use hearth_api::update::UpdateOptions;
use hearth_charts::import::is_imported_directory;
use hearth_kinds::app::AppValue;
use hearth_kinds::core::Secret;
use hearth_meta::labels;
use hearth_server::apps::install::OWN_FILE;
use http::Method;
use serde_json::json;

use super::Upgrade;
use crate::client::{ApiObject, Client, JSON, parse_answer};
use crate::commands::install::dialog::files_note;
use crate::commands::install::planned::{add_files, reject_problems};
use crate::commands::install::{parse_value, read_compose};
use crate::exit::Failure;
use crate::output::{Output, one_line};
use crate::resource::{Target, find_kind};
use crate::wait::status_text::status_of;

pub(super) struct NewVersion {
    pub(super) options: UpdateOptions,
    pub(super) passwords: Vec<PasswordChange>,
    /// The passwords that a converted compose file adds.
    secrets: Vec<Secret>,
}

impl NewVersion {
    pub(super) async fn read(
        args: &Upgrade,
        target: &Target,
        app: &ApiObject,
        client: &Client,
        out: &Output,
    ) -> Result<Self, Failure> {
        let mut source = args.source.clone();
        let passwords = take_passwords(&mut source.set, app, client)?;
        let mut options = UpdateOptions {
            dry_run: true,
            catalog: args.catalog,
            answers: source.answers()?,
            grants: args.grants.decisions(),
            migrate: args.migrate,
            try_on_copy: args.try_on_copy,
            ..UpdateOptions::default()
        };
        // With a version of the catalog, `--set` answers its questions.
        let takes_package = args.catalog || status_of(app).available.is_some_and(|it| it.version.is_some());
        let mut secrets = Vec::new();
        if let Some(file) = source.compose.as_deref().filter(|_| app.label(labels::PACKAGE) == Some(OWN_FILE))
        {
            let plan = convert(file, target, app, &options, client, out).await?;
            (options.spec, secrets) = (Some(json!(plan.app.spec)), plan.secrets);
        } else if source.has_source() || !args.source.set.is_empty() && !takes_package {
            source.apply_to(options.spec.insert(app.spec().clone()), out)?;
        }
        Ok(Self { options, passwords, secrets })
    }

    pub(super) async fn save_secrets(&self, client: &Client) -> Result<(), Failure> {
        for secret in &self.secrets {
            let name = secret.metadata.name.as_deref().unwrap_or_default();
            let target = Target::new(find_kind("secret")?, client.namespace(), name);
            if client.find(&target).await?.is_some() {
                client.patch(&target, &json!({ "stringData": secret.string_data })).await?;
            } else {
                let path = format!("/api/v1/namespaces/{}/secrets", client.namespace());
                client.send(Method::POST, &path, JSON, &json!(secret)).await?;
            }
        }
        for PasswordChange { secret, key, value } in &self.passwords {
            client.patch(secret, &json!({ "stringData": { key: value } })).await?;
        }
        Ok(())
    }
}

/// The server converts a compose file as it converted the first one.
async fn convert(
    file: &Path,
    target: &Target,
    app: &ApiObject,
    options: &UpdateOptions,
    client: &Client,
    out: &Output,
) -> Result<InstallPlan, Failure> {
    let mut request = PlanRequest {
        name: Some(target.name.clone()),
        namespace: target.namespace.clone(),
        answers: options.answers.clone(),
        grants: options.grants.clone(),
        upgrade: true,
        ..PlanRequest::default()
    };
    if file == Path::new("-") {
        request.compose = Some(read_compose(file)?);
    } else {
        add_files(&mut request, file)?;
        let installed = app.spec()["compose"].as_str().unwrap_or_default();
        request.files.retain(|name, _| !is_imported_directory(name, installed));
    }
    let plan = client.call(PlanInstall { body: request.clone() }).await?;
    reject_problems(&plan.problems, "the app was not changed")?;
    plan.notes
        .iter()
        .map(ToString::to_string)
        .chain(files_note(&request))
        .for_each(|note| out.message(&one_line(&note)));
    Ok(plan)
}

/// A `--set` of a value that the installation has put in a Secret. It must not reach the spec and its history.
pub(super) struct PasswordChange {
    secret: Target,
    key: String,
    value: String,
}

impl fmt::Display for PasswordChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { secret, key, .. } = self;
        write!(
            f,
            "~ {secret}: {key} is permanently replaced; an existing database or account keeps the old password"
        )
    }
}

/// Removes the passwords from the words of `--set`.
fn take_passwords(
    words: &mut Vec<String>,
    app: &ApiObject,
    client: &Client,
) -> Result<Vec<PasswordChange>, Failure> {
    // Each value is read on its own, so that one of an unknown form does not hide the passwords.
    let values = app.spec()["values"].as_array().filter(|_| app.label(labels::PACKAGE).is_some());
    let values =
        Vec::from_iter(values.into_iter().flatten().filter_map(|value| parse_answer::<AppValue>(value).ok()));
    let mut changes = Vec::new();
    for word in std::mem::take(words) {
        let (name, value) = parse_value(&word)?;
        match values.iter().find(|old| old.name == name).and_then(|old| old.value_from.as_ref()) {
            Some(source) => changes.push(PasswordChange {
                secret: Target::new(find_kind("secret")?, client.namespace(), &source.secret_key_ref.name),
                key: source.secret_key_ref.key.clone(),
                value: value.to_owned(),
            }),
            None => words.push(word),
        }
    }
    Ok(changes)
}
