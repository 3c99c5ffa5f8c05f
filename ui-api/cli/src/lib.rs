//! The command line: `hearth VERB KIND/NAME`.
//!
//! Each verb is a module and uses the public API. Data goes to standard output, messages go to standard error, and
//! the exit code (`exit`) tells scripts the result.
#![forbid(unsafe_code)]

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::{Args, CommandFactory, FromArgMatches, Parser, Subcommand};
use hearth_charts::yaml;
use hearth_meta::Timestamp;
use hearth_server::duration;
use tokio::signal::unix::{SignalKind, signal};

pub mod exit;
pub mod output;
mod kubeconfig;
mod socket;
pub(crate) mod client;
pub(crate) mod resource;
pub(crate) mod manifest;
pub(crate) mod caret;
mod table;
mod jsonpath;
mod progress;
mod apply;
mod get;
mod wait;
mod delete;
mod tree;
mod events;
mod describe;
pub(crate) mod why;
pub(crate) mod text_diff;
mod diff;
mod drift;
mod prompt;
mod logs;
mod last_output;
mod history;
mod rollback;
mod edit;
mod set;
mod share;
mod install;
mod upgrade;
mod export;
mod status;
mod top;
mod disk;
mod version;
mod power;
mod dashboard;
mod pause;
mod reconcile;
mod recover;
mod agent;
mod server_dir;
mod doctor;
mod support;
mod person;
mod token;
mod login;
mod confirm_setup;
mod context;
mod schema;
mod backup;
mod restore;
mod explain;
mod validate;
#[cfg(feature = "simulation")]
mod test;
mod compose;
mod import;
mod package;
mod completion;
mod complete;

#[cfg(feature = "simulation")]
pub use why::answer_why;

use client::{Client, ConnectionOptions};
use exit::{Exit, Failure, Outcome};
use output::{ColorMode, Output};

/// Install apps on a home server and keep them running.
#[derive(Debug, Parser)]
#[command(name = "hearth", version, arg_required_else_help = true, after_long_help = Exit::help())]
struct Cli {
    #[command(flatten)]
    globals: GlobalOptions,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Args)]
struct GlobalOptions {
    /// Kubeconfig file, or socket of the server [default: $HEARTH_KUBECONFIG, else
    /// ~/.config/hearth/kubeconfig, else for root /var/lib/hearth/hearth.sock, else /var/lib/hearth/admin.kubeconfig].
    #[arg(long, global = true, value_name = "FILE", help_heading = "Options of every command")]
    kubeconfig: Option<PathBuf>,
    /// Context of the kubeconfig file.
    #[arg(long, global = true, value_name = "NAME", help_heading = "Options of every command")]
    context: Option<String>,
    /// Read a support bundle instead of a server.
    #[arg(long, global = true, value_name = "FILE", conflicts_with_all = ["kubeconfig", "context", "server"], hide_short_help = true, help_heading = "Options of every command")]
    from: Option<PathBuf>,
    /// Namespace [default: that of the context, else household].
    #[arg(short, long, global = true, value_name = "NAME", help_heading = "Options of every command")]
    namespace: Option<String>,
    /// When to use colors.
    #[arg(
        long,
        global = true,
        value_enum,
        default_value_t,
        hide_possible_values = true,
        hide_short_help = true,
        value_name = "auto|always|never",
        help_heading = "Options of every command"
    )]
    color: ColorMode,
    /// Print only data and errors.
    #[arg(short, long, global = true, help_heading = "Options of every command")]
    quiet: bool,
    /// Server address that replaces the one in the kubeconfig file, such as https://home.local:8420.
    #[arg(long, global = true, value_name = "URL", help_heading = "Options of every command")]
    server: Option<String>,
    /// Timeout of a request [default: 30s], or of the wait for commands that wait.
    #[arg(long, global = true, value_name = "DURATION", value_parser = duration::parse, help_heading = "Options of every command")]
    timeout: Option<Duration>,
    /// Never prompt; fail and name the flag to pass instead.
    #[arg(long, global = true, hide_short_help = true, help_heading = "Options of every command")]
    no_input: bool,
}

#[derive(Debug, Subcommand)]
enum Command {
    Serve(hearth_server::serve::ServeOptions),
    Agent(agent::Agent),
    Token(token::Token),
    Backup(backup::Backup),
    #[command(flatten)]
    Remote(Remote),
    Recover(recover::Recover),
    Doctor(doctor::Doctor),
    Support(support::Support),
    Login(login::Login),
    Context(context::Context),
    Schema(schema::Schema),
    Version(version::Version),
    #[command(flatten)]
    Local(Local),
}

impl Command {
    /// Whether `--timeout` limits a wait instead of a request.
    fn waits(&self) -> bool {
        use Remote::{Apply, Delete, Install, Rollback, Set, Start, Stop, Uninstall, Upgrade, Wait};
        match self {
            Self::Remote(verb) => matches!(
                verb,
                Apply(_)
                    | Delete(_)
                    | Install(_)
                    | Rollback(_)
                    | Set(_)
                    | Start(_)
                    | Stop(_)
                    | Uninstall(_)
                    | Upgrade(_)
                    | Wait(_)
            ),
            _ => false,
        }
    }
}

/// Verbs that need a server.
#[derive(Debug, Subcommand)]
enum Remote {
    Apply(apply::Apply),
    Get(get::Get),
    Describe(describe::Describe),
    Why(why::Why),
    Diff(diff::Diff),
    Drift(drift::Drift),
    Wait(wait::Wait),
    Delete(delete::Delete),
    Events(events::Events),
    Logs(logs::Logs),
    Tree(tree::Tree),
    Status(status::Status),
    Top(top::Top),
    Disk(disk::Disk),
    History(history::History),
    Rollback(rollback::Rollback),
    Edit(edit::Edit),
    Set(set::Set),
    Export(export::Export),
    Install(install::Install),
    ConfirmSetup(confirm_setup::ConfirmSetup),
    #[command(alias = "update")]
    Upgrade(upgrade::Upgrade),
    Uninstall(install::Uninstall),
    /// Start an app.
    Start(power::Power),
    /// Stop an app.
    Stop(power::Power),
    Share(share::Share),
    Pause(pause::Pause),
    Resume(pause::Resume),
    Reconcile(reconcile::Reconcile),
    Dashboard(dashboard::Dashboard),
    Person(person::Person),
}

/// Verbs that work without a server.
#[derive(Debug, Subcommand)]
enum Local {
    Validate(validate::Validate),
    #[cfg(feature = "simulation")]
    Test(test::Test),
    Explain(explain::Explain),
    Compose(compose::Compose),
    Import(import::Import),
    Package(package::PackageCommand),
    Restore(restore::Restore),
    ApiResources(version::ApiResources),
    Completion(completion::Completion),
}

/// Help shows the examples of a verb before its arguments.
const HELP: &str = "{before-help}{about}{after-help}\n\n{usage-heading} {usage}\n\n{all-args}";

fn command() -> clap::Command {
    fn with_template(command: clap::Command) -> clap::Command {
        command.help_template(HELP).mut_subcommands(with_template)
    }
    Cli::command().mut_subcommands(with_template)
}

fn parse_args(args: impl IntoIterator<Item = OsString>) -> Result<Cli, clap::Error> {
    let mut command = command();
    let matches = command.try_get_matches_from_mut(args)?;
    Cli::from_arg_matches(&matches).map_err(|error| error.format(&mut command))
}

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
    let cli = match cli {
        // The server and the agent create their own runtimes.
        Cli { command: Command::Serve(options), .. } if !server_dir::bypasses_agent(&options) => {
            return hearth_server::serve::run(options);
        }
        Cli { command: Command::Agent(args), .. } if args.command.is_none() => return agent::serve(&args),
        cli => cli,
    };
    let out = Output::standard(cli.globals.color, cli.globals.quiet, cli.globals.no_input);
    // Each simulation creates its own runtime.
    #[cfg(feature = "simulation")]
    if let Command::Local(Local::Test(args)) = &cli.command {
        return exit_of(test::run(args, &out), &out).into();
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
            } else if !edit::is_editor_open() {
                out.message("interrupted; the server continues the work, see `hearth get all`");
                return Exit::Interrupted;
            },
        }
    }
}

async fn run_command(cli: Cli, now: Option<Timestamp>, out: &Output) -> Exit {
    exit_of(Box::pin(dispatch(cli, now, out)).await, out)
}

fn exit_of(outcome: Outcome, out: &Output) -> Exit {
    match outcome {
        Ok(exit) => exit,
        // The reader closed the pipe, as `head` does.
        Err(_) if out.is_closed() => Exit::Done,
        Err(failure) => print_failure(&failure, out),
    }
}

async fn dispatch(cli: Cli, now: Option<Timestamp>, out: &Output) -> Outcome {
    let GlobalOptions { kubeconfig, context, namespace, from, server, timeout, .. } = &cli.globals;
    let connection = ConnectionOptions {
        kubeconfig: kubeconfig.as_deref(),
        context: context.as_deref(),
        namespace: namespace.as_deref(),
        from: from.as_deref(),
        server: server.as_deref(),
        timeout: *timeout,
        waits: cli.command.waits(),
        now,
    };
    match cli.command {
        Command::Serve(options) if server_dir::bypasses_agent(&options) => {
            Err(Failure::usage("the agent launches the server of this data directory").hint(format!(
                "change its settings in {}, and start it with `{}`",
                hearth_server::config::FILE,
                hearth_server::installation::Installation::of_machine().start_command()
            )))
        }
        Command::Serve(_) => Err(Failure::usage("`hearth serve` cannot run inside another command")),
        Command::Agent(args) => agent::run(args, out).await,
        Command::Token(args) => {
            // For tokens, `--namespace` is what the token gives access to.
            let connection = ConnectionOptions { namespace: None, ..connection };
            token::run(args, namespace.as_deref(), || connection.client(), out).await
        }
        // Only some subcommands need a server.
        Command::Backup(args) => backup::run(args, || connection.client(), out).await,
        Command::Local(Local::Validate(args)) => validate::run(&args, namespace.as_deref(), out),
        #[cfg(feature = "simulation")]
        Command::Local(Local::Test(args)) => test::run_on_thread(&args, out),
        Command::Local(Local::Explain(args)) => explain::run(&args, out),
        Command::Local(Local::Compose(args)) => compose::run(&args, out),
        Command::Local(Local::Import(args)) => import::run(&args, out),
        Command::Local(Local::Package(args)) => package::run(&args, out),
        Command::Local(Local::Restore(args)) => restore::run(&args, out).await,
        Command::Local(Local::ApiResources(args)) => version::list(&args, out),
        Command::Local(Local::Completion(args)) => completion::run(&args, out),
        Command::Recover(args) => recover::run(args, &connection, out).await,
        Command::Doctor(args) => doctor::run(args, &connection, out).await,
        Command::Login(args) => login::run(args, &connection, out).await,
        Command::Context(args) => context::run(&args, &connection, out),
        Command::Schema(args) => schema::run(args, &connection, out).await,
        Command::Version(args) => version::run(args, &connection, out).await,
        Command::Support(args) => support::run(args, &connection, out).await,
        Command::Remote(verb) => run_remote(verb, &connection.client().await?.with_warnings(out), out).await,
    }
}

async fn run_remote(verb: Remote, client: &Client, out: &Output) -> Outcome {
    match verb {
        Remote::Apply(args) => apply::run(args, client, out).await,
        Remote::Get(args) => get::run(args, client, out).await,
        Remote::Describe(args) => describe::run(args, client, out).await,
        Remote::Why(args) => why::run(args, client, out).await,
        Remote::Diff(args) => diff::run(args, client, out).await,
        Remote::Drift(args) => drift::run(args, client, out).await,
        Remote::Wait(args) => wait::run(args, client, out).await,
        Remote::Delete(args) => delete::run(args, client, out).await,
        Remote::Events(args) => events::run(args, client, out).await,
        Remote::Logs(args) => logs::run(args, client, out).await,
        Remote::Status(args) => status::run(args, client, out).await,
        Remote::Top(args) => top::run(args, client, out).await,
        Remote::Disk(args) => disk::run(args, client, out).await,
        Remote::Tree(args) => tree::run(args, client, out).await,
        Remote::History(args) => history::run(args, client, out).await,
        Remote::Rollback(args) => rollback::run(args, client, out).await,
        Remote::Edit(args) => edit::run(args, client, out).await,
        Remote::Set(args) => set::run(args, client, out).await,
        Remote::Export(args) => export::run(args, client, out).await,
        Remote::Install(args) => install::install(args, client, out).await,
        Remote::Upgrade(args) => Box::pin(upgrade::run(args, client, out)).await,
        Remote::Uninstall(args) => install::uninstall(args, client, out).await,
        Remote::ConfirmSetup(args) => confirm_setup::run(args, client, out).await,
        Remote::Start(args) => power::run(args, "Running", client, out).await,
        Remote::Stop(args) => power::run(args, "Stopped", client, out).await,
        Remote::Share(args) => share::run(args, client, out).await,
        Remote::Pause(args) => pause::pause(args, client, out).await,
        Remote::Resume(args) => pause::resume(args, client, out).await,
        Remote::Reconcile(args) => reconcile::run(args, client, out).await,
        Remote::Person(args) => person::run(args, client, out).await,
        Remote::Dashboard(args) => dashboard::run(args, client, out).await,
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
