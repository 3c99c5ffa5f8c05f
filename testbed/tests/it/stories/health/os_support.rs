//! The end of the operating system's security support.

use hearth_engine::Query;
use hearth_kinds::HealthIssue;
use hearth_kinds::machine::updates::OperatingSystem;
use hearth_meta::SignedDuration;

use super::{open_issue, pass_minutes, until};
use crate::test_server::{TestServer, on_fake};

fn set_system(server: &TestServer, name: &str, days_left: Option<i64>, is_appliance: bool) {
    let date = |days: i64| (server.now() + SignedDuration::from_hours(24 * days)).strftime("%F").to_string();
    let system = OperatingSystem { name: name.into(), supported_until: days_left.map(date), is_appliance };
    server.machine.fake().unwrap().change_vitals(|vitals| vitals.operating_system = Some(system));
}

fn has_issue(server: &TestServer, severity: &str, advice: &str) -> bool {
    server.store().list(&Query::of::<HealthIssue>()).items.iter().any(|issue| {
        let status = issue.status();
        status["check"] == "os-support"
            && status["severity"] == severity
            && status["advice"].as_str().is_some_and(|text| text.contains(advice))
    })
}

#[test]
fn fake_end_of_support_warns_escalates_and_clears() {
    on_fake(async |server| {
        set_system(server, "Debian 12", Some(200), false);
        server.start_observers().await;
        pass_minutes(server, 5).await;
        assert_eq!(open_issue(server, "os-support"), None);

        set_system(server, "Debian 12", Some(170), false);
        until(server, "a warning is raised", || has_issue(server, "Warning", "Upgrade Debian")).await;
        set_system(server, "Debian 12", Some(-1), true);
        until(server, "it becomes an error", || has_issue(server, "Error", "latest version of Hearth")).await;

        set_system(server, "Debian 99", None, false);
        until(server, "an upgrade ends it", || open_issue(server, "os-support").is_none()).await;
        let doctor = server.try_cli(&["doctor"]).await;
        assert!(doctor.stdout.contains("cannot determine when security support for Debian 99"), "{doctor:?}");
    });
}
