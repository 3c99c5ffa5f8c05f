//! Home, `status`, `health`, `doctor`, `why` and `git status` don't contradict each other.

use serde_json::{Value, json};

use super::{Home, Reports, Truth, describe_issue};
use crate::statuses::action::App;
use crate::statuses::client::{entries, text};

/// The sentences with which Home reports no issue.
const ALL_CLEAR: [&str; 4] = ["Fine", "UpdatesAvailable", "Empty", "Working"];

pub(super) fn check(home: &mut Home, reports: &Reports, truth: &Truth) {
    let is_clear = reports.issues().is_empty();
    let sentence = &reports.overview["sentence"];
    compare(home, is_clear, "Home's sentence", ALL_CLEAR.contains(&text(&sentence["code"])), sentence);
    let health = home.run_command("health");
    compare(home, is_clear, "health", health.is_success, &Value::Null);
    if list_ids(entries(&health.json["items"])) != list_ids(reports.issues()) {
        home.report("agreement: health and Home list different issues".into());
    }
    let [status, doctor] = ["status", "doctor"].map(|command| home.run_command(command).json);
    let is_idle = entries(&reports.overview["work"]).is_empty();
    compare(home, is_clear && is_idle, "status", status["isHealthy"] == true, &status["verdict"]);
    if status["verdict"] != health.json["verdict"] || doctor["verdict"] != health.json["verdict"] {
        home.report("agreement: status, health and doctor have different verdicts".into());
    }
    let findings = entries(&doctor["checks"]).iter().filter(|check| check["status"] != "Ok");
    let findings = Vec::from_iter(
        findings.map(|check| format!("{}: {}", text(&check["name"]), text(&check["message"]))),
    );
    // A pause is a warning, but no issue. So are crashes from which an app has recovered.
    let has_warning = App::ALL.into_iter().any(|app| home.model.app(app).is_paused)
        || truth.services.values().any(|service| service.restarts > 1);
    if !is_clear || !has_warning {
        compare(home, is_clear, "doctor", findings.is_empty(), &json!(findings));
    }
    check_git_status(home, reports);
    for app in reports.apps.keys() {
        check_why(home, reports, *app);
    }
}

fn list_ids(issues: &[Value]) -> Vec<&str> {
    issues.iter().map(|issue| text(&issue["id"])).collect()
}

fn compare(home: &mut Home, is_home_clear: bool, subject: &str, is_clear: bool, details: &Value) {
    if is_home_clear != is_clear {
        let verb = if is_clear { "finds no problem" } else { "finds a problem" };
        home.report(format!("agreement: unlike Home, {subject} {verb} ({details})"));
    }
}

fn check_git_status(home: &mut Home, reports: &Reports) {
    let is_about_update = |issue: &Value| text(&issue["reason"]).starts_with("Update");
    let has_issue = reports.issues().iter().any(|issue| issue["cause"]["object"]["kind"] == "GitSource")
        || reports.issues_of(App::Blog).any(is_about_update);
    let is_held = reports.apps.get(&App::Blog).is_some_and(|blog| blog["status"]["heldVersion"].is_object());
    let may_fail = has_issue || is_held || reports.issues_of(App::Blog).next().is_some();
    let is_success = home.run_command("git status").is_success;
    if is_success && has_issue || !is_success && !may_fail {
        home.report(format!(
            "agreement: unlike on Home, the repository is applied for git status: {is_success}"
        ));
    }
}

/// `why` must blame what one of the app's issues blames, and nothing if the app has no issue.
fn check_why(home: &mut Home, reports: &Reports, app: App) {
    let issues = Vec::from_iter(reports.issues_of(app));
    if issues.is_empty() && reports.apps[&app]["status"]["summary"] == "Ready" && app != App::Notes {
        // One healthy app is enough.
        return;
    }
    let root = home.run_command(&format!("why app/{}", app.name())).json["rootCause"].clone();
    let is_root = |link: &Value| ["kind", "name"].iter().all(|field| link["object"][*field] == root[*field]);
    let names_root = |issue: &&Value| {
        let mut links = entries(&issue["affected"]).iter().flat_map(|subject| entries(&subject["chain"]));
        is_root(&issue["cause"]) || issue["isMachineWide"] == true || links.any(is_root)
    };
    let needs_action = ["NeedsYou", "Failed", "Degraded"].contains(&text(&root["summary"]));
    let agrees = if issues.is_empty() { !needs_action } else { issues.iter().any(names_root) };
    if !agrees {
        let [kind, name, reason] = ["kind", "name", "reason"].map(|field| text(&root[field]));
        let issues = Vec::from_iter(issues.into_iter().map(describe_issue));
        home.report(format!(
            "agreement: why blames {kind}/{name} ({reason}) for {app:?}, but Home shows {issues:?}"
        ));
    }
}
