//! Compares Hearth's engine with kube-runtime's `applier`, both with four workers: reconciles per second over 10,000
//! objects without differences, and fairness if more reconciles are due than can be done.
//!
//! A reconcile of Hearth does more: it reads the object from the store, looks for an unfinished step, computes
//! differences, and compares the new status with the stored one. So Hearth's queue alone is measured as well, and the
//! applier with a reconcile that includes the pure part of this work.

use std::collections::HashMap;
use std::sync::Arc;

use hearth_engine::store::StoreHooks;
use hearth_engine::{Object, Query, Store};
use tokio::sync::mpsc;

use crate::lamp::{KIND, Lamp, create_all, create_namespace, lamp, large_lamp, open};
use crate::options::Options;
use crate::table::Row;

mod hearth;
mod applier;

/// Number of objects that are always due.
const KEYS: usize = 10_000;
/// Number of objects that together need ten times the available worker time.
const OVERLOADED_KEYS: usize = 1_000;
/// Number of reconciles for the fairness measurement: five per object if all are treated alike.
const SAMPLED_RECONCILES: usize = 5_000;
/// The engine's number of workers per controller.
const WORKERS: u16 = 4;

const BASELINE: &str = "kube-runtime";

pub(crate) async fn compare(options: &Options) -> anyhow::Result<Vec<Row>> {
    let small = |number| lamp("den", &format!("lamp-{number}"), "red".into());
    let large = |number| large_lamp("den", &format!("lamp-{number}"));
    let mut rows = compare_throughput(options, "objects of one field", small).await?;
    rows.extend(compare_throughput(options, "objects of twenty settings", large).await?);
    rows.extend(compare_fairness(options).await?);
    Ok(rows)
}

async fn compare_throughput(
    options: &Options,
    name: &str,
    create: impl Fn(usize) -> anyhow::Result<Object>,
) -> anyhow::Result<Vec<Row>> {
    let folder = options.folder()?;
    let store = open(folder.path(), StoreHooks::default()).await?;
    create_namespace(&store, "den").await?;
    create_all(&store, (0..KEYS).map(create).collect::<Result<_, _>>()?).await?;
    let mut rows = vec![
        Row::new(format!("reconciles of 10,000 {name}"), "1/s", BASELINE).goal("at least 1"),
        Row::new("the same, with Hearth's pure steps in the applier", "1/s", BASELINE),
        Row::new("Hearth's queue alone", "1/s", BASELINE),
    ];
    for _ in 0..options.rounds {
        let reconciles_per_second = hearth::reconciles_per_second(&store, KEYS, options.duration()).await;
        // After the first reconciles, so that both sides have statuses.
        let lamps = typed(&store)?;
        let plain = applier::reconciles_per_second(&lamps, false, options.duration()).await;
        let alone = hearth::queue_throughput(KEYS, options.duration()).await;
        let busy = applier::reconciles_per_second(&lamps, true, options.duration()).await;
        for (row, (hearth_result, other_result)) in rows.iter_mut().zip([
            (reconciles_per_second, plain),
            (reconciles_per_second, busy),
            (alone, plain),
        ]) {
            row.hearth.push(hearth_result);
            row.other.push(other_result);
        }
    }
    store.close().await;
    Ok(rows)
}

/// Reconciles that need ten times the available worker time.
async fn compare_fairness(options: &Options) -> anyhow::Result<Vec<Row>> {
    let row = |name: &str, unit| Row::new(format!("overload: {name}"), unit, BASELINE);
    let mut rows = vec![
        row("objects of 1,000 without a reconcile", "keys").goal("0"),
        row("longest wait of an object", "reconciles"),
        row("most to least reconciles of an object", ""),
    ];
    let lamps = hearth::overloaded_lamps()?;
    for _ in 0..options.rounds {
        let hearth_result = Fairness::of(&hearth::reconcile_order_during_overload(options).await?, OVERLOADED_KEYS);
        let other_result = Fairness::of(&applier::reconcile_order_during_overload(&lamps).await, OVERLOADED_KEYS);
        let figures = |side: &Fairness| [side.starved, side.longest_wait, side.spread];
        for (row, (hearth_result, other_result)) in
            rows.iter_mut().zip(figures(&hearth_result).into_iter().zip(figures(&other_result)))
        {
            row.hearth.push(hearth_result);
            row.other.push(other_result);
        }
    }
    Ok(rows)
}

/// All lamps, in the form that the applier needs.
fn typed(store: &Store) -> anyhow::Result<Vec<Arc<Lamp>>> {
    let lamps = store.list(&Query::of_kind(KIND)).items;
    lamps.iter().map(|lamp| Ok(Arc::new(lamp.typed::<Lamp>().map_err(anyhow::Error::msg)?))).collect()
}

/// The names of the next [`SAMPLED_RECONCILES`] reconciled objects after the first ones.
async fn receive_names(mut received: mpsc::UnboundedReceiver<String>, first: usize) -> Vec<String> {
    let mut names = Vec::new();
    while names.len() < first + SAMPLED_RECONCILES
        && let Some(name) = received.recv().await
    {
        names.push(name);
    }
    names.split_off(first.min(names.len()))
}

/// How evenly reconciles were distributed.
struct Fairness {
    /// Objects without any reconcile.
    starved: f64,
    /// Largest number of other reconciles before, between or after those of one object.
    longest_wait: f64,
    /// Ratio between the most and the least frequently reconciled object.
    spread: f64,
}

impl Fairness {
    fn of(names: &[String], keys: usize) -> Self {
        let mut last: HashMap<&str, (usize, usize)> = HashMap::new();
        let mut longest = 0;
        for (at, name) in names.iter().enumerate() {
            let (before, count) = last.get(name.as_str()).copied().unwrap_or((0, 0));
            longest = longest.max(at - before);
            last.insert(name, (at, count + 1));
        }
        longest = last.values().map(|(at, _)| names.len() - at).fold(longest, usize::max);
        let starved = keys - last.len();
        let counts = last.values().map(|(_, count)| *count);
        let (least, most) = (counts.clone().min().unwrap_or(1), counts.max().unwrap_or(1));
        Self {
            starved: starved as f64,
            longest_wait: if starved > 0 { names.len() } else { longest } as f64,
            spread: most as f64 / least as f64,
        }
    }
}
