//! Reads Hearth's reports once the server has settled, and runs every check on them.

use std::collections::BTreeMap;

use hearth_engine::Clock;
use hearth_meta::labels::PAUSED_UNTIL;
use serde_json::Value;

use super::action::App;
use super::client::{HOUSEHOLD, entries, text};
use super::home::Home;
use super::truth::{MARK_PATH, SHARE, Truth};

mod agreement;
mod availability;
mod changes;
mod issues;
mod plans;

/// What the dashboard shows.
struct Reports {
    overview: Value,
    apps: BTreeMap<App, Value>,
    share: Value,
}

impl Reports {
    fn read(home: &mut Home) -> Self {
        Self {
            overview: home.get("/hearth/v1/overview"),
            apps: App::ALL.into_iter().filter_map(|app| Some((app, home.find(&app.path())?))).collect(),
            share: home.get(&format!("{HOUSEHOLD}/shares/{SHARE}")),
        }
    }

    fn issues(&self) -> &[Value] {
        entries(&self.overview["issues"])
    }

    fn issues_of(&self, app: App) -> impl Iterator<Item = &Value> {
        let is_app = move |subject: &Value| {
            subject["object"]["kind"] == "App" && subject["object"]["name"] == app.name()
        };
        self.issues().iter().filter(move |issue| entries(&issue["affected"]).iter().any(is_app))
    }

    /// Whether the app's spec, which users have written, wants it to run.
    fn should_run(&self, app: App) -> bool {
        let is_wanted =
            |it: &Value| it["spec"]["state"] != "Stopped" && it["metadata"]["deletionTimestamp"].is_null();
        self.apps.get(&app).is_some_and(is_wanted)
    }
}

fn describe_issue(issue: &Value) -> String {
    let cause = &issue["cause"]["object"];
    let [reason, kind, name, check, title] =
        [&issue["reason"], &cause["kind"], &cause["name"], &issue["params"]["check"], &issue["title"]]
            .map(text);
    format!("{reason} cause={kind}/{name} check={check}: {title}")
}

fn describe_status(object: &Value) -> String {
    ["summary", "reason", "message"].map(|field| text(&object["status"][field])).join(" ")
}

/// Whether the object's status says that it isn't done, and why.
fn is_waiting(object: &Value) -> bool {
    let status = &object["status"];
    status["summary"].is_string() && status["summary"] != "Ready" && !text(&status["message"]).is_empty()
}

pub(super) fn run(home: &mut Home) {
    home.log("    settled");
    let (reports, truth, known) = (Reports::read(home), home.read_truth(), home.violations.len());
    for app in App::ALL {
        // A restore brings back the metadata that users had set.
        let metadata = reports.apps.get(&app).map(|stored| &stored["metadata"]);
        let model = home.model.app(app);
        model.is_paused = metadata.is_some_and(|it| it["annotations"][PAUSED_UNTIL].is_string());
        if let Some(metadata) = metadata {
            text(&metadata["uid"]).clone_into(&mut model.instance);
        }
    }
    plans::check(home, &reports, &truth);
    availability::check(home, &reports, &truth);
    changes::check(home, &reports, &truth);
    issues::check(home, &reports, &truth);
    agreement::check(home, &reports, &truth);
    if home.violations.len() > known {
        print_state(home, &reports, &truth);
    }
    write_marks(home, &reports, &truth);
}

fn print_state(home: &Home, reports: &Reports, truth: &Truth) {
    for issue in reports.issues() {
        println!("        issue {} ({})", describe_issue(issue), text(&issue["message"]));
    }
    for (app, stored) in &reports.apps {
        let (status, service) = (&stored["status"], truth.services.get(app));
        let [availability, held, phase] =
            [&status["availability"], &status["heldVersion"], &status["update"]["phase"]];
        println!(
            "        {app:?}: {} {availability} held={held} update={phase} {service:?}",
            describe_status(stored)
        );
    }
    let objects = home.simulation.describe_objects();
    objects.lines().filter(|line| !line.contains(": Ready ")).for_each(|line| println!("        {line}"));
}

/// Each app writes new data, by which later checks tell whether it was kept or replaced.
fn write_marks(home: &mut Home, reports: &Reports, truth: &Truth) {
    let mark = home.simulation.clock.now().to_string();
    for app in App::ALL {
        let model = home.model.app(app);
        if truth.running(app).is_some() {
            home.simulation.machine.write_in_container(&app.container(), MARK_PATH, &mark);
            model.mark = Some(mark.clone());
        } else if reports.apps.contains_key(&app) || plans::read_mark(truth, &model.instance) != model.mark {
            model.mark = None;
        }
    }
}
