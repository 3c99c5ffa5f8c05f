//! The kinds of the server, with the admission rules for compose files.
//!
//! `resources` defines the kinds and `charts` the rules. Here they are combined, so that the API rejects an App whose compose
//! file may not run, instead of reporting it later in the status. A short file can expand to a large project, so this is a
//! slow validation: it runs outside of the store's writer.

use std::collections::BTreeMap;

use hearth_charts::admit;
use hearth_kinds::{App, AppSpec, Folder, Settings, all};
use hearth_meta::overrides::read_field;
use hearth_meta::{KindInfo, Problem, SlowValidation};
use serde_json::Value;

use crate::package_settings;

pub fn kinds(settings: &Settings) -> Vec<KindInfo> {
    let with_admission = |kind: KindInfo| match kind.kind {
        "App" => KindInfo { slow_validation: Some(COMPOSE_VALIDATION), warnings: app_warnings, ..kind },
        "Folder" => KindInfo { warnings: folder_warnings, ..kind },
        _ => kind,
    };
    all(settings).into_iter().map(with_admission).collect()
}

const COMPOSE_VALIDATION: SlowValidation =
    SlowValidation { input: compose_input, validate: validate_compose };

/// The fields of the spec that decide whether its compose file may run.
const COMPOSE_FIELDS: [&str; 9] =
    ["compose", "files", "mainPort", "mainService", "oidc", "pages", "permissions", "schedules", "values"];
/// Further ones with `node: Any`. A database replaces the service of its name, which may have a data directory.
const REPLICA_FIELDS: [&str; 3] = ["databases", "node", "replicas"];

fn compose_input(app: &Value) -> Option<Value> {
    let spec = app["spec"].as_object().filter(|spec| spec.get("compose").is_some_and(Value::is_string))?;
    let has_replicas = app["spec"]["node"] == hearth_meta::node::ANY;
    let is_input = |(name, _): &(&String, &Value)| {
        COMPOSE_FIELDS.contains(&name.as_str()) || has_replicas && REPLICA_FIELDS.contains(&name.as_str())
    };
    Some(spec.iter().filter(is_input).map(|(name, value)| (name.clone(), value.clone())).collect())
}

/// The problems of the compose file in an App, without a server. Other objects have none.
pub fn check_compose(object: &Value) -> Vec<Problem> {
    let input = compose_input(object).filter(|_| object["kind"] == "App");
    input.as_ref().map(validate_compose).unwrap_or_default()
}

pub(crate) fn validate_compose(input: &Value) -> Vec<Problem> {
    // The kind itself reports fields of a wrong type.
    let Ok(spec) = serde_json::from_value(input.clone()) else { return Vec::new() };
    hearth_controllers::apps::app::validate_inline_compose(&example_app(spec))
}

/// The variables with which the compose file of an App with this spec is validated.
pub(crate) fn compose_variables(spec: &Value) -> BTreeMap<String, admit::Value> {
    // The spec is not validated yet, so another field may have a wrong type.
    let only_values = |_| serde_json::from_value(serde_json::json!({ "values": spec["values"] }));
    let spec = serde_json::from_value::<AppSpec>(spec.clone()).or_else(only_values).unwrap_or_default();
    hearth_controllers::apps::app::compose_variables(&example_app(spec))
}

/// The UID and the address of the app are variables of the file. They are assigned when the app is stored, so examples take
/// their place here; the controller uses the real ones.
fn example_app(spec: AppSpec) -> App {
    let mut app = App::new("app", spec);
    app.spec.slug = Some("app".into());
    app.metadata.uid = Some("00000000-0000-4000-8000-000000000000".into());
    app
}

/// The warnings with which the server would accept a new object. Each starts with `KIND/NAME: `.
pub(crate) fn find_warnings(object: &Value) -> Vec<String> {
    let app = serde_json::from_value::<App>(object.clone()).ok();
    let Some(app) = app.filter(|_| read_field(object, "kind") == "App") else { return Vec::new() };
    let mut stored = example_app(app.spec);
    stored.metadata.name = app.metadata.name;
    app_warnings(&serde_json::json!(stored))
}

fn app_warnings(app: &Value) -> Vec<String> {
    let Ok(app) = serde_json::from_value::<App>(app.clone()) else { return Vec::new() };
    let name = app.metadata.name.as_deref().unwrap_or_default();
    let ignored =
        package_settings::find_ignored(&app.spec).into_iter().map(|it| format!("app/{name}: {}", it.problem));
    hearth_controllers::apps::app::compose_warnings(&app)
        .into_iter()
        .map(String::from)
        .chain(ignored)
        .collect()
}

fn folder_warnings(folder: &Value) -> Vec<String> {
    let folder = serde_json::from_value::<Folder>(folder.clone()).ok();
    let warning = |path| {
        format!(
            "changing the path moves no files; any files in {path} stay there, and are no longer shared or backed up"
        )
    };
    folder.iter().filter_map(Folder::abandoned_path).map(warning).collect()
}

#[cfg(test)]
mod tests {
    use hearth_kinds::Settings;
    use serde_json::json;

    #[test]
    fn rejects_forbidden_compose_file_with_every_problem() {
        let kinds = super::kinds(&Settings::default());
        let app = kinds.iter().find(|kind| kind.kind == "App").unwrap();
        let compose = "services: { web: { image: a, privileged: true, network_mode: host } }";
        let new = json!({"kind": "App", "apiVersion": "hearth.dev/v1", "metadata": {"name": "a"}, "spec": {"compose": compose}});
        let problems: Vec<String> = app.validate_fully(&new).iter().map(ToString::to_string).collect();
        assert!(
            problems.iter().any(|p| p.starts_with("spec.compose: ") && p.contains("privileged")),
            "{problems:?}"
        );
        assert!(problems.iter().any(|p| p.contains("network_mode")), "{problems:?}");
    }

    #[test]
    fn compose_problem_has_its_line() {
        let compose = "services:\n  web:\n    image: a\n    privileged: true\n";
        let problem = super::validate_compose(&json!({ "compose": compose })).remove(0);
        let embedded = problem.embedded.unwrap();
        let (line, column) = (embedded.position.line, embedded.position.column);
        assert_eq!(line, 4);
        assert_eq!(
            problem.message.as_str(),
            format!("compose.yaml:4:{column}: {}", embedded.message.as_str())
        );
    }
}
