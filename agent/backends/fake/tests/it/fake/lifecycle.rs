//! Tests of container lifecycles and manual changes.

use std::time::Duration;

use futures::StreamExt as _;
use hearth_backends::containers::{Health, NetworkAttachment};
use hearth_backends::networks::NewNetwork;
use hearth_backends::proxy::{Listeners, ProxyRoute, RouteAction};
use hearth_backends::{BackendError, BackendEvent, Containers, Events, Images, Networks, Proxy};
use hearth_fake::{Behaviour, Machine};
use hearth_kinds::container::{HealthCheck, Restart};

use super::faults::{machine, new_container, run, status};

async fn network(machine: &Machine, name: &str, subnet: &str) -> NetworkAttachment {
    let requested = NewNetwork {
        name: name.into(),
        subnet: subnet.into(),
        internal: false,
        overlay: false,
        labels: [(hearth_meta::labels::UID.to_owned(), "uid".to_owned())].into(),
    };
    Networks::create(machine, &requested).await.unwrap();
    NetworkAttachment { name: name.into(), aliases: vec!["web".into()], address: None }
}

fn check(retries: i64) -> HealthCheck {
    HealthCheck {
        test: vec!["CMD".into(), "/healthz".into()],
        interval_seconds: 2,
        timeout_seconds: 1,
        retries,
        start_period_seconds: 0,
    }
}

/// The order was observed with a real Docker.
#[tokio::test]
async fn emits_events_in_docker_order() {
    let (machine, clock) = machine();
    let mut requested = new_container(&machine, "web").await;
    let mut events = machine.subscribe();
    assert_eq!(events.next().await, Some(Ok(BackendEvent::Subscribed)));
    requested.network = Some(network(&machine, "net", "10.90.0.0/24").await);
    let id = Containers::create(&machine, &requested).await.unwrap();
    machine.start(&id).await.unwrap();
    machine.kill("web");
    clock.advance(Duration::from_millis(100));
    machine.stop(&id, Duration::ZERO).await.unwrap();
    machine.remove_network("net");
    Containers::remove(&machine, &id).await.unwrap();
    let mut actions = Vec::new();
    for _ in 0..13 {
        actions.push(match events.next().await.unwrap().unwrap() {
            BackendEvent::Container { action, .. } => format!("container {action}"),
            BackendEvent::Network { action, .. } => format!("network {action}"),
            other => format!("{other:?}"),
        });
    }
    assert_eq!(
        actions,
        [
            "network create",
            "container create",
            "network connect",
            "container start",
            "container die",
            "network disconnect",
            "network connect",
            "container start",
            "container die",
            "network disconnect",
            "container stop",
            "network destroy",
            "container destroy",
        ]
    );
}

#[tokio::test]
async fn restart_delay_doubles_and_resets_after_long_run() {
    let (machine, clock) = machine();
    run(&machine, "web").await;
    for wait in [100, 200, 400, 800] {
        machine.kill("web");
        assert_eq!(status(&machine, "web").await, "restarting");
        clock.advance(Duration::from_millis(wait - 1));
        assert_eq!(status(&machine, "web").await, "restarting", "before {wait} ms");
        clock.advance(Duration::from_millis(1));
        assert_eq!(status(&machine, "web").await, "running");
    }
    clock.advance(Duration::from_secs(11));
    machine.exit("web", 0);
    clock.advance(Duration::from_millis(100));
    assert_eq!(status(&machine, "web").await, "running", "the delay was not reset");
    assert_eq!(Containers::inspect(&machine, "web").await.unwrap().unwrap().state.restarts, 5);
}

#[tokio::test]
async fn subscriber_receives_events_without_other_calls() {
    let (machine, clock) = machine();
    run(&machine, "web").await;
    let mut events = machine.subscribe();
    assert_eq!(events.next().await, Some(Ok(BackendEvent::Subscribed)));
    machine.set_behaviour("web", Behaviour::Exits { after: Duration::from_secs(3), code: 1 });
    machine.kill("web");
    let mut actions = Vec::new();
    while actions.len() < 4 {
        match futures::poll!(events.next()) {
            std::task::Poll::Ready(Some(Ok(BackendEvent::Container { action, .. }))) => actions.push(action),
            std::task::Poll::Ready(other) => panic!("{other:?}"),
            std::task::Poll::Pending => assert!(clock.advance_to_next().is_some(), "nothing is due"),
        }
    }
    assert_eq!(actions, ["die", "start", "die", "start"]);
}

#[tokio::test]
async fn manually_stopped_container_stays_stopped() {
    let (machine, clock) = machine();
    run(&machine, "web").await;
    machine.docker_stop("web");
    clock.advance(Duration::from_secs(100));
    assert_eq!(status(&machine, "web").await, "exited");
    machine.docker_start("web").unwrap();
    assert_eq!(status(&machine, "web").await, "running");
    machine.docker_rm("web");
    assert_eq!(status(&machine, "web").await, "absent");
}

#[tokio::test]
async fn prune_removes_completed_job() {
    let (machine, clock) = machine();
    let mut requested = new_container(&machine, "migrate").await;
    requested.restart = Restart::OnFailure;
    let id = Containers::create(&machine, &requested).await.unwrap();
    machine.start(&id).await.unwrap();
    clock.advance(Duration::from_secs(1));
    let state = Containers::inspect(&machine, "migrate").await.unwrap().unwrap().state;
    assert_eq!((state.status.as_str(), state.exit_code, state.restarts), ("exited", 0, 0));
    run(&machine, "web").await;
    machine.prune_containers();
    assert_eq!(status(&machine, "migrate").await, "absent");
    assert_eq!(status(&machine, "web").await, "running");
}

#[tokio::test]
async fn health_follows_behaviour() {
    let (machine, clock) = machine();
    let mut requested = new_container(&machine, "web").await;
    requested.health = Some(check(2));
    let id = Containers::create(&machine, &requested).await.unwrap();
    machine.start(&id).await.unwrap();
    let health = async || Containers::inspect(&machine, "web").await.unwrap().unwrap().state.health;
    assert_eq!(health().await, Some(Health::Starting));
    clock.advance(Duration::from_secs(2));
    assert_eq!(health().await, Some(Health::Healthy));
    machine.set_behaviour("app:1", Behaviour::Unhealthy);
    clock.advance(Duration::from_secs(2));
    assert_eq!(health().await, Some(Health::Healthy), "one failure must not change the state");
    clock.advance(Duration::from_secs(2));
    assert_eq!(health().await, Some(Health::Unhealthy));
    machine.reset_behaviour("app:1");
    clock.advance(Duration::from_secs(2));
    assert_eq!(health().await, Some(Health::Healthy));
    machine.set_behaviour("web", Behaviour::HealthyAfter { after: Duration::from_secs(60) });
    machine.kill("web");
    clock.advance(Duration::from_secs(30));
    assert_eq!(health().await, Some(Health::Unhealthy));
    clock.advance(Duration::from_secs(40));
    assert_eq!(health().await, Some(Health::Healthy));
    assert_eq!(clock.advance_to_next(), None, "something is still scheduled");
}

#[tokio::test]
async fn failed_start_reports_error() {
    let (machine, clock) = machine();
    machine.set_behaviour("web", Behaviour::CannotStart { why: "no such device".into() });
    let id = Containers::create(&machine, &new_container(&machine, "web").await).await.unwrap();
    assert!(matches!(machine.start(&id).await, Err(BackendError::Failed(_))));
    let state = Containers::inspect(&machine, "web").await.unwrap().unwrap().state;
    assert_eq!((state.status.as_str(), state.running), ("created", false));
    assert!(state.error.contains("no such device"));
    machine.reset_behaviour("web");
    machine.start(&id).await.unwrap();
    machine.set_behaviour("web", Behaviour::Exits { after: Duration::ZERO, code: 4 });
    machine.kill("web");
    clock.advance(Duration::from_millis(100));
    assert_eq!(status(&machine, "web").await, "restarting", "it must exit at once");
}

/// After its first start, a container identifies its network by id (observed).
#[tokio::test]
async fn start_fails_after_network_was_recreated() {
    let (machine, _) = machine();
    let mut requested = new_container(&machine, "web").await;
    requested.network = Some(network(&machine, "net", "10.90.0.0/24").await);
    let id = Containers::create(&machine, &requested).await.unwrap();
    machine.start(&id).await.unwrap();
    machine.remove_network("net");
    assert_eq!(Containers::inspect(&machine, "web").await.unwrap().unwrap().networks, []);
    let attachment = network(&machine, "net", "10.90.0.0/24").await;
    machine.connect(&attachment, "web").await.unwrap();
    machine.stop(&id, Duration::ZERO).await.unwrap();
    let observed = Networks::inspect(&machine, "net").await.unwrap().unwrap();
    Networks::remove(&machine, &observed.id).await.unwrap();
    network(&machine, "net", "10.90.0.0/24").await;
    assert!(matches!(machine.start(&id).await, Err(BackendError::NotFound(_))));
}

#[tokio::test]
async fn edit_changes_only_edited_setting() {
    let (machine, _) = machine();
    run(&machine, "web").await;
    let before = Containers::inspect(&machine, "web").await.unwrap().unwrap();
    machine.edit_container("web", |observed| observed.unmanaged_settings.push("privileged".into()));
    let mut after = Containers::inspect(&machine, "web").await.unwrap().unwrap();
    assert_eq!(std::mem::take(&mut after.unmanaged_settings), ["privileged"]);
    assert_eq!(after, before);
}

#[tokio::test]
async fn pull_of_new_version_keeps_image_that_is_in_use() {
    let (machine, _) = machine();
    run(&machine, "web").await;
    let old = Images::inspect(&machine, "app:1").await.unwrap().unwrap();
    machine.publish("app:1").unwrap();
    Images::pull(&machine, "app:1", None, &|_| ()).await.unwrap();
    let new = Images::inspect(&machine, "app:1").await.unwrap().unwrap();
    assert_ne!((&old.id, &old.digest), (&new.id, &new.digest));
    assert!(Images::inspect(&machine, &old.id).await.unwrap().is_some());
    machine.prune_images();
    assert!(Images::inspect(&machine, &old.id).await.unwrap().is_some());
    assert_eq!(Images::inspect(&machine, &new.id).await, Ok(None));
}

#[tokio::test]
async fn http_request_reaches_container_through_proxy() {
    let (machine, _) = machine();
    assert_eq!((machine.http_get("a.local").status, machine.http_get("a.local").body), (200, String::new()));
    let mut requested = new_container(&machine, "photos-web").await;
    requested.network = Some(network(&machine, "net", "10.90.0.0/24").await);
    let id = Containers::create(&machine, &requested).await.unwrap();
    machine.start(&id).await.unwrap();
    let ip = Containers::inspect(&machine, "photos-web").await.unwrap().unwrap().networks.remove(0).ip;
    assert_eq!(ip, "10.90.0.128");
    let action = RouteAction::ReverseProxy { address: format!("{ip}:80") };
    let route = ProxyRoute { id: "a".into(), hosts: vec!["a.local".into()], action };
    machine.reset(&[route], &Listeners::default()).await.unwrap();
    assert_eq!(machine.http_get("a.local").container.as_deref(), Some("photos-web"));
    machine.set_behaviour("photos-web", Behaviour::Unresponsive);
    assert_eq!(machine.http_get("a.local").status, 502);
    machine.reset_behaviour("photos-web");
    machine.docker_stop("photos-web");
    assert_eq!(machine.http_get("a.local").status, 502);
    assert_eq!(machine.http_get("b.local").status, 404);
}

#[tokio::test]
async fn proxy_container_loses_configuration_on_restart() {
    let (machine, _) = machine();
    let id = Containers::create(&machine, &new_container(&machine, "caddy").await).await.unwrap();
    machine.start(&id).await.unwrap();
    machine.set_proxy_container("caddy");
    let action = RouteAction::StaticPage { status: 200, html: "a".into() };
    let route = ProxyRoute { id: "a".into(), hosts: vec!["a.local".into()], action };
    machine.reset(std::slice::from_ref(&route), &Listeners::default()).await.unwrap();
    machine.docker_stop("caddy");
    assert_eq!(machine.http_get("a.local").status, 0);
    assert!(matches!(machine.read().await, Err(BackendError::Unavailable(_))));
    assert!(matches!(machine.reset(&[], &Listeners::default()).await, Err(BackendError::Unavailable(_))));
    machine.docker_start("caddy").unwrap();
    assert!(machine.read().await.unwrap().base_problem.is_some(), "configuration was kept");
    machine.reset(&[route], &Listeners::default()).await.unwrap();
    assert_eq!(machine.http_get("a.local").status, 200);
}
