//! `hearth top --last`: what the machine and its apps have used over a period.

use clap::ValueEnum;
use hearth_api::endpoints::diagnose::{ListAppUsage, ShowMachineUsage};
use hearth_api::usage::{
    self, AppUsage, AppUsageQuery, DiskLevel, History, MachineUsage, MachineUsageQuery, Metric,
};
use hearth_meta::quantity::{format_binary_size, format_size};
use serde_json::{Value, json};

use super::{Sort, Top, percentage};
use crate::client::{Client, parse_answer};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::output::table::Table;
use crate::resource::Target;

const METRICS: [(Metric, &str); 6] = [
    (Metric::Processors, "cpu"),
    (Metric::MemoryBytes, "memory"),
    (Metric::ReadBytesPerSecond, "read"),
    (Metric::WrittenBytesPerSecond, "written"),
    (Metric::ReceivedBytesPerSecond, "received"),
    (Metric::SentBytesPerSecond, "sent"),
];
const GRAPH_WIDTH: usize = 30;

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(super) enum Period {
    Hour,
    Day,
    Month,
}

pub(super) async fn run(
    period: Period,
    args: &Top,
    only: Option<&Target>,
    client: &Client,
    out: &Output,
) -> Outcome {
    if only.is_some_and(|target| target.kind.kind != "App") {
        return Err(Failure::usage(
            "usage history is only recorded for apps and the machine; specify the container's app",
        ));
    }
    let period = match period {
        Period::Hour => usage::Period::Hour,
        Period::Day => usage::Period::Day,
        Period::Month => usage::Period::Month,
    };
    let namespace = match only {
        None if args.all_namespaces => "",
        _ => only.and_then(|app| app.namespace.as_deref()).unwrap_or(client.namespace()),
    };
    let name = only.map_or("", |app| &app.name);
    let query = AppUsageQuery { period, namespace: Some(namespace.into()), name: Some(name.into()) };
    let apps = client.call_raw(ListAppUsage { query }).await?;
    let machine =
        match client.call_raw(ShowMachineUsage { query: MachineUsageQuery { period, node: None } }).await {
            Err(error) if error.is_forbidden() => Value::Null,
            Ok(_) if only.is_some() => Value::Null,
            answer => answer?.json,
        };
    if args.output.is_some() {
        out.json(&json!({ "machine": machine, "items": apps.json["items"] }));
        return Ok(Exit::Done);
    }
    if let Some(machine) = parse_answer::<Option<MachineUsage>>(&machine)? {
        let memory =
            machine.memory.map_or_else(|| "?".into(), |memory| format_binary_size(memory.total_bytes));
        out.line(&format!("Machine: {} CPUs, {memory} of memory", machine.processors.unwrap_or_default()));
        machine.disks.iter().for_each(|disk| out.line(&describe(disk)));
        out.line("");
        graphs(&machine.history, out).lines(out).iter().for_each(|line| out.line(line));
        out.line("");
    }
    let mut items = apps.parse()?.items;
    let table = match items.first().and_then(|app| app.history.as_ref()) {
        Some(history) => graphs(history, out),
        None => averages(&mut items, args),
    };
    if !table.is_empty() {
        table.lines(out).iter().for_each(|line| out.line(line));
    }
    Ok(Exit::Done)
}

fn describe(DiskLevel { mount_point, capacity, days_left }: &DiskLevel) -> String {
    let forecast =
        days_left.map(|days| format!(", full in about {:.0} days", days.ceil())).unwrap_or_default();
    format!(
        "Disk {mount_point}: {} free of {}{forecast}",
        format_size(capacity.free_bytes),
        format_size(capacity.total_bytes)
    )
}

fn averages(apps: &mut [AppUsage], args: &Top) -> Table {
    let key = if matches!(args.sort, Sort::Memory) { Metric::MemoryBytes } else { Metric::Processors };
    let value = |app: &AppUsage| app.averages.get(&key).copied().unwrap_or(-1.0);
    apps.sort_by(|a, b| value(b).total_cmp(&value(a)));
    let skipped = usize::from(!args.all_namespaces);
    let mut table = Table::new(&[&["namespace", "app"][skipped..], &METRICS.map(|(_, name)| name)].concat());
    for app in apps {
        let figures = METRICS.map(|(metric, _)| figure(metric, app.averages.get(&metric).copied()));
        table.push(
            [app.namespace.clone(), app.name.clone()].into_iter().skip(skipped).chain(figures).collect(),
        );
    }
    table
}

fn graphs(history: &History, out: &Output) -> Table {
    let (mut table, averages) =
        (Table::new(&["usage", "average", "peak", "oldest to newest"]), history.averages());
    let bars = if out.symbol("✓") == "✓" { "▁▂▃▄▅▆▇█" } else { "_.,:-=+#" };
    for (metric, name) in METRICS {
        let values = history.series.get(&metric).map_or(&[][..], Vec::as_slice);
        let (average, peak) = (averages.get(&metric).copied(), peak_of(values));
        table.push(vec![name.into(), figure(metric, average), figure(metric, peak), graph(values, bars)]);
    }
    table
}

fn peak_of(values: &[Option<f32>]) -> Option<f32> {
    values.iter().flatten().copied().reduce(f32::max)
}

/// Each character is the peak of its part of the period. A space is a part in which nothing was measured.
fn graph(values: &[Option<f32>], bars: &str) -> String {
    let top = peak_of(values).unwrap_or_default().max(f32::MIN_POSITIVE);
    let bar = |value: f32| bars.chars().nth((value / top * 7.0).round() as usize);
    values
        .chunks(values.len().div_ceil(GRAPH_WIDTH).max(1))
        .map(|part| peak_of(part).and_then(bar).unwrap_or(' '))
        .collect()
}

fn figure(metric: Metric, value: Option<f32>) -> String {
    match (metric, value) {
        (_, None) => "?".to_owned(),
        (Metric::Processors, Some(processors)) => percentage((processors * 1000.0).round() as u64),
        (Metric::MemoryBytes, Some(bytes)) => format_binary_size(bytes as u64),
        (Metric::UsedBytes, Some(bytes)) => format_size(bytes as u64),
        (_, Some(bytes)) => format!("{}/s", format_size(bytes as u64)),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn graph_shows_gaps_and_scales_to_the_peak() {
        assert_eq!(super::graph(&[Some(0.0), None, Some(1.0), Some(7.0)], "01234567"), "0 17");
    }
}
