//! `hearth top`: the current CPU and memory usage of containers, and with `--last` the [`history`] of usage.

use std::collections::HashMap;
use std::time::Duration;

use clap::{Args, ValueEnum};
use serde_json::{Value, json};

use crate::client::Client;
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::output::table::Table;
use crate::resource::{encode, parse_one};
use crate::wait::progress::bytes;

mod history;

const USAGE_PATH: &str = "/hearth/v1/usage";
/// CPU usage is computed from two samples.
const SAMPLE_INTERVAL: Duration = Duration::from_secs(1);

/// Show the CPU and memory usage of containers, highest first, or what apps and the machine have used.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth top\n  hearth top app/photos\n  hearth top -A --sort memory\n  hearth top -A --last day\n  hearth top app/photos --last month"
)]
pub(super) struct Top {
    /// Show only the app of this name, or container/NAME.
    #[arg(value_name = "KIND/NAME", add = complete::objects())]
    object: Vec<String>,
    /// Show containers of all namespaces.
    #[arg(short = 'A', long)]
    all_namespaces: bool,
    /// Sort by this column.
    #[arg(long, value_enum, default_value_t, value_name = "cpu|memory", hide_possible_values = true)]
    sort: Sort,
    /// Show averages and graphs of processor, memory, disk and network over this period; a month is 30 days.
    #[arg(long, value_enum, value_name = "hour|day|month", hide_possible_values = true)]
    last: Option<history::Period>,
    /// Output format.
    #[arg(short, long, value_name = "json", hide_possible_values = true)]
    output: Option<OutputFormat>,
}

#[derive(Clone, Copy, Debug, Default, ValueEnum)]
enum Sort {
    #[default]
    Cpu,
    Memory,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum OutputFormat {
    Json,
}

struct ContainerUsage {
    namespace: String,
    name: String,
    /// Thousandths of a processor, unless one of the two samples is missing.
    millicpus: Option<u64>,
    memory: Option<u64>,
    /// Why the usage is unknown.
    unknown: Option<String>,
}

pub(super) async fn run(args: Top, client: &Client, out: &Output) -> Outcome {
    let only = match args.object.as_slice() {
        [] => None,
        words => Some(parse_one(words, client.namespace())?),
    };
    if let Some(target) = &only {
        if !["App", "Container"].contains(&target.kind.kind) {
            let message = format!("the usage of {target} is not measured; name an app or a container");
            return Err(Failure::usage(message));
        }
        client.get_existing(target).await?;
    }
    if let Some(period) = args.last {
        return history::run(period, &args, only.as_ref(), client, out).await;
    }
    let is_selected = |item: &Value| match &only {
        Some(target) => {
            let field = if target.kind.kind == "App" { "app" } else { "name" };
            item["namespace"].as_str() == target.namespace.as_deref() && item[field] == *target.name
        }
        None => args.all_namespaces || item["namespace"] == *client.namespace(),
    };
    let namespace =
        only.as_ref().and_then(|target| target.namespace.as_deref()).unwrap_or(client.namespace());
    let path = match args.all_namespaces {
        true => USAGE_PATH.to_owned(),
        false => format!("{USAGE_PATH}?namespace={}", encode(namespace)),
    };
    let first = client.get(&path).await?;
    tokio::time::sleep(SAMPLE_INTERVAL).await;
    let second = client.get(&path).await?;
    let mut usages = usage_between(&first, &second);
    let selected: Vec<bool> = items(&second).map(is_selected).collect();
    let mut number = 0;
    usages.retain(|_| {
        number += 1;
        selected[number - 1]
    });
    match args.sort {
        Sort::Cpu => usages.sort_by_key(|usage| std::cmp::Reverse((usage.millicpus, usage.memory))),
        Sort::Memory => usages.sort_by_key(|usage| std::cmp::Reverse((usage.memory, usage.millicpus))),
    }
    if args.output.is_some() {
        let items: Vec<Value> = usages.iter().map(to_json).collect();
        out.json(&json!({ "items": items }));
    } else if usages.is_empty() {
        out.note("no running containers found");
    } else {
        table(&usages, args.all_namespaces).lines(out).iter().for_each(|line| out.line(line));
    }
    usages.iter().filter_map(|usage| Some((usage, usage.unknown.as_ref()?))).for_each(|(usage, why)| {
        out.note(&format!("container/{}: {why}", usage.name));
    });
    Ok(Exit::Done)
}

fn items(answer: &Value) -> impl Iterator<Item = &Value> {
    answer["items"].as_array().into_iter().flatten()
}

/// The usage of each container between two samples.
fn usage_between(first: &Value, second: &Value) -> Vec<ContainerUsage> {
    let id = |item: &Value| (item["namespace"].to_string(), item["name"].to_string());
    let before: HashMap<_, _> = items(first).map(|item| (id(item), item)).collect();
    let usage_of = |item: &Value| {
        let text = |field: &str| item[field].as_str().unwrap_or_default().to_owned();
        let millicpus = before.get(&id(item)).and_then(|before| {
            let since = |field: &str| item[field].as_u64()?.checked_sub(before[field].as_u64()?);
            // The counter starts at zero again when a container restarts.
            since("processorNanos")?.saturating_mul(1000).checked_div(since("atNanos")?)
        });
        ContainerUsage {
            namespace: text("namespace"),
            name: text("name"),
            millicpus,
            memory: item["memoryBytes"].as_u64(),
            unknown: item["unknown"].as_str().map(str::to_owned),
        }
    };
    items(second).map(usage_of).collect()
}

fn table(usages: &[ContainerUsage], namespaces: bool) -> Table {
    let mut headings = vec!["name", "cpu", "memory"];
    if namespaces {
        headings.insert(0, "namespace");
    }
    let mut table = Table::new(&headings);
    for usage in usages {
        let memory = usage.memory.map(|count| bytes(i64::try_from(count).unwrap_or(i64::MAX)));
        let mut cells = vec![
            usage.name.clone(),
            usage.millicpus.map_or_else(unknown, percentage),
            memory.unwrap_or_else(unknown),
        ];
        if namespaces {
            cells.insert(0, usage.namespace.clone());
        }
        table.push(cells);
    }
    table
}

fn unknown() -> String {
    "?".to_owned()
}

fn percentage(millicpus: u64) -> String {
    format!("{}.{} %", millicpus / 10, millicpus % 10)
}

fn to_json(usage: &ContainerUsage) -> Value {
    json!({
        "namespace": usage.namespace, "name": usage.name, "millicpus": usage.millicpus,
        "memoryBytes": usage.memory, "unknown": usage.unknown,
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{percentage, usage_between};

    #[test]
    fn computes_cpu_usage_from_two_samples() {
        let at = |at: u64, nanos: u64| json!({ "items": [{ "namespace": "h", "name": "a", "atNanos": at, "processorNanos": nanos, "memoryBytes": 7 }] });
        let busy = |first, second| usage_between(&first, &second)[0].millicpus;
        assert_eq!(busy(at(0, 0), at(1_000_000_000, 250_000_000)), Some(250));
        assert_eq!(busy(at(0, 900), at(1_000_000_000, 100)), None, "the container was restarted");
        assert_eq!(busy(json!({ "items": [] }), at(1, 1)), None, "the container is new");
        assert_eq!(busy(at(5, 5), at(5, 5)), None, "no time has passed");
        assert_eq!((percentage(250), percentage(1503)), ("25.0 %".into(), "150.3 %".into()));
    }
}
