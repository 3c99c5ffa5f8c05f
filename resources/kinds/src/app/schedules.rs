//! Defines and validates an App's `spec.schedules`: commands and restarts that Hearth runs at the times of a cron
//! expression.

use hearth_meta::local_time::TimeZone;
use hearth_meta::name::check_chosen_name;
use hearth_meta::schema_types::DateTime;
use hearth_meta::text::field;
use hearth_meta::{Problem, Text, Time, Timestamp, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{AppSpec, refuse_for_replicas};
use crate::fields::check_unique;

mod cron;

const MAX_SCHEDULES: usize = 16;
const DEFAULT_TIMEOUT_SECONDS: i64 = 3600;

/// A command or a restart that runs on a schedule. It never overlaps itself, and a missed run catches up once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Schedule {
    /// Name, unique within the app.
    #[schemars(length(min = 1))]
    pub name: String,
    /// Cron expression with five fields, such as `0 2 * * *`, in the server's time zone. Runs must be at least five
    /// minutes apart.
    pub schedule: String,
    /// What to run.
    #[serde(default, skip_serializing_if = "ScheduleAction::is_command")]
    pub action: ScheduleAction,
    /// The program and its arguments. It runs in a separate container with the service's image, environment variables,
    /// data and network, but not its ports, devices or extra capabilities. The image's entrypoint is not used.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub command: Vec<String>,
    /// Name of the service. Defaults to the main service.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service: Option<String>,
    /// User to run the command as. Defaults to the service's user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// How long the command may run before it is stopped, in seconds. Defaults to one hour.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 86400))]
    pub timeout_seconds: Option<i64>,
}

/// What a schedule runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ScheduleAction {
    /// Runs `command`.
    #[default]
    Command,
    /// Restarts all of the app's services.
    Restart,
}

impl ScheduleAction {
    pub fn is_command(&self) -> bool {
        *self == Self::Command
    }
}

impl Schedule {
    /// Returns the first scheduled time that is later than `after`.
    pub fn next_run(&self, after: Timestamp, zone: &TimeZone) -> Option<Timestamp> {
        cron::next_run(&self.schedule, after, zone)
    }

    pub fn timeout_seconds(&self) -> i64 {
        self.timeout_seconds.unwrap_or(DEFAULT_TIMEOUT_SECONDS)
    }
}

/// Observed state of one schedule.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ScheduleStatus {
    /// Name of the schedule.
    pub name: String,
    /// Time of the next run. It is in the past while that run is in progress, or is waiting for the app.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<DateTime>")]
    pub next_run_at: Option<Time>,
    /// Name of the Container in which the command is running.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub container: Option<String>,
    /// The last finished run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_run: Option<ScheduleRun>,
    /// Time at which the last successful run finished.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<DateTime>")]
    pub last_success_at: Option<Time>,
}

/// A finished run of a schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct ScheduleRun {
    /// Number of the run, starting at 1.
    pub number: i64,
    /// Time at which it started.
    #[schemars(with = "DateTime")]
    pub started_at: Time,
    /// Time at which it finished.
    #[schemars(with = "DateTime")]
    pub finished_at: Time,
    /// Why it failed.
    #[serde(flatten, with = "field::failure", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub failure: Option<Text>,
}

pub(super) fn validate(spec: &AppSpec) -> Vec<Problem> {
    if spec.schedules.len() > MAX_SCHEDULES {
        let message = text!(TooManySchedules, "may have at most {max} schedules", max = MAX_SCHEDULES);
        return vec![Problem::new("spec.schedules", message)];
    }
    let mut problems = check_unique("spec.schedules", spec.schedules.iter().map(|it| it.name.as_str()));
    for (index, schedule) in spec.schedules.iter().enumerate() {
        let path = format!("spec.schedules[{index}]");
        let checks = [
            ("name", check_chosen_name(&schedule.name)),
            ("schedule", cron::check(&schedule.schedule)),
            ("command", check_command(schedule)),
        ];
        let problem = |(field, checked): (&str, Result<(), Text>)| {
            Some(Problem::new(format!("{path}.{field}"), checked.err()?))
        };
        problems.extend(checks.into_iter().filter_map(problem));
        if spec.replica_count().is_some() {
            problems.push(refuse_for_replicas(&path, "replicas have no machine of their own"));
        }
    }
    problems
}

fn check_command(schedule: &Schedule) -> Result<(), Text> {
    let Schedule { action, command, service, user, timeout_seconds, .. } = schedule;
    let has_settings = service.is_some() || user.is_some() || timeout_seconds.is_some();
    match (action, command.as_slice()) {
        (ScheduleAction::Restart, []) if !has_settings => Ok(()),
        (ScheduleAction::Restart, _) => Err(text!(
            RestartHasCommand,
            "a restart applies to the whole app; remove command, service, user and timeoutSeconds"
        )),
        (ScheduleAction::Command, [line]) if line.trim().contains(' ') => Err(text!(
            ScheduleCommandIsOneWord,
            "must list the program and each argument separately; to use a shell, write [sh, -c, \"COMMAND\"]"
        )),
        (ScheduleAction::Command, [program, ..]) if !program.trim().is_empty() => Ok(()),
        (ScheduleAction::Command, _) => {
            Err(text!(ScheduleCommandMissing, "is required, unless the action is Restart"))
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    #[test]
    fn rejects_schedules_that_cannot_run() {
        for (mut schedule, field) in [
            (json!({ "command": ["dump", "--all"] }), ""),
            (json!({ "action": "Restart", "schedule": "@weekly" }), ""),
            (json!({}), "command"),
            (json!({ "command": ["dump --all"] }), "command"),
            (json!({ "action": "Restart", "service": "web" }), "command"),
            (json!({ "command": ["dump"], "name": "My dump" }), "name"),
            (json!({ "command": ["dump"], "schedule": "* * * * *" }), "schedule"),
        ] {
            let fields = schedule.as_object_mut().unwrap();
            fields.entry("name").or_insert(json!("dump"));
            fields.entry("schedule").or_insert(json!("0 2 * * *"));
            let problems =
                super::validate(&serde_json::from_value(json!({ "schedules": [schedule] })).unwrap());
            let found =
                String::from_iter(problems.iter().map(|it| it.field.replace("spec.schedules[0].", "")));
            assert_eq!(found, field, "{schedule}");
        }
    }
}
