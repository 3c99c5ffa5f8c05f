use hearth_kinds::App;
use hearth_kinds::app::AvailableUpdate;
use hearth_kinds::revision::RevisionImage;
use hearth_meta::Timestamp;
use k8s_openapi::jiff::tz::TimeZone;
use serde_json::{Value, json};

use super::{Action, Baseline, decide, is_busy, is_due};

fn time(text: &str) -> Timestamp {
    format!("2026-{text}Z").parse().unwrap()
}

/// An app whose last update started on July 1 at 23:30 in Paris.
fn app(changes: &Value) -> App {
    let mut update = json!({"phase": "RolledBack", "trigger": "Auto", "fromRevision": "a", "startedAt": time("07-01T21:30")});
    update.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    let spec = json!({"updates": {"policy": "Auto", "window": {"start": "23:00", "end": "01:00"}}});
    serde_json::from_value(
        json!({"metadata": {}, "spec": spec, "status": {"summary": "Ready", "update": update}}),
    )
    .unwrap()
}

#[test]
fn app_is_due_once_in_each_window_of_local_time() {
    let paris = TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap();
    for (utc, expected) in [
        ("07-01T22:30", false),
        ("07-02T20:59", false),
        ("07-02T21:00", true),
        ("07-02T22:59", true),
        ("07-02T23:00", false),
        ("12-02T21:00", false),
        ("12-02T23:00", true),
    ] {
        assert_eq!(is_due(&app(&json!({})), &time(utc).to_zoned(paris.clone())), expected, "{utc}");
    }
}

#[test]
fn stuck_update_does_not_stop_other_apps_for_ever() {
    for (phase, waiting, no_longer) in
        [("Pulling", "07-01T21:59", "07-01T22:00"), ("Snapshotting", "07-02T03:00", "07-02T21:00")]
    {
        let app = app(&json!({"phase": phase}));
        assert!(is_busy(&app, time(waiting)) && !is_busy(&app, time(no_longer)), "{phase}");
    }
}

#[test]
fn held_version_does_not_return_with_another_image() {
    let image = |service: &str, digest: &str| RevisionImage {
        service: service.into(),
        reference: service.into(),
        digest: digest.into(),
    };
    let images = |web| vec![image("web", web), image("db", "1")];
    let baseline = Baseline { revision: "a".into(), running: images("1"), held: Some(images("2")) };
    for update in [
        json!({"held": true, "trigger": "Rollback"}),
        json!({"held": true, "failures": 3}),
        json!({"held": true, "failures": 1, "hazards": [{"service": "web", "message": ""}]}),
    ] {
        let newer = |service| AvailableUpdate { images: vec![image(service, "3")], ..Default::default() };
        assert!(decide(&app(&update), &baseline, &newer("db")).is_err(), "{update}");
        assert_eq!(decide(&app(&update), &baseline, &newer("web")), Ok(Some(Action::Pull)), "{update}");
    }
}
