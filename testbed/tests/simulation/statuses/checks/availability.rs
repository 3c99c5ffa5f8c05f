//! An app counts as available exactly when a visitor can open it. So do shares, links, channels and phone backups.

use serde_json::{Value, json};

use super::{Home, Reports, Truth, describe_status};
use crate::statuses::action::{App, Fault};
use crate::statuses::client::{HOUSEHOLD, KINDS, text};

pub(super) fn check(home: &mut Home, reports: &Reports, truth: &Truth) {
    check_apps(home, reports, truth);
    let is_reported = reports.share["status"]["available"] == true;
    compare(home, "the share", is_reported, truth.connect("ben").is_some(), &describe_status(&reports.share));
    check_link(home);
    check_phone_backup(home, truth);
    // Hearth only learns about the channel's server by sending a message.
    let channel = home.get(&format!("{HOUSEHOLD}/notificationchannels/chat"));
    let works = !home.chat.lock().unwrap().has_refused_last;
    compare(home, "the channel", channel["status"]["summary"] == "Ready", works, &describe_status(&channel));
}

fn compare(home: &mut Home, subject: &str, is_reported: bool, works: bool, report: &str) {
    if is_reported != works {
        let verb = if works { "works" } else { "doesn't work" };
        home.report(format!("availability: {subject} {verb}, but Hearth reports: {report}"));
    }
}

fn check_apps(home: &mut Home, reports: &Reports, truth: &Truth) {
    let mut available = 0;
    for app in App::ALL {
        let availability = reports.apps.get(&app).map_or(&Value::Null, |it| &it["status"]["availability"]);
        available += usize::from(availability["state"] == "Available");
        // Containers keep running without Docker's API, but Hearth can't observe them.
        if availability["state"] != "Unknown" || !home.model.has(Fault::DockerDown) {
            let is_available = availability["state"] == "Available";
            compare(home, app.name(), is_available, truth.opens(app), &availability.to_string());
        }
    }
    let counts = &reports.overview["apps"];
    if *counts != json!({ "total": reports.apps.len(), "available": available }) {
        home.report(format!(
            "availability: {available} of {} apps are available, but Home counts {counts}",
            reports.apps.len()
        ));
    }
}

/// The status is read first, since a visit would refresh it.
fn check_link(home: &mut Home) {
    home.require("POST", "/hearth/v1/link-check", &json!({}));
    let link = home.get(&format!("{KINDS}/namespaces/anna/sharelinks"))["items"][0].clone();
    let state = text(&link["status"]["state"]);
    let request = json!({ "secret": home.model.link_secret });
    let visit = home.send("POST", "/hearth/v1/visits", &request);
    let path = format!("{}/entries", text(&visit.body["path"]));
    let works =
        visit.is_success && home.send_with_cookie("GET", &path, &Value::Null, &visit.cookie).is_success;
    compare(home, "the link", state == "Active", works, state);
}

fn check_phone_backup(home: &mut Home, truth: &Truth) {
    let backup = home.get("/hearth/v1/phone-backups")["items"][0].clone();
    let is_reported = ["Waiting", "Active"].contains(&text(&backup["state"]));
    let works = truth.connect("anna") == Some(true) && !home.model.is_folder_renamed;
    compare(
        home,
        "the phone backup",
        is_reported,
        works,
        &format!("{} {}", backup["state"], backup["obstacle"]),
    );
}
