//! Tests of the faults that can be set.

use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use hearth_backends::containers::NewContainer;
use hearth_backends::folders::FolderRef;
use hearth_backends::proxy::Listeners;
use hearth_backends::{BackendError, BackendEvent, Containers, Events, Images, Networks, Proxy, Volumes};
use hearth_engine::{Clock, ManualClock};
use hearth_fake::{Latency, Machine, Op};
use hearth_meta::Timestamp;
use tempfile::TempDir;

pub(super) fn machine() -> (Machine, ManualClock) {
    let clock = ManualClock::new(Timestamp::UNIX_EPOCH);
    let machine = Machine::new(Arc::new(clock.clone()));
    machine.set_latency(Latency::NONE);
    (machine, clock)
}

pub(super) async fn new_container(machine: &Machine, name: &str) -> NewContainer {
    Images::pull(machine, "app:1", None, &|_| ()).await.unwrap();
    let image = Images::inspect(machine, "app:1").await.unwrap().unwrap();
    NewContainer {
        env: [("PASSWORD".to_owned(), "secret".to_owned())].into(),
        labels: [(hearth_meta::labels::UID.to_owned(), format!("uid-{name}"))].into(),
        ..NewContainer::new(name, image.id, "app:1")
    }
}

pub(super) async fn run(machine: &Machine, name: &str) -> String {
    let id = Containers::create(machine, &new_container(machine, name).await).await.unwrap();
    machine.start(&id).await.unwrap();
    id
}

pub(super) async fn status(machine: &Machine, name: &str) -> String {
    match Containers::inspect(machine, name).await.unwrap() {
        Some(observed) => observed.state.status,
        None => "absent".into(),
    }
}

#[tokio::test]
async fn fail_next_fails_one_call_without_effect() {
    let (machine, _) = machine();
    let requested = new_container(&machine, "web").await;
    machine.fail_next(Op::CreateContainer, BackendError::Failed("full".into()));
    assert_eq!(Containers::create(&machine, &requested).await, Err(BackendError::Failed("full".into())));
    assert_eq!(status(&machine, "web").await, "absent");
    Containers::create(&machine, &requested).await.unwrap();
}

#[tokio::test]
async fn lost_response_keeps_effect_of_call() {
    let (machine, _) = machine();
    let requested = new_container(&machine, "web").await;
    machine.lose_next_response(Op::CreateContainer);
    assert!(matches!(Containers::create(&machine, &requested).await, Err(BackendError::Unavailable(_))));
    assert_eq!(status(&machine, "web").await, "created");
}

#[tokio::test]
async fn hung_call_continues_after_release() {
    let (machine, _) = machine();
    let requested = new_container(&machine, "web").await;
    machine.hang(Op::CreateContainer);
    let mut create = Box::pin(Containers::create(&machine, &requested));
    assert!(futures::poll!(create.as_mut()).is_pending());
    assert_eq!(Containers::list(&machine, None).await, Ok(Vec::new()));
    assert!(futures::poll!(create.as_mut()).is_pending());
    machine.release(Op::CreateContainer);
    create.await.unwrap();
}

#[tokio::test]
async fn unreachable_machine_keeps_containers_running() {
    let (machine, clock) = machine();
    run(&machine, "web").await;
    let mut events = machine.subscribe();
    assert_eq!(events.next().await, Some(Ok(BackendEvent::Subscribed)));
    machine.set_unreachable(true);
    assert!(matches!(events.next().await, Some(Err(BackendError::Unavailable(_)))));
    assert_eq!(events.next().await, None);
    assert!(matches!(machine.subscribe().next().await, Some(Err(BackendError::Unavailable(_)))));
    assert!(matches!(Containers::list(&machine, None).await, Err(BackendError::Unavailable(_))));
    assert!(matches!(Networks::list(&machine).await, Err(BackendError::Unavailable(_))));
    assert!(matches!(machine.read().await, Err(BackendError::Unavailable(_))));
    assert!(matches!(Volumes::list(&machine).await, Err(BackendError::Unavailable(_))));
    machine.kill("web");
    clock.advance(Duration::from_secs(1));
    machine.set_unreachable(false);
    assert_eq!(status(&machine, "web").await, "running");
    assert_eq!(Containers::inspect(&machine, "web").await.unwrap().unwrap().state.restarts, 1);
}

#[tokio::test]
async fn stale_reads_hide_later_changes() {
    let (machine, _) = machine();
    let requested = new_container(&machine, "web").await;
    machine.set_stale_reads(true);
    let id = Containers::create(&machine, &requested).await.unwrap();
    assert_eq!(Containers::list(&machine, None).await, Ok(Vec::new()));
    assert_eq!(Containers::inspect(&machine, "web").await, Ok(None));
    machine.start(&id).await.unwrap();
    machine.set_stale_reads(false);
    assert_eq!(status(&machine, "web").await, "running");
}

#[tokio::test]
async fn empty_reads_return_nothing_and_keep_state() {
    let (machine, _) = machine();
    run(&machine, "web").await;
    machine.set_empty_reads(true);
    assert_eq!(Containers::list(&machine, None).await, Ok(Vec::new()));
    assert_eq!(Images::inspect(&machine, "app:1").await, Ok(None));
    machine.set_empty_reads(false);
    assert_eq!(status(&machine, "web").await, "running");
}

#[tokio::test]
async fn dropped_events_are_never_delivered() {
    let (machine, _) = machine();
    let mut events = machine.subscribe();
    assert_eq!(events.next().await, Some(Ok(BackendEvent::Subscribed)));
    machine.set_events_dropped(true);
    run(&machine, "one").await;
    machine.set_events_dropped(false);
    run(&machine, "two").await;
    loop {
        if let Some(Ok(BackendEvent::Container { name, action, .. })) = events.next().await {
            assert_eq!((name.as_str(), action.as_str()), ("two", "create"));
            break;
        }
    }
}

#[tokio::test]
async fn lose_docker_state_removes_containers() {
    let (machine, _) = machine();
    run(&machine, "web").await;
    machine.lose_docker_state();
    assert_eq!(status(&machine, "web").await, "absent");
}

#[tokio::test]
async fn counts_writes_by_object_but_no_reads() {
    let (machine, _) = machine();
    let id = run(&machine, "web").await;
    machine.start(&id).await.unwrap();
    let before = machine.write_count();
    Containers::list(&machine, None).await.unwrap();
    Containers::inspect(&machine, "web").await.unwrap();
    machine.kill("web");
    assert_eq!(machine.write_count(), before);
    let writes = machine.writes();
    assert_eq!(writes["create container web"], 1);
    assert_eq!(writes["start container web"], 2);
    assert_eq!(writes["pull image app:1"], 1);
}

#[tokio::test]
async fn calls_take_configured_latency() {
    let (machine, clock) = machine();
    machine.set_latency(Latency { read: Duration::from_secs(1), ..Latency::NONE });
    let mut list = Box::pin(Containers::list(&machine, None));
    assert!(futures::poll!(list.as_mut()).is_pending());
    assert_eq!(clock.advance_to_next(), Some(Duration::from_secs(1)));
    assert_eq!(list.await, Ok(Vec::new()));
}

#[tokio::test]
async fn persisted_machine_resumes_after_restart() {
    let folder = TempDir::new().unwrap();
    let file = folder.path().join("machine.json");
    let (first, clock) = machine();
    clock.advance(Duration::from_secs(1000));
    first.persist_to(&file).unwrap();
    run(&first, "web").await;
    first.reset(&[], &Listeners::default()).await.unwrap();
    first.kill("web");
    let kept = std::fs::metadata(&file).unwrap();
    assert_eq!(std::os::unix::fs::PermissionsExt::mode(&kept.permissions()) & 0o777, 0o600);
    drop(first);

    let (second, clock) = machine();
    second.persist_to(&file).unwrap();
    assert_eq!(status(&second, "web").await, "restarting");
    assert_eq!(second.read().await.unwrap().base_problem, None);
    clock.advance(Duration::from_millis(99));
    assert_eq!(status(&second, "web").await, "restarting");
    clock.advance(Duration::from_millis(1));
    assert_eq!(status(&second, "web").await, "running");
    assert_eq!(clock.elapsed(), Duration::from_millis(100));
}

#[tokio::test]
async fn persisted_machine_has_every_complete_change() {
    let folder = TempDir::new().unwrap();
    let file = folder.path().join("machine.json");
    let (first, _) = machine();
    first.persist_to(&file).unwrap();
    for name in ["b", "c", "a"] {
        run(&first, name).await;
    }
    first.docker_rm("c");
    run(&first, "d").await;
    std::fs::write(&file, std::fs::read_to_string(&file).unwrap() + r#"{"containers":{"e":"#).unwrap();

    let (second, _) = machine();
    second.persist_to(&file).unwrap();
    assert_eq!(second.as_value(), first.as_value());
}

#[tokio::test]
async fn persisted_machine_is_current_after_each_change() {
    let folder = TempDir::new().unwrap();
    let (file, copy) = (folder.path().join("machine.json"), folder.path().join("copy.json"));
    let (first, _) = machine();
    first.persist_to(&file).unwrap();
    let assert_saved = || {
        std::fs::copy(&file, &copy).unwrap();
        let (second, _) = machine();
        second.persist_to(&copy).unwrap();
        assert_eq!(second.as_value(), first.as_value());
    };
    first.reset(&[], &Listeners::default()).await.unwrap();
    run(&first, "web").await;
    assert_saved();
    first.kill("web");
    assert_saved();
    first.clear_proxy();
    assert_saved();
    first.docker_rm("web");
    assert_saved();
}

#[tokio::test]
async fn large_file_is_persisted_once_outside_the_state() {
    let folder = TempDir::new().unwrap();
    let file = folder.path().join("machine.json");
    let (first, _) = machine();
    first.persist_to(&file).unwrap();
    let media = FolderRef { namespace: "household".into(), name: "media".into(), path: None };
    for blocks in 1..=4 {
        first.write_to_folder(&media, "video", &"x".repeat(blocks * 300_000));
    }
    first.write_to_folder(&media, "note", "\u{f8fe}0");
    run(&first, "web").await;
    assert!(std::fs::metadata(&file).unwrap().len() < 300_000);
    assert_eq!(std::fs::read_dir(folder.path().join("machine.contents")).unwrap().count(), 2);

    let (second, _) = machine();
    second.persist_to(&file).unwrap();
    assert!(second.folder_files() == first.folder_files());
}

#[tokio::test]
async fn invalid_state_file_returns_error_and_is_kept() {
    let folder = TempDir::new().unwrap();
    let file = folder.path().join("machine.json");
    std::fs::write(&file, "{ half").unwrap();
    let (machine, _) = machine();
    assert!(matches!(machine.persist_to(&file), Err(BackendError::Failed(_))));
    assert_eq!(std::fs::read_to_string(&file).unwrap(), "{ half");
}
