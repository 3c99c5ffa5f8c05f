//! What `hearth install` prints about a plan, and what it asks on a terminal.

use std::collections::BTreeMap;

use hearth_api::install::{Conflict, Grant, InstallPlan, MachineChoice, PlanRequest};
use hearth_api::usage::Capacity;
use hearth_charts::package::{Need, PACKAGE_FILE, Question, QuestionType};
use hearth_kinds::AppStatus;
use hearth_kinds::access::{Access, Audience};
use hearth_meta::node::{ANY, MAIN};
use hearth_meta::quantity::{format_binary_size, format_size, parse_bytes};
use hearth_meta::{Summary, Text};
use serde_json::json;

use crate::exit::Failure;
use crate::output::{Output, Style, one_line, paint, prompt};

/// If an app has more questions, only the required ones are asked. The plan lists all.
const MAX_PROMPTS: usize = 7;

/// What every installation does. It leaves nothing to decide.
const ROUTINE_EFFECTS: [&str; 3] = ["ImageIsPulled", "DataDirectoryIsCreated", "ContainerIsCreated"];

/// How much of a plan is printed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Detail {
    /// What the user decides on or must know.
    Decisions,
    /// Also the routine effects, and what each further grant would allow.
    Everything,
}

/// Each decision is printed with the flag that changes it.
pub(crate) fn print_plan(plan: &InstallPlan, request: &PlanRequest, detail: Detail, out: &Output) {
    out.add_fields(json!({ "plan": without_passwords(plan) }));
    out.line(&heading(plan));
    let is_full = detail == Detail::Everything;
    let section = |title: &str, lines: Vec<String>| match lines.as_slice() {
        [] => {}
        [line] => out.line(&format!("{title} {line}")),
        lines => {
            out.line(title);
            lines.iter().for_each(|line| out.line(&format!("  {line}")));
        }
    };
    let grants = |is_granted| plan.grants.iter().filter(move |grant| grant.is_granted == is_granted);
    let conflict = |Conflict { requested, holder, proposed, .. }: &Conflict| {
        format!("{requested} is used by {holder}, so this app will use {proposed}")
    };
    section(
        "Questions:",
        plan.questions.iter().flat_map(|question| question_lines(question, &request.answers)).collect(),
    );
    section("Who can open it:", plan.app.spec.access.iter().map(access_line).collect());
    section("Granted:", grants(true).flat_map(grant_lines).collect());
    let approvals =
        grants(true).filter(|grant| needs_approval(&grant.permissions)).map(|grant| grant.id.clone());
    section("Also needs approval (`sudo hearth agent approve`):", approvals.collect());
    let offers = if is_full {
        grants(false).flat_map(grant_lines).collect()
    } else {
        grants(false).map(offer_line).collect()
    };
    section("Not granted:", offers);
    section("Conflicts:", plan.conflicts.iter().map(conflict).collect());
    let unknown = plan.effects_unknown.iter().map(|reason| format!("unknown: {reason}"));
    let is_routine = |effect: &Text| effect.code().is_some_and(|code| ROUTINE_EFFECTS.contains(&code));
    let effects = plan.effects.iter().filter(|effect| is_full || !is_routine(effect));
    section("Effects:", effects.map(ToString::to_string).chain(unknown).collect());
    section("Machine:", plan.machines.iter().map(|it| machine_line(it, chosen_machine(plan))).collect());
    let notes = plan.notes.iter().filter(|note| !plan.warnings.contains(note));
    section("Notes:", notes.map(ToString::to_string).chain(files_note(request)).collect());
    section("Warnings:", plan.warnings.iter().map(ToString::to_string).collect());
}

fn needs_approval(permissions: &hearth_kinds::permissions::Permissions) -> bool {
    let container = json!({
        "hostNetwork": permissions.host_network,
        "capabilities": Vec::from_iter(permissions.capabilities.iter().map(|grant| &grant.name)),
        "devices": Vec::from_iter(permissions.devices.iter().map(|grant| &grant.path)),
    });
    !hearth_agent_client::approvals::privileges("Container", &container).is_empty()
}

/// The plan for `-o json`, which ends up in the logs of scripts.
fn without_passwords(plan: &InstallPlan) -> InstallPlan {
    let mut plan = InstallPlan { secrets: Vec::new(), first_sign_in: None, ..plan.clone() };
    let passwords = plan.questions.iter_mut().filter(|question| question.r#type == QuestionType::Password);
    passwords.for_each(|question| question.default.clear());
    plan
}

pub(super) fn chosen_machine(plan: &InstallPlan) -> &str {
    plan.app.spec.node.as_deref().unwrap_or(MAIN)
}

fn joined_machine(plan: &InstallPlan) -> Option<&str> {
    Some(chosen_machine(plan)).filter(|name| ![MAIN, ANY].contains(name))
}

fn machine_line(MachineChoice { name, obstacle, .. }: &MachineChoice, chosen: &str) -> String {
    let obstacle = obstacle.as_ref().map(|obstacle| format!(": {obstacle}")).unwrap_or_default();
    let flag = if name == chosen { "(chosen)".into() } else { paint(Style::Dim, &format!("--node {name}")) };
    format!("{name}{obstacle}  {flag}")
}

fn access_line(access: &Access) -> String {
    let who = match access.who {
        Audience::Everyone => "Everyone on your local network".to_owned(),
        Audience::Household => "Signed-in users".to_owned(),
        Audience::People => [access.people.as_slice(), &["admins".to_owned()]].concat().join(", "),
    };
    let when = if access.pending_setup().is_some() { ", once it is set up" } else { "" };
    format!("{who}{when}  {}", paint(Style::Dim, "--access everyone|household|NAME,..."))
}

/// The app's title, with what it needs and what the machine has.
fn heading(plan: &InstallPlan) -> String {
    let needed = plan.memory.as_deref().and_then(|memory| parse_bytes(memory).ok()).map(i64::unsigned_abs);
    let memory = plan.memory_capacity.map(|Capacity { free_bytes, .. }| {
        let warning = if needed > Some(free_bytes) { " (not enough)" } else { "" };
        format!("{} of memory{warning}", format_binary_size(free_bytes))
    });
    let disk = plan.disk_capacity.map(|disk| format!("{} of disk space", format_size(disk.free_bytes)));
    let free = Vec::from_iter(memory.into_iter().chain(disk)).join(" and ");
    let machine = joined_machine(plan).unwrap_or("the server");
    let facts = [
        needed.map(|bytes| format!("needs {} of memory", format_binary_size(bytes))),
        (!free.is_empty()).then(|| format!("{machine} has {free} free")),
    ];
    let facts = Vec::from_iter(facts.into_iter().flatten()).join("; ");
    if facts.is_empty() { plan.title.clone() } else { format!("{}: {facts}", plan.title) }
}

/// A compose file can name any file of its folder, which may be a home or download folder.
pub(crate) fn files_note(request: &PlanRequest) -> Option<String> {
    let read = request.files.iter().filter(|(name, text)| *name != PACKAGE_FILE && !text.is_empty());
    let names: Vec<&str> = read.map(|(name, _)| name.as_str()).collect();
    (!names.is_empty())
        .then(|| format!("The app can read these files next to its Compose file: {}", names.join(", ")))
}

pub(crate) fn question_lines(question: &Question, answers: &BTreeMap<String, String>) -> Vec<String> {
    let answer = answers.get(&question.name).unwrap_or(&question.default);
    let shown = if question.r#type == QuestionType::Password { "..." } else { answer };
    let flag = paint(Style::Dim, &format!("--set {}={shown}", question.name));
    let help = question.help.iter().map(|help| format!("  {help}"));
    [format!("{}  {flag}", title_of(question))].into_iter().chain(help).collect()
}

fn title_of(question: &Question) -> String {
    let choices: Vec<&str> = question.choices.iter().map(|choice| choice.value.as_str()).collect();
    if choices.is_empty() {
        question.title.clone()
    } else {
        format!("{} ({})", question.title, choices.join(", "))
    }
}

pub(crate) fn grant_lines(grant: &Grant) -> [String; 2] {
    let mut flag = format!("--{} {}", if grant.is_granted { "deny" } else { "grant" }, grant.id);
    if grant
        .permissions
        .ports
        .iter()
        .any(|port| port.reach == Some(hearth_kinds::permissions::PortReach::Home))
    {
        flag += &format!(", or --grant {}:everybody to open it to the internet", grant.id);
    }
    let obstacle = grant.obstacle.as_ref().map(|obstacle| format!(" ({obstacle})")).unwrap_or_default();
    [grant.sentence.to_string(), format!("  {}{obstacle}  {}", grant.reason, paint(Style::Dim, &flag))]
}

/// A grant that the app does not get. Its ID comes first, because the package has chosen the reason.
fn offer_line(grant: &Grant) -> String {
    let obstacle = grant.obstacle.as_ref().map(|obstacle| format!(" ({obstacle})")).unwrap_or_default();
    format!("--grant {}  {}{obstacle}", grant.id, grant.reason)
}

/// The address and the first sign-in.
pub(super) fn print_first_steps(plan: &InstallPlan, status: &AppStatus, is_url_shown: bool, out: &Output) {
    out.add_fields(json!({ "url": status.url, "port": status.port, "firstSignIn": plan.first_sign_in }));
    let first = plan.first_sign_in.clone().unwrap_or_default();
    let ports: Vec<String> =
        plan.app.spec.permissions.ports.iter().map(|port| port.host_port.to_string()).collect();
    // Until its image is known, an app without pages also has a URL.
    let url = status
        .url
        .as_deref()
        .filter(|_| plan.app.spec.main_port.is_some() || status.common.summary == Some(Summary::Ready));
    let address = match (url, status.port) {
        (Some(url), Some(port)) if status.name_unpublished => {
            format!("port {port} on this server; other devices cannot resolve {url} yet")
        }
        (Some(url), Some(port)) if !plan.app.spec.secure_context => {
            format!("{url}, or port {port} on this server")
        }
        (Some(url), _) => url.to_owned(),
        _ if plan.app.spec.main_port.is_none() && !ports.is_empty() => {
            format!("port {} on {}", ports.join(", "), joined_machine(plan).unwrap_or("this server"))
        }
        _ => "see `hearth get apps`".to_owned(),
    };
    let port = status.port.filter(|_| !plan.app.spec.secure_context);
    let address = if is_url_shown {
        ("Also at:", port.map(|port| format!("port {port} on this server")))
    } else {
        ("Address:", Some(address))
    };
    for (label, value) in [address, ("User:", first.user), ("Password:", first.password)] {
        value.iter().for_each(|value| out.line(&format!("{label:<10}{value}")));
    }
    first.note.iter().for_each(|note| out.line(note));
    setup_steps(plan, url.is_some() || plan.app.spec.main_port.is_some())
        .iter()
        .for_each(|step| out.line(step));
    if let Some(grant) = plan.app.spec.permissions.folders.first() {
        let name = grant.folder.split('/').next().unwrap_or_default();
        out.note(&format!(
            "`hearth get folders` shows where to put your files; to use an existing directory instead, run \
             `hearth set folder/{name} spec.path=DIRECTORY`"
        ));
    }
    for name in plan.secrets.iter().filter_map(|secret| secret.metadata.name.as_ref()) {
        out.note(&format!("the app's passwords are stored in secret/{name}"));
    }
}

fn setup_steps(plan: &InstallPlan, has_web_ui: bool) -> Vec<String> {
    let Some(setup) = plan.app.spec.access.as_ref().and_then(Access::pending_setup) else {
        return Vec::new();
    };
    let sign_in = match &setup.by {
        Some(name) => format!("Open the app in a browser, and sign in to Hearth as {name} first."),
        None => "Open the app in a browser, and sign in to Hearth first, either as an admin or with the link from `hearth dashboard`."
            .to_owned(),
    };
    let name = plan.app.metadata.name.as_deref().unwrap_or_default();
    let namespace = plan.app.metadata.namespace.as_deref().filter(|it| *it != hearth_kinds::HOUSEHOLD);
    let flag = namespace.map(|namespace| format!(" -n {namespace}")).unwrap_or_default();
    let confirm =
        format!("Once it is set up, give other users access with `hearth confirm-setup {name}{flag}`.");
    let is_reachable = has_web_ui || plan.app.spec.permissions.has_tcp_ports();
    has_web_ui.then_some(sign_in).into_iter().chain(is_reachable.then_some(confirm)).collect()
}

/// Required grants are approved with the whole plan.
pub(super) async fn ask_grants(
    plan: &InstallPlan,
    request: &mut PlanRequest,
    out: &Output,
) -> Result<(), Failure> {
    for grant in plan.grants.iter().filter(|grant| grant.need != Need::Required && grant.obstacle.is_none()) {
        if !request.grants.contains_key(&grant.id) {
            let question = grant_question(&grant.reason, &grant.sentence);
            request.grants.insert(grant.id.clone(), ask_yes_or_no(&question, grant.is_granted, out).await?);
        }
    }
    Ok(())
}

/// Hearth's own words come last, so that the package's reason cannot push them off the screen.
pub(crate) fn grant_question(reason: &str, sentence: &str) -> String {
    format!("{}.\n  {} Allow it?", one_line(reason.trim()), one_line(sentence))
}

pub(super) async fn ask_questions(
    plan: &InstallPlan,
    request: &mut PlanRequest,
    out: &Output,
) -> Result<(), Failure> {
    for question in
        plan.questions.iter().filter(|question| question.required || plan.questions.len() <= MAX_PROMPTS)
    {
        if !request.answers.contains_key(&question.name) {
            request.answers.insert(question.name.clone(), ask_question(question, out).await?);
        }
    }
    Ok(())
}

/// Returns whether there were any.
pub(super) async fn ask_rejected_questions(
    plan: &InstallPlan,
    request: &mut PlanRequest,
    out: &Output,
) -> Result<bool, Failure> {
    let mut has_asked = false;
    for question in &plan.questions {
        let field = format!("answers.{}", question.name);
        if let Some(problem) = plan.problems.iter().find(|problem| problem.field == field) {
            out.message(&format!("{}: {}", question.title, problem.message));
            request.answers.insert(question.name.clone(), ask_question(question, out).await?);
            has_asked = true;
        }
    }
    Ok(has_asked)
}

pub(crate) async fn ask_question(question: &Question, out: &Output) -> Result<String, Failure> {
    let help = question.help.as_ref().map(|help| format!("\n  {help}")).unwrap_or_default();
    let text = format!("{}{help}", title_of(question));
    let line = match question.r#type {
        QuestionType::Boolean => {
            return Ok(ask_yes_or_no(&text, question.default == "true", out).await?.to_string());
        }
        QuestionType::Password => prompt::read_secret(&text, out).await?,
        _ => {
            out.message(&format!("{text} [{}]", question.default));
            prompt::read_line().await?
        }
    };
    Ok(Some(answer_in(&line)?).filter(|answer| !answer.is_empty()).unwrap_or(&question.default).to_owned())
}

pub(crate) async fn ask_yes_or_no(question: &str, default: bool, out: &Output) -> Result<bool, Failure> {
    loop {
        out.message(&format!("{question} {}", if default { "[Y/n]" } else { "[y/N]" }));
        match answer_in(&prompt::read_line().await?)?.trim().to_lowercase().as_str() {
            "" => return Ok(default),
            "y" | "yes" => return Ok(true),
            "n" | "no" => return Ok(false),
            _ => {}
        }
    }
}

/// The end of the input (Ctrl+D) is no approval of the default.
fn answer_in(line: &str) -> Result<&str, Failure> {
    line.strip_suffix('\n').ok_or_else(|| Failure::usage("nothing was installed"))
}

#[cfg(test)]
mod tests {
    #[test]
    fn reason_cannot_replace_what_is_granted() {
        let question = super::grant_question("a\nIt is harmless", "It can read.");
        assert_eq!(question, "a\\nIt is harmless.\n  It can read. Allow it?");
    }
}
