//! What a crash between two requests leaves in a swarm.

use hearth_backends::Services;
use hearth_contracts::swarm::sample_service;
use hearth_meta::labels::UID;

use super::{MockDocker, Response};

const GATEWAY: &str = r#"{"Name": "docker_gwbridge", "Labels": {
    "hearth.dev/swarm-membership": "{\"address\": \"192.0.2.1\", \"subnet\": \"10.89.250.0/24\"}"
}}"#;
const SERVICES: &str = r#"[{"ID": "web", "Spec": {"Labels": {"hearth.dev/uid": "uid"}}}]"#;
const SECRETS: &str = r#"[
    {"ID": "one", "Spec": {"Labels": {"hearth.dev/uid": "uid"}}},
    {"ID": "two", "Spec": {"Labels": {"hearth.dev/uid": "uid"}}}
]"#;

/// It creates nothing.
fn manager(services: &'static str) -> MockDocker {
    MockDocker::new("1.45", move |request| match request {
        _ if request.starts_with("POST") => Response::Complete(500, r#"{"message": "refused"}"#),
        _ if request.contains("/docker_gwbridge") => Response::Complete(200, GATEWAY),
        _ if request.contains("/services") => Response::Complete(200, services),
        _ if request.contains("/secrets?") => Response::Complete(200, SECRETS),
        _ => Response::Complete(200, "[]"),
    })
}

fn has_deleted(mock: &MockDocker, path: &str) -> bool {
    mock.requests().iter().any(|it| it.starts_with("DELETE") && it.ends_with(path))
}

#[tokio::test]
async fn secrets_without_service_are_listed_and_removed() {
    for (services, has_only_files) in [("[]", true), (SERVICES, false)] {
        let mock = manager(services);
        let listed = Services::list(&mock.docker()).await.unwrap();
        let found = Vec::from_iter(listed.iter().map(|it| (it.label(UID), it.has_only_files)));
        assert_eq!(found, [("uid", has_only_files)]);
        Services::remove(&mock.docker(), "uid").await.unwrap();
        assert!(has_deleted(&mock, "/secrets/one") && has_deleted(&mock, "/secrets/two"));
    }
}

#[tokio::test]
async fn ingress_is_removed_before_the_first_service() {
    for (services, is_removed) in [("[]", true), (SERVICES, false)] {
        let mock = manager(services);
        Services::apply(&mock.docker(), &sample_service("web:1")).await.unwrap_err();
        assert_eq!(has_deleted(&mock, "/networks/ingress"), is_removed);
    }
}
