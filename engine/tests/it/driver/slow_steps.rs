//! Tests slow steps, which run in the background: progress reports, retries, timeouts and cancellation.
//!
//! A Lamp is a test kind whose controller keeps a fake resource, a bulb, in the color of the spec. A step such as
//! "Paint a red" paints the bulb of Lamp `a`, and `summary` returns the Lamp's state and reason.

use hearth_meta::Reason;
use serde_json::json;

use crate::fixtures::key;
use crate::test_engine::TestEngine;

async fn wait_for_step(engine: &TestEngine, step: &str) {
    engine.wait_for(step, |engine| engine.backend.lock().steps.iter().any(|done| done == step)).await;
    engine.yield_often().await;
}

#[tokio::test]
async fn records_reports_and_verifies_slow_step() {
    let engine = TestEngine::new().await;
    engine.backend.may_finish.send_replace(false);
    engine.test.lamp("a", json!({"color": "red", "steps": ["slow"]})).await;
    engine.wait_for("the status", |engine| engine.summary("a") == "Progressing Applying").await;
    wait_for_step(&engine, "Install a").await;
    assert!(engine.intent("Lamp", "a").is_open());
    assert_eq!(engine.engine.diagnostics()[0].slow_steps, 1);
    engine.backend.may_finish.send_replace(true);
    engine.settle().await;
    assert_eq!(engine.backend.take_steps(), ["Install a", "Paint a red"]);
    assert_eq!(engine.summary("a"), "Ready InSync");
    assert_eq!(engine.events("a").await.len(), 2, "expected one event per step");
}

#[tokio::test]
async fn retries_slow_step_that_fails_or_has_no_effect() {
    let engine = TestEngine::new().await;
    engine.backend.lock().without_effect.push("Install".into());
    engine.test.lamp("a", json!({"color": "red", "steps": ["slow"]})).await;
    engine.settle().await;
    assert_eq!(engine.backend.take_steps(), ["Install a"]);
    assert_eq!(engine.summary("a"), "Progressing StepHadNoEffect");
    engine.backend.lock().without_effect.clear();
    engine.backend.lock().failing.push("Install".into());
    engine.advance_seconds(5).await;
    assert_eq!(engine.summary("a"), "Failed StepFailed");
    assert!((2..=4).contains(&engine.backend.take_steps().len()));
    engine.backend.lock().failing.clear();
    engine.advance_seconds(20).await;
    assert_eq!(engine.summary("a"), "Ready InSync");
}

#[tokio::test]
async fn writes_progress_at_most_once_a_second() {
    let engine = TestEngine::new().await;
    engine.backend.lock().progress_reports = 1000;
    engine.backend.may_finish.send_replace(false);
    engine.test.lamp("a", json!({"color": "red", "steps": ["slow"]})).await;
    wait_for_step(&engine, "Install a").await;
    engine.wait_for("progress", |engine| engine.status("Lamp", "a").progress.is_some()).await;
    engine.yield_often().await;
    let progress = engine.status("Lamp", "a").progress.unwrap();
    assert!(progress.started_at.is_some() && progress.last_advance_at.is_some());
    let version = engine.test.store.resource_version();
    assert!(version <= 5, "{version} versions for a thousand progress reports in one second");
}

#[tokio::test]
async fn cancels_step_that_is_no_longer_planned() {
    let engine = TestEngine::new().await;
    engine.test.lamp("a", json!({"color": "red", "steps": ["slow"]})).await;
    engine.settle().await;
    engine.backend.take_steps();
    engine.backend.may_finish.send_replace(false);
    engine.paint("a", "blue").await;
    wait_for_step(&engine, "Paint a blue").await;
    engine.paint("a", "green").await;
    wait_for_step(&engine, "Paint a green").await;
    assert_eq!(engine.engine.diagnostics()[0].slow_steps, 1);
    engine.paint("a", "red").await;
    engine.settle().await;
    assert_eq!(engine.engine.diagnostics()[0].slow_steps, 0, "the cancelled step is still running");
    engine.backend.may_finish.send_replace(true);
    engine.settle().await;
    assert_eq!(engine.backend.color("a").as_deref(), Some("red"), "a cancelled step had an effect");
}

#[tokio::test]
async fn deletion_cancels_slow_step() {
    let engine = TestEngine::new().await;
    engine.test.lamp("a", json!({"color": "red", "steps": ["slow"]})).await;
    engine.settle().await;
    engine.backend.may_finish.send_replace(false);
    engine.paint("a", "blue").await;
    wait_for_step(&engine, "Paint a blue").await;
    engine.test.delete(key("Lamp", "a")).await.unwrap();
    engine.settle().await;
    assert!(engine.test.store.get(&key("Lamp", "a")).is_none());
    assert_eq!((engine.backend.color("a"), engine.engine.diagnostics()[0].slow_steps), (None, 0));
    engine.test.lamp("b", json!({"color": "red", "steps": ["slow"]})).await;
    wait_for_step(&engine, "Install b").await;
    engine.patch("b", json!({"metadata": {"finalizers": null}})).await;
    engine.test.delete(key("Lamp", "b")).await.unwrap();
    engine.patch("b", json!({"metadata": {"finalizers": null}})).await;
    engine.settle().await;
    assert_eq!(engine.engine.diagnostics()[0].slow_steps, 0, "the step of a deleted object is still running");
}

#[tokio::test]
async fn retries_step_without_progress_after_timeout() {
    let engine = TestEngine::new().await;
    engine.backend.may_finish.send_replace(false);
    engine.test.lamp("a", json!({"color": "red", "steps": ["slow"]})).await;
    wait_for_step(&engine, "Install a").await;
    engine.advance_without_settling(179).await;
    assert_eq!(engine.summary("a"), "Progressing Applying");
    engine.advance_without_settling(1).await;
    engine.wait_for("the timeout", |engine| engine.summary("a") == "Failed Stalled").await;
    assert!(engine.status("Lamp", "a").message.unwrap().contains("no progress for 180 s"));
    engine.advance_without_settling(1).await;
    engine.wait_for("the next attempt", |engine| engine.backend.lock().steps.len() == 2).await;
}

#[tokio::test]
async fn full_step_pool_delays_only_slow_steps() {
    let engine = TestEngine::new().await;
    engine.backend.may_finish.send_replace(false);
    for name in ["s1", "s2", "s3", "s4"] {
        engine.test.lamp(name, json!({"color": "red", "steps": ["slow"]})).await;
    }
    engine.wait_for("three running steps", |engine| engine.backend.lock().steps.len() == 3).await;
    engine.test.lamp("quick", json!({"color": "red"})).await;
    engine.wait_for("the quick lamp", |engine| engine.backend.color("quick").as_deref() == Some("red")).await;
    engine.advance_without_settling(100).await;
    assert_eq!(engine.backend.take_steps().iter().filter(|step| step.starts_with("Install s")).count(), 3);
    assert_eq!(engine.summary("s4"), "Progressing Applying");
    engine.backend.may_finish.send_replace(true);
    engine.settle().await;
    assert!(["s1", "s2", "s3", "s4"].iter().all(|name| engine.summary(name) == "Ready InSync"));
}

#[tokio::test]
async fn pause_cancels_slow_step() {
    let engine = TestEngine::new().await;
    engine.backend.may_finish.send_replace(false);
    engine.test.lamp("a", json!({"color": "red", "steps": ["slow"]})).await;
    wait_for_step(&engine, "Install a").await;
    let pause = json!({"metadata": {"annotations": {"hearth.dev/paused-until": "2026-11-29T13:00:00Z"}}});
    engine.patch("a", pause).await;
    engine.settle().await;
    engine.backend.may_finish.send_replace(true);
    engine.settle().await;
    assert_eq!((engine.backend.color("a"), engine.summary("a").as_str()), (None, "Paused Paused"));
}

#[tokio::test]
async fn stop_cancels_slow_steps() {
    let engine = TestEngine::new().await;
    engine.backend.may_finish.send_replace(false);
    engine.test.lamp("a", json!({"color": "red", "steps": ["slow"]})).await;
    wait_for_step(&engine, "Install a").await;
    let (test, backend) = engine.end(false).await;
    backend.may_finish.send_replace(true);
    for _ in 0..3000 {
        tokio::task::yield_now().await;
    }
    assert_eq!(backend.color("a"), None);
    let uid = test.store.get(&key("Lamp", "a")).unwrap().uid().to_owned();
    assert!(test.store.intent(&uid).unwrap().is_open());
}

#[tokio::test]
async fn full_pool_does_not_delay_other_controllers() {
    let engine = TestEngine::new().await;
    engine.backend.may_finish.send_replace(false);
    for name in ["s1", "s2", "s3"] {
        engine.test.lamp(name, json!({"color": "red", "steps": ["slow"]})).await;
    }
    engine.wait_for("three running steps", |engine| engine.backend.lock().steps.len() == 3).await;
    let sign =
        json!({"kind": "Sign", "metadata": {"name": "x", "namespace": "den"}, "spec": {"text": "slow"}});
    engine.test.create(sign).await.unwrap();
    engine.advance_without_settling(1).await;
    wait_for_step(&engine, "Write 1 signs").await;
    engine.backend.may_finish.send_replace(true);
    engine.settle().await;
}

#[tokio::test]
async fn step_can_have_longer_timeout() {
    let engine = TestEngine::new().await;
    engine.backend.may_finish.send_replace(false);
    engine.test.lamp("a", json!({"color": "red", "steps": ["slow", "long"]})).await;
    wait_for_step(&engine, "Install a").await;
    engine.advance_without_settling(599).await;
    assert_eq!(engine.summary("a"), "Progressing Applying");
    engine.advance_without_settling(1).await;
    engine.wait_for("the timeout", |engine| engine.status("Lamp", "a").reason == Some(Reason::Stalled)).await;
    assert!(engine.status("Lamp", "a").message.unwrap().contains("no progress for 600 s"));
}

#[tokio::test]
async fn slow_orphan_removal_does_not_delay_repairs() {
    let engine = TestEngine::new().await;
    engine.test.lamp("a", json!({"color": "red"})).await;
    engine.settle().await;
    let lineage = engine.test.store.lineage().to_owned();
    engine.backend.add_bulb("lost", "of nobody", &lineage);
    engine.backend.may_finish.send_replace(false);
    engine.advance_without_settling(120).await;
    wait_for_step(&engine, "Remove orphan lost").await;
    engine.backend.take_steps();
    engine.backend.paint("a", "blue");
    engine.advance_without_settling(61).await;
    engine.wait_for("the repair", |engine| engine.backend.color("a").as_deref() == Some("red")).await;
    assert_eq!(engine.backend.take_steps(), ["Paint a red"], "the orphan must not be removed twice");
    engine.advance_without_settling(180).await;
    wait_for_step(&engine, "Remove orphan lost").await;
    assert_eq!(engine.backend.take_steps(), ["Remove orphan lost"], "must be retried after the timeout");
    engine.backend.may_finish.send_replace(true);
    engine.settle().await;
    assert_eq!(engine.backend.color("lost"), None);
    assert_eq!(engine.events("lost").await, [("OrphanRemoved".to_owned(), 1)]);
}
