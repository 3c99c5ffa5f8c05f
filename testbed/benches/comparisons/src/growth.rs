//! Measures start, memory, resync, list and write with 100 to 100,000 objects.
//!
//! Each size has its own store and is measured by a new process, so that its memory does not include earlier sizes.

use std::io::Write;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::Context;
use hearth_engine::store::StoreHooks;
use hearth_engine::{Engine, Key, Query, Store, WriteOptions};
use serde::{Deserialize, Serialize};
use serde_json::json;
use tokio_util::sync::CancellationToken;

use crate::lamp::{Activity, KIND, Lamps, create_all, create_namespace, large_lamp, open};
use crate::options::Options;
use crate::statistics::Durations;

const SIZES: [usize; 4] = [100, 1_000, 10_000, 100_000];

/// Objects per namespace.
const IN_NAMESPACE: usize = 50;

/// The measurements for one number of objects.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ServerSize {
    objects: usize,
    file_mib: f64,
    /// Time to open the store, with all objects checked and in memory.
    open_ms: f64,
    /// Additional memory after and while the store was opened.
    memory_mib: f64,
    peak_memory_mib: f64,
    /// From the start of the engine until it is idle.
    first_resync_ms: f64,
    /// A further resync of all objects.
    resync_ms: f64,
    list_us: f64,
    write_us: f64,
}

pub(crate) fn measure_growth(options: &Options) -> anyhow::Result<Vec<ServerSize>> {
    let mut all = Vec::new();
    for objects in SIZES.into_iter().filter(|size| *size <= options.objects) {
        let folder = options.folder()?;
        tokio::runtime::Runtime::new()?.block_on(create(folder.path(), objects))?;
        let mut rounds = Vec::new();
        for _ in 0..options.rounds {
            rounds.push(measure_in_new_process(folder.path(), objects)?);
        }
        // The fastest round was disturbed least by other programs.
        rounds.sort_by(|one, other| one.open_ms.total_cmp(&other.open_ms));
        all.extend(rounds.into_iter().next());
    }
    Ok(all)
}

/// Creates a store whose objects have statuses.
async fn create(folder: &Path, objects: usize) -> anyhow::Result<()> {
    let store = open(folder, StoreHooks::default()).await?;
    for namespace in 0..objects.div_ceil(IN_NAMESPACE) {
        create_namespace(&store, &format!("den-{namespace}")).await?;
    }
    let lamps = (0..objects)
        .map(|number| large_lamp(&format!("den-{}", number / IN_NAMESPACE), &format!("lamp-{number}")));
    create_all(&store, lamps.collect::<Result<_, _>>()?).await?;
    let (engine, stop) = start_engine(&store);
    wait_until_idle(&engine).await;
    stop.cancel();
    store.close().await;
    Ok(())
}

#[expect(clippy::disallowed_methods, reason = "memory is measured per process")]
fn measure_in_new_process(folder: &Path, objects: usize) -> anyhow::Result<ServerSize> {
    let output = std::process::Command::new(std::env::current_exe()?)
        .arg("--measure")
        .arg(folder)
        .args(["--objects", &objects.to_string()])
        .stderr(std::process::Stdio::inherit())
        .output()?;
    anyhow::ensure!(output.status.success(), "the measuring process ended with {}", output.status);
    Ok(serde_json::from_slice(&output.stdout)?)
}

/// Measures the store in a directory and prints the result as JSON.
pub(crate) fn measure(folder: &Path, objects: usize) -> anyhow::Result<()> {
    let sizes = tokio::runtime::Runtime::new()?.block_on(measure_server(folder, objects))?;
    Ok(writeln!(std::io::stdout(), "{}", serde_json::to_string(&sizes)?)?)
}

async fn measure_server(folder: &Path, objects: usize) -> anyhow::Result<ServerSize> {
    let before = memory_mib("VmRSS")?;
    let started_at = Instant::now();
    let store = open(folder, StoreHooks::default()).await?;
    let open_ms = milliseconds(started_at.elapsed());
    let memory_mib_now = memory_mib("VmRSS")? - before;
    let peak_memory_mib = memory_mib("VmHWM")? - before;
    let started_at = Instant::now();
    let (engine, stop) = start_engine(&store);
    wait_until_idle(&engine).await;
    let first_resync_ms = milliseconds(started_at.elapsed());
    let started_at = Instant::now();
    engine.reconcile_all();
    wait_until_idle(&engine).await;
    let resync_ms = milliseconds(started_at.elapsed());
    stop.cancel();
    let query = Query::of_kind(KIND).in_namespace("den-0");
    let lists = (0..200).map(|_| timed(|| store.list(&query).items.len()));
    let list_us = Durations::of(lists.collect()).percentile(50) * 1000.0;
    let write_us = Durations::of(writes(&store).await?).percentile(50) * 1000.0;
    store.close().await;
    let file_mib = std::fs::metadata(folder.join("store.db"))?.len() as f64 / 1024.0 / 1024.0;
    Ok(ServerSize {
        objects,
        file_mib,
        open_ms,
        memory_mib: memory_mib_now,
        peak_memory_mib,
        first_resync_ms,
        resync_ms,
        list_us,
        write_us,
    })
}

/// Starts an engine with one controller.
fn start_engine(store: &Store) -> (Engine, CancellationToken) {
    let mut engine = Engine::new(store.clone(), 1);
    engine.add(Lamps::new(Activity::Nothing));
    let stop = CancellationToken::new();
    let (running, stopped) = (engine.clone(), stop.clone());
    tokio::spawn(async move { running.run(stopped).await });
    (engine, stop)
}

async fn wait_until_idle(engine: &Engine) {
    while !engine.is_idle() {
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
}

/// The durations of consecutive writes.
async fn writes(store: &Store) -> anyhow::Result<Vec<Duration>> {
    let key = Key::new(KIND, "den-0", "lamp-0");
    let mut elapsed = Vec::new();
    for number in 0..200 {
        let started_at = Instant::now();
        let change = move |lamp: &hearth_engine::Object| {
            let mut lamp = lamp.clone();
            lamp.body.insert("spec".into(), json!({"color": format!("color {number}")}));
            Ok(lamp)
        };
        store.update(&key, &WriteOptions::default(), change).await?;
        elapsed.push(started_at.elapsed());
    }
    Ok(elapsed)
}

fn timed<T>(work: impl FnOnce() -> T) -> Duration {
    let started_at = Instant::now();
    std::hint::black_box(work());
    started_at.elapsed()
}

fn milliseconds(duration: Duration) -> f64 {
    duration.as_secs_f64() * 1000.0
}

/// A value of `/proc/self/status`.
fn memory_mib(which: &str) -> anyhow::Result<f64> {
    let status = std::fs::read_to_string("/proc/self/status")?;
    let line = status.lines().find(|line| line.starts_with(which)).context("no such figure")?;
    let kib: f64 = line.split_whitespace().nth(1).context("no figure")?.parse()?;
    Ok(kib / 1024.0)
}

/// Prints the measurements, in total and per object.
pub(crate) fn print(all: &[ServerSize]) -> std::io::Result<()> {
    let mut out = std::io::stdout().lock();
    if all.is_empty() {
        return Ok(());
    }
    writeln!(
        out,
        "\n| objects | file | start | memory | peak memory | first resync | resync | list of 50 | one write |"
    )?;
    writeln!(out, "|---|---|---|---|---|---|---|---|---|")?;
    for sizes in all {
        let each = |value: f64| value / sizes.objects as f64;
        writeln!(
            out,
            "| {} | {:.1} MiB | {:.0} ms, {:.0} us each | {:.1} MiB, {:.1} KiB each | {:.1} MiB | {:.0} ms | {:.0} ms, {:.0} us each | {:.1} us | {:.0} us |",
            sizes.objects,
            sizes.file_mib,
            sizes.open_ms,
            each(sizes.open_ms) * 1000.0,
            sizes.memory_mib,
            each(sizes.memory_mib) * 1024.0,
            sizes.peak_memory_mib,
            sizes.first_resync_ms,
            sizes.resync_ms,
            each(sizes.resync_ms) * 1000.0,
            sizes.list_us,
            sizes.write_us,
        )?;
    }
    Ok(())
}
