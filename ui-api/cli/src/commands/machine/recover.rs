//! `hearth machine recover`: restores the apps and folders of a lost machine on another one.

use clap::Args;
use hearth_api::endpoints::backups::RecoverMachine;
use hearth_api::machine_recovery::{MachineRecovery, MachineRecoveryRequest};
use hearth_kinds::restore_source::describe_machine;
use serde_json::json;

use crate::client::Client;
use crate::commands::backup::{TARGET_TIMEOUT, follow_run};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, prompt};

/// Restore a lost machine's apps and folders to another machine from their latest backups.
///
/// Anything without a backup stays assigned to the lost machine. It is safe to run this command again.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth machine recover attic --to main --dry-run\n  hearth machine recover attic --to cellar"
)]
pub(super) struct Recover {
    /// The lost machine. It must not be connected.
    name: String,
    /// The machine to restore the apps and folders to.
    #[arg(long, value_name = "MACHINE")]
    to: String,
    /// Show the latest backup of each app and folder, without changing anything.
    #[arg(long)]
    dry_run: bool,
    /// Do not ask for confirmation.
    #[arg(long)]
    yes: bool,
    /// Do not wait for the restores to finish.
    #[arg(long)]
    no_wait: bool,
}

pub(super) async fn run(args: Recover, client: &Client, out: &Output) -> Outcome {
    let must_ask = !args.yes && !args.dry_run;
    let mut recovery = args.send(args.dry_run || must_ask, Vec::new(), client).await?;
    args.print(&recovery, out);
    if must_ask && recovery.items.iter().any(|it| it.problem.is_none()) {
        let effect =
            format!("this restores them to {}, without any changes made since those backups", args.to);
        prompt::confirm(&effect, "add --yes to confirm", out).await?;
        let shown = recovery.items.into_iter().filter_map(|it| it.snapshot).collect();
        recovery = args.send(false, shown, client).await?;
    }
    out.add_fields(json!(recovery));
    if args.dry_run {
        out.note("nothing was changed (dry run)");
        return Ok(Exit::Done);
    }
    let mut failed = Vec::new();
    for item in &recovery.items {
        let has_succeeded = match &item.restore {
            Some(name) => args.no_wait || follow_run("restore", name, client, out, |_| ()).await?.is_ok(),
            None => false,
        };
        failed.extend((!has_succeeded).then_some(item.item.as_str()));
    }
    if failed.is_empty() {
        return Ok(Exit::Done);
    }
    let failure = Failure::new(
        Exit::Unhealthy,
        format!("not restored or not running on {}: {}", args.to, failed.join(", ")),
    );
    Err(failure.hint("find the causes with `hearth get restores`, fix them, then run this command again"))
}

impl Recover {
    async fn send(
        &self,
        dry_run: bool,
        snapshots: Vec<String>,
        client: &Client,
    ) -> Result<MachineRecovery, Failure> {
        let body = MachineRecoveryRequest { to: self.to.clone(), dry_run, snapshots };
        let client = client.with_minimum_timeout(TARGET_TIMEOUT);
        client.call(RecoverMachine { name: self.name.clone(), body }).await
    }

    fn print(&self, recovery: &MachineRecovery, out: &Output) {
        if recovery.items.is_empty() {
            out.line(&format!("{} has no apps or folders", self.name));
        }
        for it in &recovery.items {
            let (backup, time) =
                (it.backup.as_deref().unwrap_or_default(), it.time.as_deref().unwrap_or_default());
            let maker = it.source.as_ref().map(|it| {
                format!(
                    ", created by {}",
                    describe_machine(it.machine.as_deref(), &it.installation, it.is_own)
                )
            });
            out.line(&match &it.problem {
                Some(problem) => format!("{}: stays on {}. {problem}", it.item, self.name),
                None => format!("{}: last backup {time} ({backup}){}", it.item, maker.unwrap_or_default()),
            });
            let newer = it.source.iter().flat_map(|source| &source.passed_over);
            newer.for_each(|newer| out.note(&format!("{}: skipping {newer}", it.item)));
        }
        recovery.warnings.iter().for_each(|warning| out.note(&format!("warning: {warning}")));
    }
}
