//! Records a container's last exit code and whether it ran out of memory (OOM), and describes both for the status.
//!
//! Once Docker has restarted a container, its inspection shows exit code 0 and, in newer versions, no OOM flag. Only
//! Docker's last 256 events still have both, so the status keeps them.

use hearth_backends::containers::{ContainerState, ObservedContainer};
use hearth_engine::controller::{Desired, StatusEvent};
use hearth_engine::store::EventKind;
use hearth_kinds::container::{LastExit, OUT_OF_MEMORY};
use hearth_kinds::{Container, ContainerStatus};
use hearth_meta::{Reason, SignedDuration, Summary, Text, Time, text};

use super::ContainerController;

/// The exit code after SIGKILL, which the kernel's OOM killer sends.
const KILLED: i64 = 137;
/// The exit codes after an ordinary stop: success, or terminated by SIGTERM.
const STOPPED: [i64; 2] = [0, 143];
/// How long after an exit Docker may still report it as an OOM kill. With cgroup v2, that report can arrive late.
const LATE_REPORT: SignedDuration = SignedDuration::from_secs(10);

impl ContainerController {
    /// Returns the most recent exit: from the inspection of a stopped container, or else from the status or Docker's
    /// events.
    pub(super) async fn last_exit(
        &self,
        desired: &Desired<Container>,
        container: Option<&ObservedContainer>,
    ) -> Option<LastExit> {
        let container = container?;
        let (state, at) = (&container.state, container.state.finished_at?);
        if !state.running && state.status != "paused" {
            // Docker also sets the OOM flag when only a child process was killed, and the flag remains after an
            // ordinary stop much later. So the flag counts only together with a crash.
            let has_crashed = state.status == "restarting" || !STOPPED.contains(&state.exit_code);
            let out_of_memory = state.out_of_memory && has_crashed;
            return Some(LastExit { at: Time(at), exit_code: Some(state.exit_code), out_of_memory });
        }
        let recorded = find_recorded_exit(desired, container);
        let may_turn_out_as_oom = |exit: &LastExit| {
            exit.exit_code == Some(KILLED)
                && !exit.out_of_memory
                && desired.now.duration_since(at).abs() < LATE_REPORT
        };
        // Skip Docker's events if the recorded exit is final, or if the restart count is 0. In that case the container
        // was started by a command rather than after a crash, so its previous exit is of no interest.
        if state.restarts == 0 || recorded.as_ref().is_some_and(|exit| !may_turn_out_as_oom(exit)) {
            return recorded;
        }
        // The exit is only used in a status message, so an error here must not fail the whole observation. The next
        // reconcile retries.
        match self.backends.events.last_exit(container).await {
            Ok(Some(exit)) => Some(LastExit { at: Time(at), ..exit }),
            Ok(None) => recorded.or(Some(LastExit { at: Time(at), exit_code: None, out_of_memory: false })),
            Err(_) => recorded,
        }
    }
}

/// Returns the exit recorded in the status, unless the container has exited again since. The restart count is compared
/// too, because the status has only whole seconds and a container can exit twice in one second.
fn find_recorded_exit(desired: &Desired<Container>, container: &ObservedContainer) -> Option<LastExit> {
    let (status, state) = (desired.object.status.as_ref()?, &container.state);
    let exit = status.last_exit.clone()?;
    let is_last = status.container_id.as_ref() == Some(&container.id)
        && status.restarts == Some(state.restarts)
        && state.finished_at.is_some_and(|at| at.as_second() == exit.at.0.as_second());
    is_last.then_some(exit)
}

/// Describes an exit, such as "code 3". Returns `None` if the code is unknown, or if [`explain_memory`] names the
/// cause.
pub(super) fn describe(exit: Option<&LastExit>) -> Option<Text> {
    let code = exit.filter(|exit| !exit.out_of_memory)?.exit_code?;
    // A process that is killed by a signal exits with 128 plus the signal's number.
    let signal = match code - 128 {
        4 => "SIGILL",
        6 => "SIGABRT",
        7 => "SIGBUS",
        8 => "SIGFPE",
        // On a busy machine, Docker misses some OOM kills.
        9 => {
            return Some(text!(ExitCodeOfKill, "code {code} (killed by SIGKILL, possibly out of memory)"));
        }
        11 => "SIGSEGV",
        15 => "SIGTERM",
        _ => return Some(text!(ExitCode, "code {code}")),
    };
    Some(text!(ExitCodeWithSignal, "code {code} (killed by {signal})"))
}

/// Returns a message if the container's current problem is that it ran out of memory.
pub(super) fn explain_memory(status: &ContainerStatus, state: &ContainerState) -> Option<Text> {
    let is_about_exit = !state.running
        || matches!(
            status.common.reason,
            Some(
                Reason::Restarting
                    | Reason::CrashLoopBackOff
                    | Reason::Starting
                    | Reason::HealthDeadlineExceeded
            )
        );
    let was_killed = is_about_exit && status.last_exit.as_ref().is_some_and(|exit| exit.out_of_memory);
    // The flag of a running container means that one of its processes was killed.
    let is_cause = status.common.summary != Some(Summary::Ready)
        && status.common.reason != Some(Reason::BackendUnavailable)
        && (was_killed || state.out_of_memory);
    is_cause.then(|| {
        text!(
            WasKilledForMemory,
            "The container was killed because it used too much memory{limit}",
            limit = name_limit(status)
        )
    })
}

fn has_new_kill(before: Option<&ContainerStatus>, after: &ContainerStatus) -> bool {
    let killed_at = |status: &ContainerStatus| {
        status.last_exit.as_ref().filter(|exit| exit.out_of_memory).map(|exit| exit.at.0.as_second())
    };
    killed_at(after).is_some() && killed_at(after) != before.and_then(killed_at)
}

/// Returns the new value of `status.outOfMemoryKills`.
pub(super) fn count_kills(before: &ContainerStatus, after: &ContainerStatus) -> Option<i64> {
    let known = before.out_of_memory_kills;
    if has_new_kill(Some(before), after) { Some(known.unwrap_or(0) + 1) } else { known }
}

/// Returns an event for an OOM kill. The event outlives the container, and also reports a kill from which it has
/// recovered.
pub(super) fn status_event(before: Option<&ContainerStatus>, after: &ContainerStatus) -> Option<StatusEvent> {
    has_new_kill(before, after).then(|| StatusEvent {
        kind: EventKind::Warning,
        reason: OUT_OF_MEMORY,
        message: text!(
            KilledForMemory,
            "Killed because it used too much memory{limit}",
            limit = name_limit(after)
        ),
    })
}

fn name_limit(status: &ContainerStatus) -> Text {
    status
        .limits
        .memory_limit
        .as_ref()
        .map(|limit| text!(MemoryLimitIs, "; its limit is {limit}"))
        .unwrap_or_default()
}
