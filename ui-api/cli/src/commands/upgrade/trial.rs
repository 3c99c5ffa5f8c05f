//! `hearth upgrade --accept`: installs an update whose trial on a copy is waiting for a decision.

use hearth_api::update::Requests;
use hearth_meta::labels::TRIAL_ACCEPTED;
use serde_json::json;

use super::Upgrade;
use crate::client::Client;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::resource::Target;
use crate::wait::follow;
use crate::wait::status_text::{self, status_of};

pub(super) async fn accept(target: &Target, args: &Upgrade, client: &Client, out: &Output) -> Outcome {
    let before = client.get_existing(target).await?;
    let trial = status_of(&before).update.and_then(|update| update.trial);
    let Some(trial) = trial.filter(|trial| trial.awaits_decision_since.is_some()) else {
        let hint = format!("start a trial with `hearth upgrade {} --try`", status_text::argument(target));
        let message = format!("{target} has no trial that is waiting for a decision");
        return Err(Failure::new(Exit::Conflict, message).hint(hint));
    };
    if args.options.is_dry_run() {
        out.line("Nothing was changed (dry run).");
        return Ok(args.options.exit_for(true));
    }
    client.patch(target, &json!({ "metadata": { "annotations": { TRIAL_ACCEPTED: trial.id } } })).await?;
    if args.no_wait {
        follow::print_started(target, out);
    } else {
        follow::wait_for_result(target, &before, Requests::new(), client, out).await?;
    }
    Ok(args.options.exit_for(true))
}
