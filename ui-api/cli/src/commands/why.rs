//! `hearth why`: finds the root cause of an object's state and shows how to fix it.

use std::collections::HashSet;
#[cfg(feature = "simulation")]
use std::pin::Pin;

use clap::Args;
use hearth_api::controllers::InstallSlot;
use hearth_api::endpoints::diagnose::ListControllers;
use hearth_api::resource::namespace_flag;
use hearth_engine::{Key, Object};
use hearth_meta::duration;
use hearth_meta::node::MAIN;
use hearth_meta::{ObjectRef, Reason, ReasonClass};
use hearth_server::diagnose::overview::causes::{Objects, Step, is_stopping};
use hearth_server::diagnose::overview::{advise_on_memory, advise_on_port};
use serde_json::{Value, json};

use super::describe::{differences, differences_title, section, summary_line, time_until};
use super::{deviations, events, health, lan};
use crate::client::{ApiObject, Client, ClientError};
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Causes, Output, Style, paint, summary_word};
use crate::resource::{Target, parse_one};
use crate::wait::last_output::read_excerpts;
use crate::wait::status_text;
use crate::wait::tree::{ObjectTree, load_tree};

const MAX_EVENTS: usize = 3;

/// Explain why a resource is not ready and how to fix it.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth why photos")]
pub(super) struct Why {
    /// App name, or any resource as KIND/NAME.
    #[arg(required = true, value_name = "KIND/NAME", add = complete::objects())]
    object: Vec<String>,
}

pub(super) async fn run(args: Why, client: &Client, out: &Output) -> Outcome {
    print_reason(&args.object, client, out).await?;
    Ok(Exit::Done)
}

pub(crate) async fn print_reason(object: &[String], client: &Client, out: &Output) -> Result<(), Failure> {
    let target = parse_one(object, client.namespace())?;
    let object = client.get_existing(&target).await?;
    let start =
        Key::new(target.kind.kind, target.namespace.clone().unwrap_or_default(), &target.name).reference();
    let members = load_tree(client, object).await?;
    let object = &members.object;
    let (deviations, issues) = deviations::find_with_issues(&members, client, out).await?;
    let objects = load_causes(&start, &members, client).await?;
    let tree = objects.trace(&start);
    let (steps, root) = (&tree.steps, tree.root());
    // Ready objects are omitted, unless one of them is the only cause.
    let relevant: Vec<&Step<'_>> = steps
        .iter()
        .filter(|step| step.depth == 0 || !step.is_ready() || std::ptr::eq(*step, root))
        .collect();
    let causes = Vec::from_iter(relevant.iter().skip(1).map(|step| step_entry(step)));
    out.answer(json!({ "object": step_entry(&steps[0]), "causes": causes, "rootCause": step_entry(root) }));
    out.add_fields(json!({ "deviations": deviations, "issues": issues }));
    let mut first = headline(&steps[0], root, out).unwrap_or_else(|| summary_line(&target, object, out));
    if root.depth == 0 && is_stopping(object) {
        first = format!("{} is stopping", paint(Style::Bold, &target.to_string()));
    } else if steps[0].is_ready() && !deviations.is_empty() {
        first += ", but is not running as declared";
    } else if steps[0].is_ready() && !issues.is_empty() {
        first += ", but needs attention";
    }
    out.paragraph(&first).iter().for_each(|line| out.line(line));
    if relevant.len() > 1 {
        out.line("");
        let cause = message_of(root);
        let causes = if first.ends_with(&cause) { Causes::after(&cause) } else { Causes::default() };
        cause_tree(&relevant, root, causes, out).iter().for_each(|line| out.line(&format!("  {line}")));
    }
    section(deviations::TITLE, deviations, out);
    issues.iter().for_each(|issue| health::print_issue(issue, out));
    section(lan::TITLE, lan::describe(&target, object), out);
    print_details(root, steps[0].object, client, out).await?;
    // An update may be why the app fails, or why it does not run the version in its spec.
    if status_text::status_of(object).update.is_some() {
        section("Updates", status_text::details(&target, object, client.now()), out);
    }
    Ok(())
}

/// The first line of the output for an object (`KIND/NAME`), for assertions of `hearth test`.
#[cfg(feature = "simulation")]
pub fn answer_why(
    client: kube::Client,
    namespace: String,
    object: String,
) -> Pin<Box<dyn Future<Output = String> + Send>> {
    Box::pin(async move {
        let (out, captured) = Output::captured(None);
        match print_reason(&[object], &Client::in_process(client, &namespace), &out).await {
            Ok(()) => captured.stdout().lines().next().unwrap_or_default().to_owned(),
            Err(failure) => failure.message,
        }
    })
}

/// The object, its dependents, and everything that they wait for.
async fn load_causes(
    start: &ObjectRef,
    members: &ObjectTree,
    client: &Client,
) -> Result<Objects, ClientError> {
    let mut objects: Objects = members.objects().iter().map(|object| object.parsed.clone()).collect();
    let mut requested = HashSet::new();
    loop {
        let unknown = objects
            .trace(start)
            .steps
            .into_iter()
            .filter(|step| step.object.is_none())
            .map(|step| step.reference)
            .find(|reference| !requested.contains(reference));
        let Some(reference) = unknown else { return Ok(objects) };
        requested.insert(reference.clone());
        let Some(target) = Target::from_reference(&reference) else {
            objects.hide(reference);
            continue;
        };
        match client.find(&target).await {
            Err(error) if error.is_forbidden() => objects.hide(reference),
            found => found?.into_iter().for_each(|object| objects.insert(object.parsed)),
        }
    }
}

/// As `KIND/NAME`.
pub(super) fn name_of(reference: &ObjectRef) -> String {
    format!("{}/{}", reference.kind.to_lowercase(), reference.name)
}

/// For `-o json`. `blockedByHidden` is an object that it waits for and that the caller may not read.
fn step_entry(step: &Step<'_>) -> Value {
    let mut entry = json!(step.reference);
    entry["exists"] = step.object.is_some().into();
    entry["summary"] = json!(step.summary());
    for field in ["reason", "message", "differences", "nextTryAt"] {
        entry[field] = step.object.map(|object| object.status()[field].clone()).unwrap_or_default();
    }
    entry["blockedByHidden"] = json!(step.hidden_cause);
    entry
}

fn message_of(step: &Step<'_>) -> String {
    match &step.object {
        None => "does not exist".into(),
        Some(object) => object.common().message.as_deref().unwrap_or_default().to_owned(),
    }
}

/// `None` if the object is its own cause.
fn headline(requested: &Step<'_>, root: &Step<'_>, out: &Output) -> Option<String> {
    let summary = requested.summary().filter(|_| root.depth > 0)?;
    let (name, cause) =
        (paint(Style::Bold, &name_of(&requested.reference)), paint(Style::Bold, &name_of(&root.reference)));
    let summary = out.summary(summary.as_str());
    Some(match (&root.object, message_of(root)) {
        (None, _) => format!("{name} is {summary} because {cause} does not exist"),
        (Some(_), _) if root.is_ejected_cause() => format!("{name} is {summary} because {cause} is ejected"),
        (Some(_), _) if root.is_ready() => {
            format!(
                "{name} is {summary}: it waited for {cause}, which is Ready now, and continues automatically"
            )
        }
        (Some(_), empty) if empty.is_empty() => format!("{name} is {summary} because of {cause}"),
        (Some(_), message) => format!("{name} is {summary} because of {cause}: {message}"),
    })
}

/// The installs that hold a slot now. Only users who see every namespace may read them; for others, the
/// message of the status names what they may know.
async fn install_lines(client: &Client) -> Vec<String> {
    let controllers =
        client.call(ListControllers {}).await.into_iter().flat_map(|reports| reports.controllers);
    let line = |InstallSlot { object, since }| {
        let seconds = client.now().duration_since(since.0).as_secs();
        format!(
            "  {}/{} for {}",
            object.namespace.unwrap_or_default(),
            object.name,
            duration::format(seconds)
        )
    };
    let lines: Vec<String> = controllers.flat_map(|controller| controller.install_slots).map(line).collect();
    if lines.is_empty() { lines } else { [vec!["\nInstalls in progress:".to_owned()], lines].concat() }
}

/// The path to the root cause as a tree.
fn cause_tree(steps: &[&Step<'_>], root: &Step<'_>, mut causes: Causes, out: &Output) -> Vec<String> {
    let rows: Vec<(String, String)> = steps
        .iter()
        .enumerate()
        .map(|(number, step)| row(step, &branch_prefix(steps, number, out), root, &mut causes, out))
        .collect();
    out.name_rows(&rows, 2)
}

/// The tree lines before a step: a vertical line for every level that continues below it.
fn branch_prefix(steps: &[&Step<'_>], number: usize, out: &Output) -> String {
    let continues = |depth: usize| {
        let following = steps[number + 1..].iter().take_while(|later| later.depth >= depth);
        following.into_iter().any(|later| later.depth == depth)
    };
    let depth = steps[number].depth;
    let lines = (1..depth).map(|level| if continues(level) { out.symbol("│  ") } else { "   " });
    let branch = match depth {
        0 => "",
        _ if continues(depth) => out.symbol("├─ "),
        _ => out.symbol("└─ "),
    };
    lines.chain(std::iter::once(branch)).collect()
}

fn row(
    step: &Step<'_>,
    branch_prefix: &str,
    root: &Step<'_>,
    causes: &mut Causes,
    out: &Output,
) -> (String, String) {
    let summary = match (&step.object, step.summary()) {
        (None, _) => paint(Style::Error, "missing"),
        (Some(object), Some(summary)) => {
            out.summary(summary_word(object.status()).unwrap_or(summary.as_str()))
        }
        (Some(_), None) => "not reconciled yet".into(),
    };
    let message = if step.object.is_none() { String::new() } else { message_of(step) };
    let marker =
        if std::ptr::eq(step, root) { format!("   {} root cause", out.symbol("←")) } else { String::new() };
    let state = match causes.take_new(&message) {
        Some(message) => format!("{summary}  {message}"),
        None => summary,
    };
    (format!("{}{}", paint(Style::Dim, branch_prefix), name_of(&step.reference)), format!("{state}{marker}"))
}

fn fix_of(root: &Step<'_>, requested: Option<&Object>, reason: Option<Reason>) -> String {
    let is_placed =
        Target::from_reference(&root.reference).is_some_and(|it| it.kind.locality.is_on_one_machine());
    match (reason, root.object.map(Object::node).filter(|node| is_placed && *node != MAIN)) {
        _ if root.is_ejected_cause() => "Mount the disk with `hearth disk mount KIND/NAME`".into(),
        (Some(Reason::ApprovalRequired), Some(node)) => {
            format!("Run `sudo hearth agent approve` on machine {node}")
        }
        (Some(Reason::ApprovalRequired), None) if root.reference.kind == "SwarmMember" => {
            "Run `sudo hearth agent approve` on the main machine".into()
        }
        (Some(Reason::BackendUnavailable | Reason::AgentUnavailable), Some(node)) => {
            format!("Run `hearth doctor` to see what is wrong with machine {node}")
        }
        _ => root
            .object
            .and_then(|cause| advise_on_memory(cause).or_else(|| advise_on_port(cause, requested)))
            .unwrap_or_else(|| reason.map(Reason::fix).unwrap_or_default().to_owned()),
    }
}

fn print_advice(advice: &str, out: &Output) {
    out.add_fields(json!({ "advice": advice }));
    out.paragraph(&format!("\nNext step: {advice}")).iter().for_each(|line| out.line(line));
}

/// Differences, recent events and log of the root cause, and how to fix it.
async fn print_details(
    root: &Step<'_>,
    requested: Option<&Object>,
    client: &Client,
    out: &Output,
) -> Result<(), ClientError> {
    let Some(object) = &root.object.map(|object| ApiObject::from(object.to_value())) else {
        print_advice(
            &format!("Create {}, or change the resources that refer to it", name_of(&root.reference)),
            out,
        );
        return Ok(());
    };
    let now = client.now();
    let differences = differences(object, now, out);
    if !differences.is_empty() {
        out.line(&format!("\n{}:", differences_title(out)));
        differences.iter().for_each(|line| out.line(&format!("  {line}")));
    }
    let root_only = ObjectTree { object: object.clone(), dependents: Vec::new() };
    let recent = events::recent_events(&root_only, MAX_EVENTS, client, out).await?;
    if !recent.is_empty() && !root.is_ready() {
        out.line(&format!("\nRecent events for {}:", name_of(&root.reference)));
        recent.iter().for_each(|line| out.line(&format!("  {line}")));
    }
    for excerpt in read_excerpts(object, client).await {
        out.line(&format!("\n{}:", excerpt.title));
        excerpt.lines.iter().for_each(|line| out.line(&format!("  {line}")));
    }
    let reason = object.common().reason;
    if reason == Some(Reason::WaitingForInstallSlot) {
        install_lines(client).await.iter().for_each(|line| out.line(line));
    }
    let object_name = |object: &ObjectRef| {
        name_of(object) + &namespace_flag(object.namespace.as_deref(), client.namespace())
    };
    match (&root.hidden_cause, fix_of(root, requested, reason).as_str()) {
        (Some(hidden), _) => {
            print_advice(&format!("Ask an admin to run `hearth why {}`", object_name(hidden)), out);
        }
        (None, "") => {}
        (None, fix) => {
            print_advice(&fix.replace("KIND/NAME", &object_name(&root.reference)), out);
        }
    }
    if let Some(time) = &object.common().next_try_at {
        out.line(&format!("\nNext automatic attempt: {}", time_until(&time.0.to_string(), now)));
    } else if reason.is_some_and(|reason| reason.class() == ReasonClass::Retrying) {
        out.line("\nHearth will retry automatically");
    }
    Ok(())
}
