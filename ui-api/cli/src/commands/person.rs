//! `hearth person`: invites people. All other changes are changes of their User.

use clap::{Args, Subcommand, ValueEnum};
use http::Method;
use serde_json::json;

use crate::client::{Client, JSON};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;

const USERS: &str = "/apis/hearth.dev/v1/users";

/// Invite people.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth person invite ben\n  hearth person invite ana --role admin --display-name Ana\n\nPeople are Users:\n  hearth get users\n  hearth edit user/ben\n  hearth delete user/ben"
)]
pub(super) struct Person {
    #[command(subcommand)]
    command: PersonCommand,
}

#[derive(Debug, Subcommand)]
enum PersonCommand {
    Invite(Invite),
}

/// Add a person if they are new, and print a link with which they choose their password.
///
/// The link also helps somebody who forgot their password. It replaces their earlier link.
#[derive(Debug, Args)]
struct Invite {
    /// Name of the account, in lower case.
    #[arg(value_name = "NAME")]
    name: String,
    /// Role of a new person [default: member].
    #[arg(long, value_enum, ignore_case = true)]
    role: Option<Role>,
    /// Name that other people see [default: NAME].
    #[arg(long, value_name = "TEXT")]
    display_name: Option<String>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Role {
    Admin,
    Member,
}

pub(super) async fn run(args: Person, client: &Client, out: &Output) -> Outcome {
    let PersonCommand::Invite(invite) = args.command;
    let name = &invite.name;
    hearth_kinds::user::check_name(name).map_err(Failure::usage)?;
    ensure_user(&invite, client, out).await?;
    let link =
        client.send(Method::POST, &format!("/hearth/v1/users/{name}/invite"), JSON, &json!({})).await?;
    out.line(link["url"].as_str().ok_or_else(|| Failure::new(Exit::Bug, "the server sent no link"))?);
    out.note(&format!(
        "Give this link to {name} only. It works once, within 7 days, and sets their password."
    ));
    if let Some(url) = link["urlByAddress"].as_str() {
        out.note(&format!("If their device does not find that name: {url}"));
    }
    Ok(Exit::Done)
}

async fn ensure_user(invite: &Invite, client: &Client, out: &Output) -> Result<(), Failure> {
    let name = &invite.name;
    let fields =
        [("role", invite.role.map(|role| format!("{role:?}"))), ("displayName", invite.display_name.clone())];
    let spec: serde_json::Map<_, _> =
        fields.into_iter().filter_map(|(field, value)| Some((field.to_owned(), value?.into()))).collect();
    match client.get(&format!("{USERS}/{name}")).await {
        Ok(user) => match spec.iter().find(|(field, value)| user["spec"][field] != **value) {
            Some((field, _)) => {
                Err(Failure::new(Exit::Conflict, format!("{name} exists with another {field}"))
                    .hint(format!("choose another name, or change it with `hearth edit user/{name}`")))
            }
            None => Ok(()),
        },
        Err(error) if error.is_not_found() => {
            let user = json!({ "apiVersion": "hearth.dev/v1", "kind": "User", "metadata": { "name": name }, "spec": spec });
            client.send(Method::POST, USERS, JSON, &user).await?;
            out.note(&format!("user/{name} created"));
            Ok(())
        }
        Err(error) => Err(error.into()),
    }
}
