//! `hearth agent approve` and `hearth agent approver`.

use clap::Args;
use hearth_agent_client::Client;
use hearth_agent_client::approvals::{
    APPROVE_PATH, APPROVER_PATH, Approval, ApproverChange, Grant, LIST_PATH, Listing,
};

use super::mirror::failure;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::prompt;

/// Show the grants that need approval, and approve them one by one.
#[derive(Debug, Args)]
pub(crate) struct Approve {
    /// Only the grants of this object, as the list names it.
    #[arg(value_name = "KIND/NAME")]
    object: Option<String>,
    /// Approve the grants of that object without asking, except SSH keys.
    #[arg(long, short, requires = "object")]
    yes: bool,
}

/// Set the password with which an admin approves grants in the dashboard.
#[derive(Debug, Args)]
pub(crate) struct Approver {
    /// Name of the admin. The password is read from the terminal or standard input.
    name: String,
    /// Remove the password instead.
    #[arg(long)]
    remove: bool,
}

pub(super) async fn approve(args: &Approve, agent: &Client, out: &Output) -> Outcome {
    let Listing { approved, mut pending, approvers } = agent.get(LIST_PATH).await.map_err(failure)?;
    out.line(&format!("Approvers: {}", [vec!["root".to_owned()], approvers].concat().join(", ")));
    for (state, grants) in [("Approved", &approved), ("Waiting", &pending)] {
        for grant in grants {
            out.line(&format!("{state}: {}", describe(grant)));
        }
    }
    pending.retain(|grant| args.object.as_ref().is_none_or(|object| *object == object_name(grant)));
    if pending.is_empty() {
        out.note("Nothing to approve.");
    } else if args.yes && pending.iter().any(Grant::needs_root) {
        // The server may have replaced the key since root last read the list.
        return Err(Failure::usage("--yes does not approve SSH keys")
            .hint("run this on a terminal without --yes, and compare the key"));
    } else if !args.yes && !prompt::is_interactive(out) {
        return Err(Failure::usage("approving needs confirmation on a terminal")
            .hint("name the object, and add --yes"));
    }
    for grant in pending {
        let description = describe(&grant);
        if !args.yes {
            out.message(&format!("\n{description}\nType yes to approve it, or press Enter to skip it:"));
            if prompt::read_line().await?.trim() != "yes" {
                continue;
            }
        }
        let approval = Approval { grants: vec![grant], password: None };
        agent.post::<_, ()>(APPROVE_PATH, &approval).await.map_err(failure)?;
        out.line(&format!("Approved: {description}"));
    }
    Ok(Exit::Done)
}

pub(super) async fn change_approver(args: &Approver, agent: &Client, out: &Output) -> Outcome {
    let mut change = ApproverChange { name: args.name.clone(), password: None };
    if !args.remove {
        let line = prompt::read_secret(&format!("Approval password of {}:", args.name), out).await?;
        change.password = Some(line.trim_end_matches(['\r', '\n']).to_owned());
    }
    agent.post::<_, ()>(APPROVER_PATH, &change).await.map_err(failure)?;
    out.line(&format!(
        "{} the approval password of {}",
        if args.remove { "Removed" } else { "Set" },
        args.name
    ));
    Ok(Exit::Done)
}

fn object_name(Grant { object, .. }: &Grant) -> String {
    let namespace = object.namespace.as_ref().map(|namespace| format!("{namespace}/")).unwrap_or_default();
    format!("{}/{namespace}{}", object.kind.to_lowercase(), object.name)
}

/// The server chose the text. As one line of ASCII, it can neither hide a part of itself nor imitate other letters.
fn describe(grant: &Grant) -> String {
    let text = format!("{}: {}", object_name(grant), grant.sentence()).escape_default().to_string();
    text.replace("  ", " \\u{20}")
}
