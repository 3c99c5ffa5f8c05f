//! Validates an app's Docker Compose file before it may run. This check is called admission, and its result is an
//! `AdmittedApp`.
//!
//! The file must follow the rules of the `hearth_charts` crate, and must not use settings that this server does not
//! support yet. An inline compose file is written directly in the App's `spec.compose`, instead of coming from a
//! package directory.

use std::collections::BTreeMap;

use hearth_charts::admit::{AdmittedApp, Device, Package, Service, Value, admit};
use hearth_kinds::app::SourceFile;
use hearth_kinds::{App, AppSpec};
use hearth_meta::{Problem, Text, text};

use super::observe::Files;
use super::service::ignored_settings;
use super::settings::AppSettings;
use super::{databases, grants};

/// The name under which an inline compose file is saved in the app's directory.
const COMPOSE_FILE: &str = "compose.yaml";

/// Validates an app's inline compose file, so that the API server can reject it on write. The controller checks again
/// with the same rules.
pub fn validate_inline_compose(app: &App) -> Vec<Problem> {
    let Some(compose) = &app.spec.compose else { return Vec::new() };
    let in_compose = |problem: Problem| match problem.file.as_deref() {
        Some(COMPOSE_FILE) => problem.embedded_in("spec.compose"),
        _ => Problem::new("spec.compose", problem.to_text()),
    };
    match admit_app(app, &inline_files(compose, &app.spec.files), &AppSettings::default()) {
        Ok(admitted) => super::schedules::check(&app.spec, &admitted),
        // Problems with fields of the App itself already name them.
        Err(problems) => problems
            .into_iter()
            .map(|problem| if problem.field.starts_with("spec.") { problem } else { in_compose(problem) })
            .collect(),
    }
}

/// Returns warnings about what Hearth ignores or changes in an app's inline compose file. The app's status shows the
/// same warnings, plus those that depend on its images.
pub fn compose_warnings(app: &App) -> Vec<Text> {
    let admitted = app.spec.compose.as_ref().and_then(|compose| {
        admit_app(app, &inline_files(compose, &app.spec.files), &AppSettings::default()).ok()
    });
    let name = app.metadata.name.as_deref().unwrap_or_default();
    let warnings = admitted.iter().flat_map(admission_warnings).chain(unused_values(app));
    warnings.map(|warning| Text::verbatim(format!("app/{name}")).followed_by(": ", warning)).collect()
}

/// Returns a warning for each variable in `spec.values` that the compose file never reads.
fn unused_values(app: &App) -> impl Iterator<Item = Text> {
    let names = app.spec.values.iter().map(|value| &value.name);
    // Only the first 100 values are checked, because each one costs a search of the file.
    let is_password = |name: &String| app.spec.databases.iter().any(|it| it.password_variable() == *name);
    let names =
        names.take(100).filter(move |name| *name != hearth_meta::oidc::CLIENT_SECRET && !is_password(name));
    names
        .filter(|name| {
            app.spec.compose.is_some() && !inline_texts(&app.spec).any(|text| may_use_variable(text, name))
        })
        .map(|name| {
            text!(
                ValueUnused,
                "spec.values: {name} has no effect; write ${{{name}}} in spec.compose to use it"
            )
        })
}

/// Whether the compose file may read the variable. A name without `$` counts too, because `environment` passes through
/// a variable that is listed without a value.
fn may_use_variable(compose: &str, name: &str) -> bool {
    compose.lines().filter(|line| line.contains(name)).any(|line| {
        let rest = line.trim_start_matches([' ', '-']).strip_prefix(name);
        let value = rest.and_then(|rest| rest.strip_prefix([':', '='])).map(str::trim);
        value.is_none_or(|value| value.contains(['$', '#']) || ["", "~", "null"].contains(&value))
    })
}

/// Warnings that follow from the compose file alone.
pub(super) fn admission_warnings(admitted: &AdmittedApp) -> Vec<Text> {
    let warnings = admitted.warnings.iter().map(Problem::to_text);
    warnings.chain(admitted.services.iter().flat_map(ignored_settings)).collect()
}

/// The files of an app with an inline compose file.
pub(super) fn inline_files(compose: &str, others: &[SourceFile]) -> Files {
    let others = others.iter().map(|file| (file.path.as_str(), file.content.as_str()));
    others
        .chain([(COMPOSE_FILE, compose)])
        .map(|(path, text)| (path.to_owned(), text.as_bytes().to_vec()))
        .collect()
}

/// The text of an inline compose file, and of the files next to it.
pub(super) fn inline_texts(spec: &AppSpec) -> impl Iterator<Item = &str> {
    spec.compose.as_deref().into_iter().chain(spec.files.iter().map(|file| file.content.as_str()))
}

/// The variables with which [`validate_inline_compose`] reads the compose file.
pub fn compose_variables(app: &App) -> BTreeMap<String, Value> {
    values(app, &AppSettings::default())
}

pub(super) fn admit_app(
    app: &App,
    files: &Files,
    settings: &AppSettings,
) -> Result<AdmittedApp, Vec<Problem>> {
    let values = values(app, settings);
    let devices: Vec<String> = app.spec.permissions.devices.iter().map(|grant| grant.path.clone()).collect();
    let package =
        Package { files, values: &values, devices: &devices, main_service: app.spec.main_service.as_deref() };
    let in_spec =
        |problem: Problem| if problem.field == "mainService" { problem.under("spec") } else { problem };
    let mut admitted =
        admit(&package).map_err(|problems| problems.into_iter().map(in_spec).collect::<Vec<_>>())?;
    let unsupported: Vec<Problem> = admitted.services.iter().flat_map(unsupported_settings).collect();
    if !unsupported.is_empty() {
        return Err(unsupported);
    }
    if admitted.main_service.is_none() {
        let names: Vec<&str> = admitted.services.iter().map(|service| service.name.as_str()).collect();
        let message = text!(
            MainServiceRequired,
            "is required because there are several services: {names}",
            names = names.join(", ")
        );
        return Err(vec![Problem::new("spec.mainService", message)]);
    }
    admitted.optional_devices = super::optional_devices::find_defaults(app, files, &admitted);
    databases::add_services(app, &mut admitted)?;
    let mut problems =
        [grants::check(&app.spec, &admitted), super::replicas::check(&app.spec, &admitted)].concat();
    problems.extend(super::pages::check(&app.spec, &admitted));
    grants::remove_port_warnings(&app.spec, &mut admitted);
    if problems.is_empty() { Ok(admitted) } else { Err(problems) }
}

/// Finds settings that the compose rules allow but the Container controller does not support. Ignoring them would run
/// the service with different devices than it requests.
fn unsupported_settings(service: &Service) -> Vec<Problem> {
    let field = |name: &str| format!("services.{}.{name}", service.name);
    let device = |device: &Device| {
        let has_all_permissions = "rwm".chars().all(|permission| device.permissions.contains(permission));
        let is_supported = device.target == device.source && has_all_permissions;
        let message = text!(
            DevicePathUnsupported,
            "{path} can only be used under the same path and with all permissions; write it as {source:?}",
            path = device.source,
            source = device.source
        );
        (!is_supported).then(|| Problem::new(field("devices"), message))
    };
    service.devices.iter().filter_map(device).collect()
}

/// Values of the variables in the compose file: those of the App, and those that Hearth defines for every
/// app.
fn values(app: &App, settings: &AppSettings) -> BTreeMap<String, Value> {
    let mut values: BTreeMap<_, _> =
        settings.variables(app).map(|(name, value)| (name, Value::Plain(value))).collect();
    values.extend(settings.secret_variables().map(|name| (name, Value::Secret)));
    // An App's value must not redirect the SMTP password to another server.
    let is_fixed = |name: &str| {
        settings.mail.is_some()
            && matches!(name, "HEARTH_MAIL_HOST" | "HEARTH_MAIL_PORT" | "HEARTH_MAIL_SECURITY")
    };
    for value in app.spec.values.iter().filter(|value| !is_fixed(&value.name)) {
        let content = value.value.clone().map_or(Value::Secret, Value::Plain);
        values.insert(value.name.clone(), content);
    }
    values
}

#[cfg(test)]
mod tests {
    use hearth_kinds::MailServerSpec;
    use serde_json::json;

    use super::{App, AppSettings, Value, may_use_variable, values};

    #[test]
    fn value_does_not_replace_the_mail_server() {
        let spec = json!({ "values": [{ "name": "HEARTH_MAIL_HOST", "value": "other.example.org" }] });
        let app = App::new("notes", serde_json::from_value(spec).unwrap());
        let server = MailServerSpec { host: "smtp.example.org".into(), ..MailServerSpec::default() };
        for (mail, host) in [(Some(server), "smtp.example.org"), (None, "other.example.org")] {
            let settings = AppSettings { mail, ..AppSettings::default() };
            assert_eq!(values(&app, &settings)["HEARTH_MAIL_HOST"], Value::Plain(host.into()));
        }
    }

    #[test]
    fn fixed_setting_does_not_use_variable_of_its_name() {
        for line in ["  TITLE: ${TITLE:-notes}", "  - TITLE", "  TITLE:", "command: echo $TITLE"] {
            assert!(may_use_variable(line, "TITLE"), "{line}");
        }
        for line in ["  TITLE: notes", "  - TITLE=notes", "image: web"] {
            assert!(!may_use_variable(line, "TITLE"), "{line}");
        }
    }
}
