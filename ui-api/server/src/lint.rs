//! Finds likely mistakes in valid manifests. `validate`, `diff -f` and `test` show them as warnings, or as errors with
//! `--strict`.

use std::collections::BTreeSet;

use hearth_kinds::App;
use hearth_meta::Problem;
use hearth_meta::problem::nearest;
use serde::Deserialize;
use serde_json::Value;

use crate::{admission, package_settings};

/// The fields that hold a username or a list of them, by kind.
const USER_FIELDS: [(&str, &str); 5] = [
    ("App", "spec.access.people"),
    ("App", "spec.access.setup.by"),
    ("Share", "spec.link"),
    ("Share", "spec.read"),
    ("Share", "spec.write"),
];

/// The names of the Users among some objects.
pub fn declared_users<'a>(objects: impl Iterator<Item = &'a Value>) -> BTreeSet<String> {
    let users = objects.filter(|object| object["kind"] == "User");
    users.filter_map(|user| user["metadata"]["name"].as_str()).map(str::to_owned).collect()
}

/// Returns an object's unknown users, undefined variables, wrong `mainPort`, and the essential settings of its
/// `package.yaml` that it lacks. Usernames are not checked if `users` is `None`.
pub fn check(object: &Value, users: Option<&BTreeSet<String>>) -> Vec<Problem> {
    let mut problems = users.map(|users| unknown_users(object, users)).unwrap_or_default();
    if object["kind"] == "App"
        && let Ok(app) = App::deserialize(object)
    {
        problems.extend(hearth_controllers::apps::app::lint(&app));
        problems.extend(find_essential_settings(&app));
    }
    problems
}

/// Returns the warnings with which the server would accept an object, except those that [`check`] reports.
pub fn server_warnings(object: &Value) -> Vec<String> {
    let reported = App::deserialize(object).map(|app| find_essential_settings(&app)).unwrap_or_default();
    let mut warnings = admission::find_warnings(object);
    warnings.retain(|warning| !reported.iter().any(|problem| warning.ends_with(problem.message.as_str())));
    warnings
}

fn find_essential_settings(app: &App) -> Vec<Problem> {
    let ignored = package_settings::find_ignored(&app.spec).into_iter();
    ignored.filter(|setting| setting.is_essential).map(|setting| setting.problem).collect()
}

fn unknown_users(object: &Value, users: &BTreeSet<String>) -> Vec<Problem> {
    let mut names: Vec<(String, &Value)> = Vec::new();
    for (_, field) in USER_FIELDS.into_iter().filter(|(kind, _)| object["kind"] == *kind) {
        match field.split('.').fold(object, |value, name| &value[name]) {
            Value::Array(items) => {
                names.extend(
                    items.iter().enumerate().map(|(index, name)| (format!("{field}[{index}]"), name)),
                );
            }
            name => names.push((field.to_owned(), name)),
        }
    }
    let problem = |(field, name): (String, &Value)| {
        let name = name.as_str().filter(|name| !users.contains(*name))?;
        let advice = match nearest(name, users.iter().map(String::as_str)) {
            Some(meant) => format!("did you mean {meant:?}?"),
            None => "correct the name, or add a User manifest".to_owned(),
        };
        Some(Problem::new(field, format!("unknown user {name:?}; {advice}")))
    };
    names.into_iter().filter_map(problem).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use serde_json::{Value, json};

    fn fields(kind: &str, spec: &Value) -> String {
        let object =
            json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": { "name": "a" }, "spec": spec });
        let problems = super::check(&object, Some(&BTreeSet::from(["ben".to_owned()])));
        Vec::from_iter(problems.into_iter().map(|problem| problem.field)).join(" ")
    }

    #[test]
    fn finds_unknown_users_in_every_field() {
        let share = json!({ "read": ["ben", "benn"], "write": ["a"], "link": ["b"] });
        assert_eq!(fields("Share", &share), "spec.link[0] spec.read[1] spec.write[0]");
        let app = json!({ "access": { "who": "People", "people": ["a"], "setup": { "by": "b" } } });
        assert_eq!(fields("App", &app), "spec.access.people[0] spec.access.setup.by");
    }

    #[test]
    fn knows_every_source_of_variables() {
        let spec = |text: &str| {
            json!({
                "compose": json!({ "services": { "web": { "image": "a", "environment": { "A": text } } } }).to_string(),
                "values": [{ "name": "VALUE", "value": "" }],
                "files": [{ "path": ".env", "content": "FROM_FILE=1" }],
            })
        };
        assert_eq!(fields("App", &spec("$VALUE $FROM_FILE $TZ $HEARTH_APP_URL ${OTHER:-} $$PATH")), "");
        assert_eq!(fields("App", &spec("${VALU}")), "spec.compose");
    }

    #[test]
    fn main_port_must_not_contradict_the_compose_file() {
        for (ports, is_wrong) in [
            (json!(["8080:80"]), true),
            (json!(["80", "8080"]), false),
            (json!(["2222:22"]), false),
            (json!([]), false),
        ] {
            let compose = json!({ "services": { "web": { "image": "a", "ports": ports } } }).to_string();
            let found = fields("App", &json!({ "compose": compose, "mainPort": 8080 }));
            assert_eq!(found, if is_wrong { "spec.mainPort" } else { "" }, "{ports}");
        }
    }
}
