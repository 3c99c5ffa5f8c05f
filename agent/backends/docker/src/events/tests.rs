//! Tests with events captured from Docker 20.10.

use bollard::models::EventMessage;
use hearth_backends::BackendEvent;

use super::{ACTIONS, Timestamp, event_from, find_last_exit};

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

#[test]
fn lack_of_memory_belongs_to_the_run_that_had_it() {
    let event = |word: &str| {
        let (action, code) = word.split_once('=').unwrap_or((word, ""));
        let event = serde_json::json!({ "Action": action, "Actor": { "Attributes": { "exitCode": code } } });
        serde_json::from_value::<EventMessage>(event).unwrap()
    };
    for (events, expected) in [
        ("start oom die=137 start", Some((Some(137), true))),
        ("start die=137 oom start", Some((Some(137), true))),
        ("oom die=137 start die=3 start", Some((Some(3), false))),
        ("die=3 start oom", Some((Some(3), false))),
        // The gate of an earlier version passes on no exit code.
        ("oom die start", Some((None, true))),
        ("start", None),
    ] {
        let exit = find_last_exit(&Vec::from_iter(events.split(' ').map(event)), Timestamp::UNIX_EPOCH);
        assert_eq!(exit.map(|exit| (exit.exit_code, exit.out_of_memory)), expected, "{events}");
    }
}
