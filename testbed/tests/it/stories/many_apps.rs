//! Forty apps are installed at once.

use std::collections::BTreeSet;

use hearth_engine::Query;
use hearth_kinds::Network;
use serde_json::json;

use crate::test_server::{TestServer, app, on_fake, on_real};

const APPS: usize = 40;

#[test]
#[ignore = "long"]
fn long_fake_forty_apps_start_without_restarting_proxy() {
    on_fake(forty_apps_start_without_restarting_proxy);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_forty_apps_start_without_restarting_proxy() {
    on_real(forty_apps_start_without_restarting_proxy);
}

async fn forty_apps_start_without_restarting_proxy(server: &TestServer) {
    let image = server.machine.image("web:1").await;
    let proxy = server.container("system/caddy").await.unwrap();
    let reloads = server.machine.count_proxy_reloads().await;
    let names: Vec<String> = (1..=APPS).map(|number| format!("app-{number}")).collect();
    for name in &names {
        let web = json!({
            "image": image, "environment": { "NAME": name }, "expose": ["8080"], "stop_grace_period": "1s",
        });
        server.apply(&app(name, &json!({ "web": web }))).await;
    }
    for name in &names {
        server.wait_for_summary("App", name, "Ready").await;
    }
    server.wait_until_idle().await;

    let networks = server.store().list(&Query::of::<Network>().in_namespace("household")).items;
    let subnets: BTreeSet<String> =
        networks.iter().map(|network| network.spec()["subnet"].to_string()).collect();
    assert_eq!(subnets.len(), APPS);
    for name in &names {
        server.wait_until_served(name).await;
        if server.machine.real().is_some() {
            let page = server.get_page(name).await;
            assert!(page.body.starts_with(&format!("Hello from {name}\n")), "{}", page.body);
        }
    }
    let after = server.container("system/caddy").await.unwrap();
    assert_eq!((after.id, after.state.started_at), (proxy.id, proxy.state.started_at));
    // Each route first shows a status page and then leads to its app.
    let changes = 2 * APPS;
    let reloads = server.machine.count_proxy_reloads().await - reloads;
    assert!(reloads * 5 <= changes * 3, "{reloads} reloads for {changes} changes");
}
