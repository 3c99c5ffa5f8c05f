//! `hearth history`: who changed the spec of an object, or of any object, when and how; or when problems began and ended.

use clap::Args;
use hearth_api::changes::{Change, HistoryPageQuery};
use hearth_api::endpoints::diagnose::{
    ListClusterObjectHistory, ListHistory, ListObjectHistory, ListProblems,
};
use hearth_meta::{ObjectRef, Timestamp};
use serde_json::{Value, json};

use super::why::name_of;
use crate::client::{Client, parse_answer, split_differences};
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::table::age;
use crate::output::{Output, Style, paint, text_diff};
use crate::resource::{Target, parse_one};

/// Differences shown per change without `--full`.
const MAX_DIFFERENCES: usize = 5;

/// Show who changed what and when, newest first.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth history\n  hearth history app/photos\n  hearth history app/photos --full\n  hearth history --problems"
)]
pub(super) struct History {
    /// App name, or any resource as KIND/NAME, even a deleted one [default: all resources that you can read, in all
    /// namespaces].
    #[arg(value_name = "KIND/NAME", add = complete::objects())]
    object: Vec<String>,
    /// Number of changes to show if no resource is specified.
    #[arg(long, value_name = "COUNT", default_value_t = 20, conflicts_with = "object")]
    limit: usize,
    /// Include changes made by controllers if no resource is specified.
    #[arg(long, conflicts_with = "object")]
    controllers: bool,
    /// Show when each problem in the last 7 days started and was resolved.
    #[arg(long, conflicts_with_all = ["object", "limit", "controllers", "full"])]
    problems: bool,
    /// Show all fields of every change.
    #[arg(long)]
    full: bool,
    /// Output format. For a single resource, JSON includes each generation's full spec.
    #[arg(long = "output", short, value_name = "json", value_parser = is_json, num_args = 1)]
    output: Option<bool>,
}

fn is_json(text: &str) -> Result<bool, String> {
    if text == "json" { Ok(true) } else { Err("the only supported format is json".into()) }
}

pub(super) async fn run(args: History, client: &Client, out: &Output) -> Outcome {
    if args.problems {
        return print_problems(&args, client, out).await;
    }
    let (rows, has_more) = if args.object.is_empty() {
        latest_rows(&args, client).await?
    } else {
        (rows(&parse_one(&args.object, client.namespace())?, client).await?, false)
    };
    if args.output == Some(true) {
        out.json(&json!({ "items": rows }));
        return Ok(Exit::Done);
    }
    for row in rows.iter().rev() {
        let (change, differences) = split_differences::<Change>(row)?;
        print_heading(&change, parse_answer(&row["object"]).ok(), client, out);
        let is_first = change.verb == "create";
        let limit = if args.full { differences.len() } else { MAX_DIFFERENCES };
        differences
            .iter()
            .take(limit)
            .flat_map(|d| difference_lines(d, is_first, args.full, out))
            .for_each(|line| out.line(&format!("    {line}")));
        if differences.len() > limit {
            out.line(&format!("    and {} more; show them with --full", differences.len() - limit));
        }
    }
    if has_more {
        out.note("there are older changes; show more with --limit COUNT");
    }
    Ok(Exit::Done)
}

async fn print_problems(args: &History, client: &Client, out: &Output) -> Outcome {
    let answer = client.call_raw(ListProblems {}).await?;
    if args.output == Some(true) {
        out.json(&answer.json);
        return Ok(Exit::Done);
    }
    let items = answer.parse()?.items;
    if items.is_empty() {
        out.note("no problems in the last 7 days");
    }
    for problem in items {
        let since = problem.since.as_str();
        let end = problem.resolved_at.as_deref().and_then(|end| end.parse::<Timestamp>().ok());
        let state = end.map_or_else(
            || "not resolved yet".to_owned(),
            |end| format!("resolved after {}", age(since, end)),
        );
        out.line(&paint(Style::Bold, &problem.title));
        out.line(&format!("    started {} ago, {state}", age(since, client.now())));
        if !problem.affects.is_empty() {
            let names = Vec::from_iter(problem.affects.iter().map(name_of)).join(", ");
            out.wrap(&format!("affects {names}"), 4).iter().for_each(|line| out.line(&format!("    {line}")));
        }
    }
    Ok(Exit::Done)
}

/// The latest changes of all objects, oldest first, and whether there are older ones.
async fn latest_rows(args: &History, client: &Client) -> Result<(Vec<Value>, bool), Failure> {
    let (mut rows, mut next) = (Vec::new(), None);
    loop {
        let query = HistoryPageQuery { limit: None, next, controllers: args.controllers };
        let page = client.call_raw(ListHistory { query }).await?.json;
        rows.extend(page["items"].as_array().into_iter().flatten().cloned());
        next = page["continue"].as_str().map(str::to_owned);
        if next.is_none() || rows.len() > args.limit {
            break;
        }
    }
    let has_more = rows.len() > args.limit;
    Ok((rows.into_iter().take(args.limit).rev().collect(), has_more))
}

/// Every change of the spec, oldest first. Works for deleted objects as well.
pub(super) async fn rows(target: &Target, client: &Client) -> Result<Vec<Value>, Failure> {
    let (plural, name) = (target.kind.plural.to_owned(), target.name.clone());
    let history = match target.namespace.clone() {
        Some(namespace) => client.call_raw(ListObjectHistory { plural, namespace, name }).await,
        None => client.call_raw(ListClusterObjectHistory { plural, name }).await,
    };
    match history {
        Ok(history) => Ok(history.json["items"].as_array().cloned().unwrap_or_default()),
        Err(error) if error.is_not_found() => Err(client.not_found(target).await),
        Err(error) => Err(error.into()),
    }
}

fn print_heading(change: &Change, object: Option<ObjectRef>, client: &Client, out: &Output) {
    let Change { at, generation, verb, actor, source, .. } = change;
    let subject = match object.as_ref().and_then(Target::from_reference) {
        Some(target) => format!("{target}{}", target.namespace_flag(client.namespace())),
        None => format!("generation {generation}"),
    };
    let subject = paint(Style::Bold, &subject);
    let verb = match verb.as_str() {
        "create" => "created",
        "update" => "changed",
        "delete" => "deletion requested",
        other => other,
    };
    out.line(&format!("{subject}  {verb} by {actor} ({source}), {} ago at {at}", age(at, client.now())));
}

/// One changed field. The first generation has no previous values to show.
fn difference_lines(difference: &Value, is_first: bool, full: bool, out: &Output) -> Vec<String> {
    let field = difference["field"].as_str().unwrap_or_default();
    let (observed, desired) = (difference["observed"].as_str(), difference["desired"].as_str());
    let has_lines = [observed, desired].iter().flatten().any(|text| text.contains('\n'));
    match (has_lines, observed, desired) {
        (true, None, Some(desired)) if !full => vec![format!("{field}  {} lines", desired.lines().count())],
        (true, ..) => {
            let lines = text_diff::changed_lines(observed.unwrap_or_default(), desired.unwrap_or_default());
            std::iter::once(field.to_owned())
                .chain(lines.into_iter().map(|line| format!("  {line}")))
                .collect()
        }
        (false, None, Some(desired)) if is_first => vec![format!("{field}  {desired}")],
        _ => vec![format!(
            "{field}  {} {} {}",
            observed.unwrap_or("unset"),
            out.symbol("→"),
            desired.unwrap_or("unset")
        )],
    }
}
