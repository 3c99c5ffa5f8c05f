//! `hearth agent approve` and `hearth agent approver`.

use clap::Args;
use hearth_agent_client::Client;
use hearth_agent_client::approvals::{
    APPROVE_PATH, APPROVER_PATH, Approval, ApproverChange, Grant, LIST_PATH, Listing, WAIT_PATH,
};
use serde_json::json;

use super::mirror::failure;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, prompt};
use crate::resource::is_bare_name;

/// Review and approve pending changes.
#[derive(Debug, Args)]
pub(crate) struct Approve {
    /// Only approve changes for this app, or for this resource from the list. The namespace is optional.
    #[arg(value_name = "KIND/NAME")]
    object: Option<String>,
    /// Approve the resource's changes without prompting (except for SSH keys and Docker Swarm).
    #[arg(long, short, requires = "object")]
    yes: bool,
}

/// Set an admin's approval password for the dashboard.
#[derive(Debug, Args)]
pub(crate) struct Approver {
    /// The admin's username. The password is read from the terminal or standard input.
    name: String,
    /// Remove the password instead.
    #[arg(long)]
    remove: bool,
    /// Show what would be removed, without changing anything.
    #[arg(long, requires = "remove")]
    dry_run: bool,
}

pub(super) async fn approve(args: &Approve, agent: &Client, out: &Output) -> Outcome {
    let Listing { approved, mut pending, approvers } = agent.get(LIST_PATH).await.map_err(failure)?;
    out.add_fields(json!({ "approved": approved, "pending": pending, "approvers": approvers }));
    out.line(&format!("Approvers: {}", [vec!["root".to_owned()], approvers].concat().join(", ")));
    for (state, grants) in [("Approved", &approved), ("Waiting", &pending)] {
        for grant in grants {
            out.line(&format!("{state}: {}", describe(grant)));
        }
    }
    match &args.object {
        Some(app) if is_bare_name(app) => pending = select_of_app(app, pending, args.yes)?,
        Some(object) => match object.strip_prefix("app/") {
            Some(app) => pending = select_of_app(app, pending, args.yes)?,
            None => pending = select(object, pending, &approved)?,
        },
        None => {}
    }
    if pending.is_empty() {
        out.note("Nothing to approve.");
    } else if args.yes && pending.iter().any(Grant::needs_root) {
        // The server may have replaced the key since root last read the list.
        return Err(Failure::usage("--yes cannot approve SSH keys or Docker Swarm")
            .hint("run this in a terminal without --yes, and verify the key"));
    } else if !args.yes && !prompt::is_interactive(out) {
        return Err(Failure::usage("approval requires confirmation in a terminal")
            .hint("specify the resource and add --yes"));
    }
    let mut uids = Vec::new();
    for grant in pending {
        let description = describe(&grant);
        if !args.yes {
            out.message(&format!("\n{description}\nType yes to approve it, or press Enter to skip it:"));
            if prompt::read_line().await?.trim() != "yes" {
                continue;
            }
        }
        uids.push(grant.uid.clone());
        let approval = Approval { grants: vec![grant], password: None };
        agent.post::<_, ()>(APPROVE_PATH, &approval).await.map_err(failure)?;
        if out.is_json() {
            out.add_fields(agent.get(LIST_PATH).await.map_err(failure)?);
        }
        out.line(&format!("Approved: {description}"));
    }
    // The next command must not find the status from before.
    if agent.post(WAIT_PATH, &uids).await != Ok(true) {
        out.note("The server has not processed the approval yet, so a status may still show it as pending.");
    }
    Ok(Exit::Done)
}

pub(super) async fn change_approver(args: &Approver, agent: &Client, out: &Output) -> Outcome {
    if args.dry_run {
        out.add_fields(json!({ "name": args.name, "dryRun": true }));
        out.line(&format!("The approval password for {} would be removed, if one is set", args.name));
        return Ok(Exit::Done);
    }
    let mut change = ApproverChange { name: args.name.clone(), password: None };
    if !args.remove {
        let line = prompt::read_secret(&format!("Approval password for {}:", args.name), out).await?;
        change.password = Some(line.trim_end_matches(['\r', '\n']).to_owned());
    }
    agent.post::<_, ()>(APPROVER_PATH, &change).await.map_err(failure)?;
    out.add_fields(json!({ "name": args.name, "isApprover": !args.remove }));
    out.line(&format!(
        "{} the approval password for {}",
        if args.remove { "Removed" } else { "Set" },
        args.name
    ));
    Ok(Exit::Done)
}

/// The agent knows containers, not apps, and `photos-old-web` may belong to another app than `photos`. So a user has to
/// confirm each of these.
fn select_of_app(app: &str, mut pending: Vec<Grant>, is_confirmed: bool) -> Result<Vec<Grant>, Failure> {
    pending.retain(|Grant { object, .. }| match object.kind.as_str() {
        "Container" => object.name.strip_prefix(app).is_some_and(|rest| rest.starts_with('-')),
        kind => kind == "Exposure" && object.name == app,
    });
    match pending.first() {
        None => Err(Failure::new(Exit::NotFound, format!("the app {app} has no pending approvals"))
            .hint("specify one of the resources listed as Waiting")),
        Some(grant) if is_confirmed => {
            Err(Failure::usage("--yes approves a single resource, not a whole app").hint(format!(
                "omit --yes, or specify the resource as it is listed, such as {}",
                object_name(grant)
            )))
        }
        Some(_) => Ok(pending),
    }
}

/// The waiting grants of the object that a user named, with or without its namespace.
fn select(name: &str, pending: Vec<Grant>, approved: &[Grant]) -> Result<Vec<Grant>, Failure> {
    let has_name = |grant: &Grant| {
        let short = format!("{}/{}", grant.object.kind, grant.object.name);
        [object_name(grant), short].iter().any(|known| known.eq_ignore_ascii_case(name))
    };
    let (selected, others): (Vec<Grant>, Vec<Grant>) = pending.into_iter().partition(has_name);
    if selected.iter().any(|grant| object_name(grant) != object_name(&selected[0])) {
        return Err(Failure::usage(format!("{name} has pending approvals in several namespaces"))
            .hint("specify it as it is listed, including the namespace"));
    }
    if selected.is_empty() && !others.is_empty() && !approved.iter().any(has_name) {
        return Err(Failure::new(Exit::NotFound, format!("{name} has no pending approvals"))
            .hint("specify one of the resources listed as Waiting"));
    }
    Ok(selected)
}

fn object_name(Grant { object, .. }: &Grant) -> String {
    let namespace = object.namespace.as_ref().map(|namespace| format!("{namespace}/")).unwrap_or_default();
    format!("{}/{namespace}{}", object.kind.to_lowercase(), object.name)
}

/// The server chose the text. As one line of ASCII, it can neither hide a part of itself nor imitate other letters.
fn describe(grant: &Grant) -> String {
    escape(&format!("{}: {}", object_name(grant), grant.sentence()))
}

fn escape(text: &str) -> String {
    let escaped =
        |it: char| if matches!(it, '\'' | '"') { it.to_string() } else { it.escape_default().to_string() };
    String::from_iter(text.chars().map(escaped)).replace("  ", " \\u{20}")
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::{Exit, Grant, escape, select};

    #[test]
    fn escapes_what_could_mislead_but_no_quotes() {
        assert_eq!(escape("the server's \"disk\""), "the server's \"disk\"");
        assert_eq!(escape("a\n\u{430}  \\"), r"a\n\u{430} \u{20}\\");
    }

    #[test]
    fn namespace_may_be_left_out_unless_that_is_ambiguous() {
        let grant = |namespace: &str, name: &str| -> Grant {
            let object = json!({ "kind": "Container", "namespace": namespace, "name": name });
            from_value(json!({ "object": object, "uid": name, "privilege": "HostNetwork" })).unwrap()
        };
        let pending = vec![grant("household", "lamps"), grant("anna", "vpn"), grant("ben", "vpn")];
        let approved = [grant("household", "music")];
        for (name, expected) in [
            ("container/lamps", Ok(1)),
            ("container/ben/vpn", Ok(1)),
            ("container/music", Ok(0)),
            ("container/vpn", Err(Exit::Usage)),
            ("container/lamp", Err(Exit::NotFound)),
        ] {
            let selected = select(name, pending.clone(), &approved);
            assert_eq!(
                selected.map(|grants| grants.len()).map_err(|failure| failure.exit),
                expected,
                "{name}"
            );
        }
    }
}
