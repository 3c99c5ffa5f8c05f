//! `hearth schedule` edits `spec.schedules` of an app, runs a schedule now, and shows its results.

use std::time::Duration;

use clap::{Args, Subcommand};
use hearth_api::endpoints::apps::{ReadScheduleLog, RunSchedule};
use hearth_api::logs::LogParameters;
use hearth_kinds::app::{Schedule, ScheduleAction, ScheduleStatus};
use hearth_kinds::{App, AppStatus};
use hearth_meta::{Timestamp, duration};
use serde_json::json;

use super::install::parse_app;
use crate::client::{Client, parse_known};
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::output::table::Table;
use crate::resource::Target;
use crate::wait::{self, Goal, WaitResult};

/// The longest timeout of a schedule.
const RUN_TIMEOUT: Duration = Duration::from_hours(24);

/// Run an app's commands, or restart it, on a schedule.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth schedule add wiki export '0 2 * * *' -- wiki-export /data/export\n  hearth \
     schedule list wiki\n  hearth schedule run wiki export"
)]
pub(super) struct ScheduleArgs {
    #[command(subcommand)]
    command: ScheduleCommand,
}

#[derive(Debug, Subcommand)]
enum ScheduleCommand {
    /// List an app's schedules, with their last results and next runs.
    #[command(after_help = "Examples:\n  hearth schedule list wiki")]
    List {
        /// App, as NAME or app/NAME.
        #[arg(value_name = "app/NAME", add = complete::objects())]
        app: String,
    },
    Add(Add),
    /// Remove a schedule. A command that is running is stopped.
    #[command(after_help = "Examples:\n  hearth schedule remove wiki export")]
    Remove {
        #[command(flatten)]
        name: ScheduleName,
        /// Show what would be removed, without changing anything.
        #[arg(long)]
        dry_run: bool,
    },
    /// Run a schedule now, and wait for its result.
    #[command(after_help = "Examples:\n  hearth schedule run wiki export")]
    Run {
        #[command(flatten)]
        name: ScheduleName,
        /// Exit without waiting for the result.
        #[arg(long)]
        no_wait: bool,
    },
    /// Print the end of the log of a schedule's last finished run.
    #[command(after_help = "Examples:\n  hearth schedule logs wiki export")]
    Logs(ScheduleName),
}

#[derive(Debug, Args)]
struct ScheduleName {
    /// App, as NAME or app/NAME.
    #[arg(value_name = "app/NAME", add = complete::objects())]
    app: String,
    /// Name of the schedule.
    name: String,
}

/// Add a schedule, or replace the one with the same name.
///
/// The command runs in a separate container with the service's image, environment variables, data and network.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth schedule add wiki export '0 2 * * *' -- wiki-export /data/export\n  hearth \
     schedule add wiki weekly '0 5 * * mon' --restart"
)]
struct Add {
    #[command(flatten)]
    name: ScheduleName,
    /// Cron expression in the server's time zone, such as '0 2 * * *' or @daily.
    #[arg(value_name = "CRON")]
    schedule: String,
    /// Restart the app instead of running a command.
    #[arg(long, conflicts_with_all = ["command", "service", "user", "time_limit"])]
    restart: bool,
    /// Service whose image and data the command uses [default: the main service].
    #[arg(long, value_name = "NAME")]
    service: Option<String>,
    /// User to run the command as [default: the service's user].
    #[arg(long, value_name = "USER")]
    user: Option<String>,
    /// How long the command may run [default: 1h].
    #[arg(long, value_name = "DURATION", value_parser = duration::parse)]
    time_limit: Option<Duration>,
    /// Command and arguments.
    #[arg(last = true, value_name = "COMMAND", required_unless_present = "restart")]
    command: Vec<String>,
}

pub(super) async fn run(args: ScheduleArgs, client: &Client, out: &Output) -> Outcome {
    match args.command {
        ScheduleCommand::List { app } => list(&parse_app(&app, client)?, client, out).await,
        ScheduleCommand::Add(args) => add(args, client, out).await,
        ScheduleCommand::Remove { name, dry_run } => remove(&name, dry_run, client, out).await,
        ScheduleCommand::Run { name, no_wait } => run_now(&name, no_wait, client, out).await,
        ScheduleCommand::Logs(ScheduleName { app, name }) => {
            print_log(&parse_app(&app, client)?, &name, client, out).await.map(|()| Exit::Done)
        }
    }
}

async fn list(target: &Target, client: &Client, out: &Output) -> Outcome {
    let app: App = client.get_as(target).await?;
    let (mut table, mut items) =
        (Table::new(&["NAME", "SCHEDULE", "RUNS", "LAST RUN", "NEXT RUN"]), Vec::new());
    for schedule in &app.spec.schedules {
        let status =
            app.status.iter().flat_map(|status| &status.schedules).find(|it| it.name == schedule.name);
        table.push(cells(schedule, &status.cloned().unwrap_or_default(), client.now()));
        items.push(json!({ "spec": schedule, "status": status }));
    }
    if items.is_empty() {
        out.note(&format!("{target} has no schedules; add one with `hearth schedule add`"));
    } else {
        table.lines(out).iter().for_each(|line| out.line(line));
    }
    out.answer(json!({ "items": items }));
    Ok(Exit::Done)
}

fn cells(schedule: &Schedule, status: &ScheduleStatus, now: Timestamp) -> Vec<String> {
    let command = shlex::try_join(schedule.command.iter().map(String::as_str)).unwrap_or_default();
    let runs = if schedule.action.is_command() { command } else { "(restart)".to_owned() };
    let last = status.last_run.as_ref().map_or("-".to_owned(), |run| {
        let result = if run.failure.is_some() { "Failed" } else { "Succeeded" };
        format!("{result} {} ago", duration::format((now.as_second() - run.finished_at.0.as_second()).max(0)))
    });
    let next = match status.next_run_at.as_ref().map(|time| time.0.as_second() - now.as_second()) {
        _ if status.container.is_some() => "running".to_owned(),
        Some(seconds) if seconds > 0 => format!("in {}", duration::format(seconds)),
        Some(_) => "due".to_owned(),
        None => "-".to_owned(),
    };
    vec![schedule.name.clone(), schedule.schedule.clone(), runs, last, next]
}

async fn add(args: Add, client: &Client, out: &Output) -> Outcome {
    let Add { name: ScheduleName { app, name }, schedule, restart, service, user, time_limit, command } =
        args;
    let target = parse_app(&app, client)?;
    let mut schedules = client.get_as::<App>(&target).await?.spec.schedules;
    let action = if restart { ScheduleAction::Restart } else { ScheduleAction::Command };
    let timeout_seconds = time_limit.map(|limit| i64::try_from(limit.as_secs()).unwrap_or(i64::MAX));
    let new = Schedule { name: name.clone(), schedule, action, command, service, user, timeout_seconds };
    match schedules.iter_mut().find(|it| it.name == name) {
        Some(stored) => *stored = new,
        None => schedules.push(new),
    }
    client.patch(&target, &json!({ "spec": { "schedules": schedules } })).await?;
    out.record(&target, "configured");
    out.note(&format!("{target} has the schedule {name}; try it with `hearth schedule run {app} {name}`"));
    Ok(Exit::Done)
}

async fn remove(
    ScheduleName { app, name }: &ScheduleName,
    is_dry_run: bool,
    client: &Client,
    out: &Output,
) -> Outcome {
    let target = parse_app(app, client)?;
    let mut schedules = client.get_as::<App>(&target).await?.spec.schedules;
    let Some(index) = schedules.iter().position(|it| it.name == *name) else {
        let failure = Failure::new(Exit::NotFound, format!("{target} has no schedule named {name}"));
        return Err(failure.hint(format!("list them with `hearth schedule list {app}`")));
    };
    schedules.remove(index);
    if !is_dry_run {
        client.patch(&target, &json!({ "spec": { "schedules": schedules } })).await?;
    }
    out.record(&target, "configured");
    out.note(&format!(
        "{target}: {} the schedule {name}",
        if is_dry_run { "would remove" } else { "removed" }
    ));
    Ok(Exit::Done)
}

async fn run_now(
    ScheduleName { app, name }: &ScheduleName,
    no_wait: bool,
    client: &Client,
    out: &Output,
) -> Outcome {
    let target = parse_app(app, client)?;
    let namespace = target.namespace.clone().unwrap_or_default();
    let request = RunSchedule { namespace, name: target.name.clone(), schedule: name.clone() };
    let goal = Goal::Ran { schedule: name.clone(), number: client.call(request).await?.number };
    out.note(&format!("{target}: requested a run of {name}"));
    if no_wait {
        out.record(&target, "requested");
        return Ok(Exit::Done);
    }
    let waited = wait::wait_until(client, &target, &goal, client.wait_timeout(RUN_TIMEOUT), |_| {}).await?;
    let status = parse_known::<AppStatus>(client.get_existing(&target).await?.status());
    if waited != WaitResult::Reached {
        let exit = if waited == WaitResult::TimedOut { Exit::TimedOut } else { Exit::Unhealthy };
        let failure =
            Failure::new(exit, format!("{name} has not finished; it runs as soon as the app is ready"));
        return Err(failure.hint(format!("see `hearth why {target}`")));
    }
    let run = status.schedules.into_iter().find(|it| it.name == *name).and_then(|it| it.last_run);
    out.record_fields(&target, json!({ "run": run }));
    print_log(&target, name, client, out).await?;
    if let Some(failure) = run.and_then(|run| run.failure) {
        return Err(Failure::new(Exit::Unhealthy, format!("{name} failed: {failure}")));
    }
    out.record(&target, "succeeded");
    out.note(&format!("{target}: {name} succeeded"));
    Ok(Exit::Done)
}

async fn print_log(target: &Target, schedule: &str, client: &Client, out: &Output) -> Result<(), Failure> {
    let (namespace, name) = (target.namespace.clone().unwrap_or_default(), target.name.clone());
    let request =
        ReadScheduleLog { namespace, name, schedule: schedule.to_owned(), query: LogParameters::default() };
    let (mut lines, mut log) = (client.stream_text(request).await?, Vec::new());
    while let Some(line) = lines.next().await? {
        if !out.is_json() {
            out.log_line("", &line);
        }
        log.push(line);
    }
    out.add_fields(json!({ "log": log }));
    Ok(())
}
