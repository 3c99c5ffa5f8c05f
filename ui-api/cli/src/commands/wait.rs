//! `hearth wait`: waits until an object reaches a state or fails.

use clap::Args;

use crate::client::Client;
use crate::complete;
use crate::exit::{Failure, Outcome};
use crate::output::Output;
use crate::resource::parse_one;
use crate::wait::{DEFAULT_TIMEOUT, Goal, wait_for_all};

/// Wait until a resource is ready, deleted or in another state.
///
/// Fails after 2 minutes without progress (see --timeout), or as soon as the resource fails or needs your action.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth wait app/photos --for=ready --timeout 120s\n  hearth wait app/photos --for=deleted\n  hearth wait app/photos --for=condition=Healthy\n  hearth wait app/photos --for=NeedsYou"
)]
pub(super) struct Wait {
    /// App name, or any resource as KIND/NAME.
    #[arg(required = true, value_name = "KIND/NAME", add = complete::objects())]
    object: Vec<String>,
    /// State to wait for: ready, deleted, a summary such as Degraded, or condition=NAME[=STATUS].
    #[arg(long = "for", value_name = "STATE", default_value = "ready", value_parser = Goal::parse)]
    goal: Goal,
}

pub(super) async fn run(args: Wait, client: &Client, out: &Output) -> Outcome {
    let target = parse_one(&args.object, client.namespace())?;
    if args.goal != Goal::Deleted {
        if !target.has_summary() {
            let message = format!("{target} has no status to wait for");
            return Err(Failure::usage(message).hint("only --for=deleted is supported"));
        }
        client.get_existing(&target).await?;
    }
    wait_for_all(client, out, &[target], &args.goal, client.wait_timeout(DEFAULT_TIMEOUT)).await
}
