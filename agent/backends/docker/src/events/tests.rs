//! Tests with events captured from Docker 20.10.

use bollard::models::EventMessage;
use hearth_backends::BackendEvent;

use super::{ACTIONS, event_from};

fn captured() -> Vec<BackendEvent> {
    let lines = include_str!("captured/events.jsonl").lines();
    lines.filter_map(|line| event_from(serde_json::from_str::<EventMessage>(line).unwrap())).collect()
}

#[test]
fn parses_all_captured_events() {
    let all = captured();
    assert_eq!(all.len(), include_str!("captured/events.jsonl").lines().count());
    let oom = BackendEvent::Container {
        name: "home-oom".to_owned(),
        uid: Some("u-1".to_owned()),
        action: "oom".to_owned(),
    };
    assert!(all.contains(&oom));
    assert!(all.iter().any(
        |event| matches!(event, BackendEvent::Container { action, .. } if action == "health_status: healthy")
    ));
    assert!(all.contains(&BackendEvent::Network {
        name: "home-net5".to_owned(),
        container: None,
        action: "create".to_owned()
    }));
    assert!(all.iter().any(|event| matches!(event, BackendEvent::Image { reference, .. } if reference == "127.0.0.1:39315/sample/db:1")));
}

#[test]
fn ignores_unknown_events() {
    let check = |line: &str| assert_eq!(event_from(serde_json::from_str(line).unwrap()), None, "{line}");
    check("{}");
    check(r#"{"Type":"container","Action":"die"}"#);
    check(r#"{"Type":"daemon","Action":"reload","Actor":{"ID":"x","Attributes":{"name":"vm"}}}"#);
}

#[test]
fn requested_actions_are_sorted() {
    assert!(ACTIONS.is_sorted());
}
