//! The command line: `hearth VERB KIND/NAME`.
//!
//! Each verb is a module of `commands` and uses the public API through `client`. `wait` follows objects until they reach a
//! state. Data goes to standard output and messages to standard error ([`output`]), and the exit code ([`exit`]) tells
//! scripts the result.
#![forbid(unsafe_code)]

use std::ffi::OsString;
use std::ops::ControlFlow;
use std::process::ExitCode;

use hearth_meta::Timestamp;
use tokio::signal::unix::{SignalKind, signal};

mod commands;
mod wait;
mod complete;
mod manifest;
mod client;
pub mod output;
mod resource;
mod server_dir;
pub mod exit;

pub use commands::command;
#[cfg(feature = "simulation")]
pub use commands::why::answer_why;

use commands::{Cli, completion, disk, dispatch, edit, exec, parse_args};
use exit::{Exit, Failure, Outcome};
use output::{Output, prompt};

/// Runs a command line with the standard streams of this process.
pub fn run(args: impl IntoIterator<Item = OsString>) -> ExitCode {
    hearth_server::name_lookup::avoid_modules();
    // Answers a shell's completion request and exits.
    clap_complete::CompleteEnv::with_factory(command).var(completion::REQUEST_VARIABLE).complete();
    let cli = match parse_args(args) {
        Ok(cli) => cli,
        Err(error) => {
            // A closed pipe while printing help is not a failure.
            let _ = error.print();
            return if error.use_stderr() { Exit::Usage } else { Exit::Done }.into();
        }
    };
    let cli = match cli.run_daemon() {
        ControlFlow::Break(code) => return code,
        ControlFlow::Continue(cli) => cli,
    };
    let out = cli.standard_output();
    #[cfg(feature = "simulation")]
    if let Some(outcome) = cli.run_simulation(&out) {
        return exit_of(outcome, &out).into();
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let exit = match runtime {
        Ok(runtime) => {
            let exit = runtime.block_on(run_until_interrupted(cli, &out));
            // A read from the terminal may still block its thread after an interrupt.
            runtime.shutdown_background();
            exit
        }
        Err(error) => {
            print_failure(&Failure::new(Exit::Bug, format!("cannot start the async runtime: {error}")), &out)
        }
    };
    exit.into()
}

/// Runs a command line with captured output, for tests.
pub async fn run_captured(args: impl IntoIterator<Item = OsString>, out: &Output) -> Exit {
    run_captured_at(args, None, out).await
}

/// The same at a given time, from which all ages are computed.
pub async fn run_captured_at(
    args: impl IntoIterator<Item = OsString>,
    now: Option<Timestamp>,
    out: &Output,
) -> Exit {
    match parse_args(args) {
        Ok(cli) => run_command(cli, now, out).await,
        Err(error) if error.use_stderr() => {
            out.message(&error.to_string());
            Exit::Usage
        }
        Err(help) => {
            out.data(&help.to_string());
            Exit::Done
        }
    }
}

/// Runs a command line against a simulated server in this process, at that server's time.
#[cfg(feature = "simulation")]
pub async fn run_in_process(args: Vec<OsString>, server: kube::Client, now: Timestamp, out: &Output) -> Exit {
    let outcome = match parse_args(args) {
        Ok(cli) => Box::pin(dispatch(cli, Some(now), Some(&server), out)).await,
        Err(error) => Err(Failure::usage(error.to_string())),
    };
    exit_of(outcome, out)
}

async fn run_until_interrupted(cli: Cli, out: &Output) -> Exit {
    // Installed before any work, so that an early interrupt does not kill the process.
    let mut interrupts = match signal(SignalKind::interrupt()) {
        Ok(interrupts) => interrupts,
        Err(error) => {
            return print_failure(
                &Failure::new(Exit::Bug, format!("cannot listen for signals: {error}")),
                out,
            );
        }
    };
    let mut command = std::pin::pin!(run_command(cli, None, out));
    loop {
        tokio::select! {
            exit = &mut command => return exit,
            // While an editor is open, Ctrl+C belongs to it.
            _ = interrupts.recv() => if prompt::is_active() {
                prompt::restore_terminal();
                out.message("\nnothing was changed");
                return Exit::Interrupted;
            } else if exec::has_started() {
                return Exit::Interrupted;
            } else if commands::files::upload::request_stop() {
                out.message("finishing the uploads in progress; press Ctrl+C again to quit now");
            } else if !edit::is_editor_open() {
                out.message("interrupted; the server continues in the background, see `hearth get all`");
                return Exit::Interrupted;
            },
        }
    }
}

async fn run_command(cli: Cli, now: Option<Timestamp>, out: &Output) -> Exit {
    exit_of(Box::pin(dispatch(cli, now, None, out)).await, out)
}

fn exit_of(outcome: Outcome, out: &Output) -> Exit {
    match outcome {
        Ok(exit) => exit,
        // The reader closed the pipe, as `head` does.
        Err(_) if out.is_closed() => Exit::Done,
        Err(failure) => print_failure(&failure, out),
    }
}

fn print_failure(failure: &Failure, out: &Output) -> Exit {
    failure.details.iter().for_each(|line| out.message(line));
    out.message(&format!("{}: {}", output::paint(output::Style::Error, "error"), failure.message));
    if let Some(missing) = (failure.exit == Exit::Unreachable).then(disk::find_missing).flatten() {
        out.message(&format!("  {missing}"));
    } else if !failure.hint.is_empty() {
        out.message(&format!("  {}", failure.hint));
    }
    failure.exit
}
