//! The definition of the command line, and one module for each verb.

use std::ffi::OsString;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::{Args, CommandFactory, FromArgMatches, Parser, Subcommand};
use hearth_meta::Timestamp;
use hearth_meta::duration;

use crate::client::{Client, ConnectionOptions};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{ColorMode, Output};
use crate::server_dir;

mod agent;
mod apply;
mod approval;
mod backup;
mod catalog;
pub(crate) mod completion;
mod compose;
mod configuration;
mod confirm_setup;
mod context;
mod dashboard;
mod delete;
mod describe;
mod deviations;
mod diff;
pub(crate) mod disk;
mod doctor;
mod domain;
mod drift;
mod remote;
pub(crate) mod edit;
mod email;
mod events;
mod everyday_words;
pub(crate) mod exec;
mod explain;
mod export;
mod expose;
pub(crate) mod files;
mod kept_data;
mod lan;
mod link;
mod get;
mod git;
mod machine;
mod move_app;
mod health;
mod help;
mod history;
mod import;
mod install;
mod json_flag;
mod login;
mod logs;
mod notify;
mod oidc;
mod package;
mod overrides;
mod pause;
mod power;
mod add_volume;
mod reconcile;
mod rename;
mod rollback;
mod schedule;
mod schema;
mod search;
mod set;
mod share;
mod smb;
mod status;
mod support;
#[cfg(feature = "simulation")]
mod test;
mod token;
mod top;
mod tree;
mod unready;
mod upgrade;
mod user;
mod validate;
mod version;
mod wait;
pub(crate) mod why;

/// Install and manage apps on your home server.
#[derive(Debug, Parser)]
#[command(name = "hearth", version, arg_required_else_help = true, after_long_help = Exit::help())]
pub(crate) struct Cli {
    #[command(flatten)]
    globals: GlobalOptions,
    #[command(subcommand)]
    command: Command,
    /// Whether `-o json` is set on a command without a format of its own.
    #[arg(skip)]
    is_json: bool,
    #[arg(skip)]
    is_dry_run: bool,
}

#[derive(Debug, Args)]
struct GlobalOptions {
    /// Kubeconfig file or server socket [default: $HEARTH_KUBECONFIG, then ~/.config/hearth/kubeconfig, then
    /// /var/lib/hearth/hearth.sock for root, then /var/lib/hearth/admin.kubeconfig].
    #[arg(long, global = true, value_name = "FILE", help_heading = "Global options")]
    kubeconfig: Option<PathBuf>,
    /// Kubeconfig context to use.
    #[arg(long, global = true, value_name = "NAME", help_heading = "Global options")]
    context: Option<String>,
    /// Read from a support bundle instead of a server.
    #[arg(long, global = true, value_name = "FILE", conflicts_with_all = ["kubeconfig", "context", "server"], hide_short_help = true, help_heading = "Global options")]
    from: Option<PathBuf>,
    /// Namespace [default: the context's namespace, or household].
    #[arg(short, long, global = true, value_name = "NAME", help_heading = "Global options")]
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
        help_heading = "Global options"
    )]
    color: ColorMode,
    /// Print only data and errors.
    #[arg(short, long, global = true, help_heading = "Global options")]
    quiet: bool,
    /// Override the server address in the kubeconfig file, for example https://home.local:8420.
    #[arg(long, global = true, value_name = "URL", hide_short_help = true, help_heading = "Global options")]
    server: Option<String>,
    /// Request timeout [default: 30s], or the time limit for commands that wait.
    #[arg(long, global = true, value_name = "DURATION", value_parser = duration::parse, help_heading = "Global options")]
    timeout: Option<Duration>,
    /// Never prompt; fail with a hint about which flag to pass instead.
    #[arg(long, global = true, hide_short_help = true, help_heading = "Global options")]
    no_input: bool,
}

#[derive(Debug, Subcommand)]
enum Command {
    Serve(hearth_server::config::ServeOptions),
    Agent(agent::Agent),
    Token(token::Token),
    Backup(backup::Backup),
    #[command(flatten)]
    Remote(Remote),
    Configuration(configuration::Configuration),
    Doctor(doctor::Doctor),
    Support(support::Support),
    Login(login::Login),
    Context(context::Context),
    Schema(schema::Schema),
    Version(version::Version),
    #[command(flatten)]
    Local(Local),
}

impl Cli {
    /// Runs the server or the agent, which create their own runtimes. Any other command is given back.
    pub(crate) fn run_daemon(self) -> ControlFlow<ExitCode, Self> {
        match self.command {
            Command::Serve(options) if !server_dir::bypasses_agent(&options) => {
                ControlFlow::Break(hearth_server::start::run(options))
            }
            Command::Agent(agent::Agent { command: Some(agent::AgentCommand::Receive), .. }) => {
                ControlFlow::Break(hearth_agent::run_receiver())
            }
            Command::Agent(agent::Agent { command: Some(agent::AgentCommand::MapMount), .. }) => {
                ControlFlow::Break(hearth_agent::run_map_mount())
            }
            Command::Agent(agent::Agent { command: Some(agent::AgentCommand::Notify), .. }) => {
                ControlFlow::Break(hearth_server::run_outage_sender())
            }
            Command::Agent(args) if args.command.is_none() => ControlFlow::Break(agent::serve(&args)),
            _ => ControlFlow::Continue(self),
        }
    }

    /// Runs `hearth test`, in which each simulation creates its own runtime; `None` for any other command.
    #[cfg(feature = "simulation")]
    pub(crate) fn run_simulation(&self, out: &Output) -> Option<Outcome> {
        let Command::Local(Local::Test(args)) = &self.command else { return None };
        Some(test::run(args, out))
    }

    pub(crate) fn standard_output(&self) -> Output {
        Output::standard(self.globals.color, self.globals.quiet, self.globals.no_input)
    }
}

impl Command {
    /// Whether `--timeout` limits a wait instead of a request.
    fn waits(&self) -> bool {
        use Remote::{Apply, Delete, Install, Rollback, Set, Start, Stop, Uninstall, Upgrade, Wait};
        match self {
            Self::Remote(Remote::Git(git)) => git.waits(),
            Self::Remote(verb) => matches!(
                verb,
                Apply(_)
                    | Remote::Catalog(_)
                    | Delete(_)
                    | Install(_)
                    | Remote::Move(_)
                    | Remote::Rename(_)
                    | Remote::Restart(_)
                    | Rollback(_)
                    | Remote::Scale(_)
                    | Remote::Schedule(_)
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
    Exec(exec::Exec),
    Run(exec::Run),
    Schedule(schedule::ScheduleArgs),
    Tree(tree::Tree),
    Status(status::Status),
    Health(health::Health),
    Notify(notify::Notify),
    Git(git::Git),
    Email(email::EmailArgs),
    Domain(domain::DomainArgs),
    #[command(name = "remote")]
    Access(remote::RemoteArgs),
    Expose(expose::Expose),
    Top(top::Top),
    Disk(disk::Disk),
    History(history::History),
    Rollback(rollback::Rollback),
    Edit(edit::Edit),
    Set(set::Set),
    Scale(set::scale::Scale),
    AddVolume(add_volume::AddVolume),
    Move(move_app::MoveApp),
    Export(export::Export),
    Install(install::Install),
    ConfirmSetup(confirm_setup::ConfirmSetup),
    Rename(rename::Rename),
    Catalog(catalog::Catalog),
    Search(search::Search),
    Oidc(oidc::Oidc),
    Upgrade(upgrade::Upgrade),
    Uninstall(install::Uninstall),
    /// Start an app.
    Start(power::Power),
    /// Stop an app.
    Stop(power::Power),
    Restart(power::Restart),
    Share(share::Share),
    Smb(smb::Smb),
    Files(files::Files),
    Link(link::Link),
    Machine(machine::Machine),
    KeptData(kept_data::KeptData),
    Overrides(overrides::Overrides),
    Pause(pause::Pause),
    Resume(pause::Resume),
    Reconcile(reconcile::Reconcile),
    Dashboard(dashboard::Dashboard),
    User(user::UserArgs),
}

/// Verbs that work without a server.
#[derive(Debug, Subcommand)]
enum Local {
    Validate(validate::Validate),
    #[cfg(feature = "simulation")]
    Test(test::Test),
    Explain(explain::Explain),
    Compose(compose::Compose),
    Import(Box<import::Import>),
    Package(package::PackageCommand),
    ApiResources(version::ApiResources),
    Completion(completion::Completion),
}

/// Help shows the examples of a verb before its arguments.
const HELP: &str = "{before-help}{about}{after-help}\n\n{usage-heading} {usage}\n\n{all-args}";

/// The definition of all commands and flags.
pub fn command() -> clap::Command {
    fn with_template(command: clap::Command) -> clap::Command {
        command.help_template(HELP).mut_subcommands(with_template)
    }
    let command = json_flag::add_to_subcommands(Cli::command().mut_subcommands(with_template), "");
    help::with_groups(everyday_words::add_aliases(command, ""))
}

pub(crate) fn parse_args(args: impl IntoIterator<Item = OsString>) -> Result<Cli, clap::Error> {
    let mut command = command();
    let args = Vec::from_iter(args);
    let matches = command.try_get_matches_from_mut(&args);
    let matches = matches.map_err(|error| everyday_words::with_tip(error, &command, &args))?;
    let cli = Cli::from_arg_matches(&matches).map_err(|error| error.format(&mut command))?;
    Ok(Cli { is_json: json_flag::is_set(&matches), is_dry_run: json_flag::is_dry_run(&matches), ..cli })
}

pub(crate) async fn dispatch(
    cli: Cli,
    now: Option<Timestamp>,
    in_process: Option<&kube::Client>,
    out: &Output,
) -> Outcome {
    let (out, is_dry_run) = (if cli.is_json { out.with_document() } else { out.clone() }, cli.is_dry_run);
    let outcome = Box::pin(run_command(cli, now, in_process, &out)).await;
    out.print_document(outcome.is_err(), is_dry_run);
    outcome
}

async fn run_command(
    cli: Cli,
    now: Option<Timestamp>,
    in_process: Option<&kube::Client>,
    out: &Output,
) -> Outcome {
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
        in_process,
    };
    match cli.command {
        Command::Serve(options) if server_dir::bypasses_agent(&options) => {
            Err(Failure::usage("the server for this data directory is managed by the agent").hint(format!(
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
            token::run(args, namespace.as_deref(), || connect_with_warnings(&connection, out), out).await
        }
        Command::Backup(args) => {
            Box::pin(backup::run(args, connect_with_warnings(&connection, out).await?, out)).await
        }
        Command::Local(Local::Validate(args)) => validate::run(&args, namespace.as_deref(), out),
        #[cfg(feature = "simulation")]
        Command::Local(Local::Test(args)) => test::run_on_thread(&args, out),
        Command::Local(Local::Explain(args)) => explain::run(&args, out),
        Command::Local(Local::Compose(args)) => compose::run(&args, out),
        Command::Local(Local::Import(args)) if args.running => {
            import::import_app(*args, &connection.client().await?, out).await
        }
        Command::Local(Local::Import(args)) => import::run(&args, out),
        Command::Local(Local::Package(args)) => package::run(&args, out).await,
        Command::Local(Local::ApiResources(args)) => version::list(&args, out),
        Command::Local(Local::Completion(args)) => completion::run(&args, out),
        Command::Configuration(args) => configuration::run(args, &connection, out).await,
        Command::Doctor(args) => doctor::run(args, &connection, out).await,
        Command::Login(args) => login::run(args, &connection, out).await,
        Command::Context(args) => context::run(&args, &connection, out),
        Command::Schema(args) => schema::run(args, &connection, out).await,
        Command::Version(args) => version::run(args, &connection, out).await,
        Command::Support(args) => support::run(args, &connection, out).await,
        Command::Remote(verb) => run_remote(verb, &connect_with_warnings(&connection, out).await?, out).await,
    }
}

async fn connect_with_warnings(connection: &ConnectionOptions<'_>, out: &Output) -> Result<Client, Failure> {
    Ok(connection.client().await?.with_warnings(out))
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
        Remote::Exec(args) => exec::run(args.command, exec::Place::Service, client, out).await,
        Remote::Run(args) => exec::run(args.command, exec::Place::OneOffContainer, client, out).await,
        Remote::Schedule(args) => schedule::run(args, client, out).await,
        Remote::Status(args) => status::run(args, client, out).await,
        Remote::Health(args) => health::run(args, client, out).await,
        Remote::Domain(args) => domain::run(args, client, out).await,
        Remote::Access(args) => remote::run(args, client, out).await,
        Remote::Expose(args) => expose::run(args, client, out).await,
        Remote::Git(args) => Box::pin(git::run(args, client, out)).await,
        Remote::Notify(args) => notify::run(args, client, out).await,
        Remote::Email(args) => email::run(args, client, out).await,
        Remote::Top(args) => top::run(args, client, out).await,
        Remote::Disk(args) => disk::run(args, client, out).await,
        Remote::Tree(args) => tree::run(args, client, out).await,
        Remote::History(args) => history::run(args, client, out).await,
        Remote::Rollback(args) => rollback::run(args, client, out).await,
        Remote::Edit(args) => edit::run(args, client, out).await,
        Remote::Set(args) => set::run(args, client, out).await,
        Remote::Scale(args) => set::run(args.into(), client, out).await,
        Remote::AddVolume(args) => add_volume::run(args, client, out).await,
        Remote::Move(args) => Box::pin(move_app::run(args, client, out)).await,
        Remote::Export(args) => export::run(args, client, out).await,
        Remote::Install(args) => install::install(args, client, out).await,
        Remote::Upgrade(args) => Box::pin(upgrade::run(args, client, out)).await,
        Remote::Uninstall(args) => install::uninstall(args, client, out).await,
        Remote::Catalog(args) => catalog::run(args, client, out).await,
        Remote::Search(args) => search::run(args, client, out).await,
        Remote::Rename(args) => rename::run(args, client, out).await,
        Remote::ConfirmSetup(args) => confirm_setup::run(args, client, out).await,
        Remote::Oidc(args) => oidc::run(args, client, out).await,
        Remote::Start(args) => power::run(args, "Running", client, out).await,
        Remote::Stop(args) => power::run(args, "Stopped", client, out).await,
        Remote::Restart(args) => power::restart(args, client, out).await,
        Remote::Files(args) => files::run(args, client, out).await,
        Remote::Machine(args) => machine::run(args, client, out).await,
        Remote::Link(args) => link::run(args, client, out).await,
        Remote::Smb(args) => smb::run(args, client, out).await,
        Remote::Share(args) => share::run(args, client, out).await,
        Remote::KeptData(args) => kept_data::run(args, client, out).await,
        Remote::Overrides(args) => overrides::run(args, client, out).await,
        Remote::Pause(args) => pause::pause(args, client, out).await,
        Remote::Resume(args) => pause::resume(args, client, out).await,
        Remote::Reconcile(args) => reconcile::run(args, client, out).await,
        Remote::User(args) => user::run(args, client, out).await,
        Remote::Dashboard(args) => dashboard::run(args, client, out).await,
    }
}
