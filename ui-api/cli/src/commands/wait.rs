//! `hearth wait`: waits until an object reaches a state or fails.

use clap::Args;

use crate::client::Client;
use crate::complete;
use crate::exit::{Failure, Outcome};
use crate::output::Output;
use crate::resource::parse_one;
use crate::wait::{DEFAULT_TIMEOUT, Goal, wait_for_all};

/// Wait until an object is ready, deleted or in another state.
///
/// Stops with an error after 2 minutes without progress (see --timeout), or as soon as the object has failed or needs you.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth wait app/photos --for=ready --timeout 120s\n  hearth wait app/photos --for=deleted\n  hearth wait app/photos --for=condition=Healthy\n  hearth wait app/photos --for=NeedsYou"
)]
pub(super) struct Wait {
    /// Name of an app, or any object as KIND/NAME.
    #[arg(required = true, value_name = "KIND/NAME", add = complete::objects())]
    object: Vec<String>,
    /// State to wait for: ready, deleted, a summary such as Degraded, or condition=NAME[=STATUS].
    #[arg(long = "for", value_name = "STATE", default_value = "ready", value_parser = Goal::parse)]
    goal: Goal,
}

pub(super) async fn run(args: Wait, client: &Client, out: &Output) -> Outcome {
    let target = parse_one(&args.object, client.namespace())?;
    if args.goal != Goal::Deleted {
        if !target.is_reconciled() {
            let message = format!("{target} exists only in the store and has no state to wait for");
            return Err(Failure::usage(message).hint("only --for=deleted is possible"));
        }
        client.get_existing(&target).await?;
    }
    wait_for_all(client, out, &[target], &args.goal, client.wait_timeout(DEFAULT_TIMEOUT)).await
}
