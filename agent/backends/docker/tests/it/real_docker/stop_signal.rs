//! Stops containers whose PID 1 can or cannot receive the stop signal.

use std::time::{Duration, Instant};

use futures::TryStreamExt;
use hearth_backends::Containers;
use hearth_backends::containers::{LogLine, LogOptions, NewContainer};
use hearth_contracts::{TestCommand, TestContext};
use hearth_kinds::container::Restart;

use super::with_docker;
use crate::docker_fixture::DockerFixture;

const GRACE: Duration = Duration::from_secs(60);
const KILLED: i64 = 137;

/// A child that needs a second to finish.
const SLOW_CHILD: &str = r#"sh -c 'trap "sleep 1; echo saved; exit 0" TERM; sleep 600 & echo ready; wait'"#;
/// Removes its handler while it shuts down, as many programs do. Its child reports any signal.
const HANDLER: &str = r#"trap 'trap - TERM; sleep 2; echo saved; exit 0' TERM
    sh -c 'trap "echo child signaled; exit" TERM; sleep 600 & echo ready; wait' & wait"#;

async fn config(context: &TestContext<'_>, script: &str) -> NewContainer {
    NewContainer {
        command: Some(["sh", "-c", script].map(String::from).into()),
        restart: Restart::UnlessStopped,
        ..context.container_config("one", TestCommand::Serve).await
    }
}

/// Starts and stops a container, and returns its exit code and log. The stop must end well before the grace period.
async fn run(fixture: &DockerFixture, context: &TestContext<'_>, config: &NewContainer) -> (i64, String) {
    let id = context.start_ready_container(config).await;
    let start = Instant::now();
    fixture.docker().clone().with_host_processes().stop(&id, GRACE).await.unwrap();
    assert!(start.elapsed() < GRACE / 2, "the stop took {:?}", start.elapsed());
    read_result(context, &id).await
}

async fn read_result(context: &TestContext<'_>, id: &str) -> (i64, String) {
    let state = context.inspect(id).await.state;
    assert_eq!(state.status, "exited");
    let log = context.containers().logs(id, &LogOptions::default()).await.unwrap();
    let lines: Vec<LogLine> = log.try_collect().await.unwrap();
    // A shell reports the signal that has ended its child on standard error.
    let output = lines.into_iter().filter(|line| !line.is_error).map(|line| line.text);
    (state.exit_code, output.collect::<Vec<_>>().join(", "))
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn child_of_shell_gets_signal_and_time_to_finish() {
    with_docker(async |fixture, context| {
        let config = config(context, &format!("{SLOW_CHILD}; echo done")).await;
        assert_eq!(run(fixture, context, &config).await, (0, "ready, saved, done".into()));
    })
    .await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn slow_child_outlasts_command_that_shell_waits_for() {
    with_docker(async |fixture, context| {
        let config =
            config(context, &format!("sleep 600 & first=$!; {SLOW_CHILD} & wait $first; echo done")).await;
        assert_eq!(run(fixture, context, &config).await, (0, "ready, saved, done".into()));
    })
    .await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn loop_ends_after_children_get_configured_signal() {
    with_docker(async |fixture, context| {
        let script = format!("{}; while :; do sleep 600; done", SLOW_CHILD.replace("TERM", "USR1"));
        let config = NewContainer { stop_signal: Some("SIGUSR1".into()), ..config(context, &script).await };
        assert_eq!(run(fixture, context, &config).await, (KILLED, "ready, saved".into()));
    })
    .await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn lone_process_without_handler_is_killed_at_once() {
    with_docker(async |fixture, context| {
        let config = config(context, "echo ready; exec sleep 600").await;
        assert_eq!(run(fixture, context, &config).await, (KILLED, "ready".into()));
    })
    .await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn program_with_handler_shuts_down_undisturbed() {
    with_docker(async |fixture, context| {
        let config = config(context, HANDLER).await;
        assert_eq!(run(fixture, context, &config).await, (0, "ready, saved".into()));
    })
    .await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn init_forwards_signal_undisturbed() {
    with_docker(async |fixture, context| {
        let config = NewContainer { init: true, ..config(context, HANDLER).await };
        assert_eq!(run(fixture, context, &config).await, (0, "ready, saved".into()));
    })
    .await;
}

/// Only Docker knows of the first request, as after a crash of the agent.
#[tokio::test]
#[ignore = "needs the real machine"]
async fn repeated_stop_does_not_interrupt_shutdown() {
    with_docker(async |fixture, context| {
        let id = context.start_ready_container(&config(context, HANDLER).await).await;
        let repeat = async {
            tokio::time::sleep(Duration::from_millis(700)).await;
            fixture.docker().clone().with_host_processes().stop(&id, GRACE).await
        };
        assert_eq!(tokio::join!(fixture.docker().stop(&id, GRACE), repeat), (Ok(()), Ok(())));
        assert_eq!(read_result(context, &id).await, (0, "ready, saved".into()));
    })
    .await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn child_that_keeps_running_gets_full_grace_period() {
    with_docker(async |fixture, context| {
        let config = config(context, r#"sh -c 'trap "" TERM; echo ready; exec sleep 600'; echo done"#).await;
        let id = context.start_ready_container(&config).await;
        let (start, grace) = (Instant::now(), Duration::from_secs(2));
        fixture.docker().clone().with_host_processes().stop(&id, grace).await.unwrap();
        assert!(start.elapsed() >= grace, "the stop took {:?}", start.elapsed());
        assert_eq!(read_result(context, &id).await, (KILLED, "ready".into()));
    })
    .await;
}
