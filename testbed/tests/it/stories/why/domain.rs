//! The faults of a domain.

use hearth_fake::WRONG_TOKEN;
use serde_json::json;

use super::{RootCause, machine};
use crate::test_server::TestServer;

async fn apply(server: &TestServer, token: &str) -> RootCause {
    let metadata = json!({ "name": "dns-token", "namespace": "system" });
    let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": { "token": token } });
    server.apply(&secret).await;
    let spec = json!({ "name": "home.example.org", "dns": { "provider": "rfc2136", "server": "ns.example.org", "credentials": "dns-token" } });
    server.apply(&json!({ "apiVersion": "hearth.dev/v1", "kind": "Domain", "metadata": { "name": "home" }, "spec": spec })).await;
    ("domain/home", "domain/home")
}

pub(super) async fn token_is_wrong(server: &TestServer) -> RootCause {
    apply(server, WRONG_TOKEN).await
}

pub(super) async fn authority_refuses(server: &TestServer) -> RootCause {
    machine(server).change_internet(|internet| internet.refusal = Some("CAA forbids it".into()));
    apply(server, "right").await
}

pub(super) async fn router_drops_answers(server: &TestServer) -> RootCause {
    machine(server).change_internet(|internet| internet.home_answer = Some(Vec::new()));
    apply(server, "right").await
}

pub(super) async fn home_answers_everybody(server: &TestServer) -> RootCause {
    let object = |kind, metadata, spec| json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": metadata, "spec": spec });
    server.apply(&object("HomeNetwork", json!({ "name": "home" }), json!({ "reach": "Everybody" }))).await;
    let metadata = json!({ "name": "page", "namespace": "household" });
    server.apply(&object("Exposure", metadata, json!({ "host": "page.local" }))).await;
    ("exposure/page", "exposure/page")
}
