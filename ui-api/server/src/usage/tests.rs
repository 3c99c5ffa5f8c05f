//! Averages, gaps, forecasts and the file of the history.

use hearth_api::usage::{Metric, Period};
use hearth_backends::sensors::Counters;
use hearth_meta::Timestamp;

use super::{FILE, UsageHistory, sampler};

const GIGABYTE: f32 = 1e9;

fn at(minute: i64) -> Timestamp {
    Timestamp::from_second(1_893_456_000 + minute * 60).unwrap()
}

fn newest(history: &UsageHistory, period: Period, minute: i64) -> Vec<Option<f32>> {
    let values = history.of("a", period, at(minute)).series.remove(&Metric::Processors).unwrap();
    values[values.len() - 4..].to_vec()
}

#[test]
fn averages_steps_and_leaves_gaps() {
    let history = UsageHistory::default();
    for (minute, value) in [(0, 1.0), (1, 2.0), (3, 6.0)] {
        history.record("a", [(Metric::Processors, value)], at(minute));
    }
    assert_eq!(newest(&history, Period::Hour, 3), [Some(1.0), Some(2.0), None, Some(6.0)]);
    assert_eq!(newest(&history, Period::Day, 5), [None, None, Some(3.0), None]);
    assert_eq!(history.of("a", Period::Hour, at(3)).start, at(-56).to_string());
    assert!(history.of("a", Period::Hour, at(63)).averages().is_empty());

    // The clock is set back.
    history.record("a", [(Metric::Processors, 4.0)], at(2));
    assert_eq!(newest(&history, Period::Hour, 3), [Some(1.0), Some(2.0), Some(4.0), None]);
}

fn days_left(hours: i64, used_at: impl Fn(i64) -> Option<f32>) -> Option<f32> {
    let history = UsageHistory::default();
    for minute in (0..=hours * 60).step_by(5) {
        history.record("/", used_at(minute).map(|it| (Metric::UsedBytes, it * GIGABYTE)), at(minute));
    }
    history.days_left("/", 100_000_000_000, at(hours * 60)).map(f32::round)
}

#[test]
fn forecasts_only_steady_growth() {
    let day = |minute: i64| minute as f32 / 1440.0;
    assert_eq!(days_left(200, |minute| Some(10.0 * day(minute))), Some(10.0));
    assert_eq!(days_left(200, |minute| Some(10.0 * day(minute).floor())), Some(10.0), "once a night");
    assert_eq!(days_left(200, |minute| (minute % 1440 > 420).then(|| 10.0 * day(minute))), Some(10.0));
    assert_eq!(days_left(7, |minute| Some(100.0 * day(minute))), Some(1.0), "a camera");
    assert_eq!(days_left(7, |minute| Some(10.0 * day(minute))), None, "too early to say");
    assert_eq!(days_left(200, |minute| Some(if minute > 11_900 { 900.0 } else { 1.0 })), None, "one copy");
}

#[test]
fn restarted_container_has_memory_but_no_rate() {
    let counters =
        |nanos| Counters { processor_nanos: Some(nanos), memory_bytes: Some(5), ..Counters::default() };
    let (early, late) = (counters(1_000_000_000), counters(3_000_000_000));
    let totals = sampler::sum([(Some(&early), &late), (Some(&late), &early), (None, &late)], 4.0);
    assert_eq!(totals, [(Metric::Processors, 0.5), (Metric::MemoryBytes, 15.0)].into());
}

#[test]
fn full_history_is_small_and_survives_a_restart() {
    let (folder, history) = (tempfile::tempdir().unwrap(), UsageHistory::default());
    let end = 31 * 1440;
    for minute in (0..end - 1440).step_by(120).chain(end - 1440..=end) {
        history.record("a", [(Metric::Processors, 0.001_234_567_8 + minute as f32 / 1e9)], at(minute));
    }
    history.save(folder.path(), at(end)).unwrap();
    let bytes = std::fs::metadata(folder.path().join(FILE)).unwrap().len();
    assert!(bytes * 6 * 50 < 4 << 20, "50 apps have 6 series of {bytes} bytes each");
    let restarted = UsageHistory::default();
    restarted.load(folder.path());
    assert_eq!(restarted.of("a", Period::Month, at(end)), history.of("a", Period::Month, at(end)));

    std::fs::write(folder.path().join(FILE), "{\"format\":1,\"subj").unwrap();
    let damaged = UsageHistory::default();
    damaged.load(folder.path());
    assert!(damaged.of("a", Period::Month, at(end)).series.is_empty());
}

#[test]
fn history_of_an_earlier_release_opens() {
    for release in crate::record::since("80deae0f") {
        assert_history_opens(&release);
    }
}

fn assert_history_opens(release: &str) {
    let (record, history) = (crate::record::unpack(release), UsageHistory::default());
    history.load(&record.path().join("data/server"));
    let app = &crate::record::listed(record.path(), "apis+hearth.dev+v1+apps")[0]["metadata"];
    let created: Timestamp = app["creationTimestamp"].as_str().unwrap().parse().unwrap();
    let later = Timestamp::from_second(created.as_second() + 1800).unwrap();
    for subject in [super::MACHINE, app["uid"].as_str().unwrap()] {
        let memory = &history.of(subject, Period::Hour, later).series[&Metric::MemoryBytes];
        assert!(memory.iter().flatten().any(|bytes| *bytes > 0.0), "{subject}");
    }
}
