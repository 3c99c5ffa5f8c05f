//! Contract tests of routes whose requests wait during maintenance.
//!
//! Contract tests run against both the real backend and its in-memory fake.

use std::collections::BTreeSet;

use hearth_backends::BackendError;
use hearth_backends::proxy::{Gate, Listeners, PortRoute};

use super::{ProxyFixture, expected_routes, forward, read};

/// Nothing listens on the server's socket here, so a held route must refuse requests, and all others must work.
pub(super) async fn hold_closes_one_route_without_a_reload(fixture: &dyn ProxyFixture) {
    let (app, port) = (fixture.start_upstream().await, fixture.free_port());
    let routes = [forward("a", &app), forward("b", &app)];
    let (action, hosts) = (routes[0].action.clone(), routes[0].hosts.clone());
    let gate = |id: &str, port| Gate { route_id: id.into(), port, socket: "/run/hearth/none.sock".into() };
    let listeners = Listeners {
        ports: vec![PortRoute { port, action, refused: Vec::new(), allowed: Vec::new(), hosts }],
        route_hosts: vec!["a.local".into(), "b.local".into()],
        gates: vec![gate("a", None), gate("a", Some(port)), gate("b", None)],
        ..Listeners::default()
    };
    fixture.proxy().reset(&routes, &listeners).await.expect("reset succeeds");
    let before = read(fixture).await;
    assert_eq!((&before.base_problem, &before.listeners), (&None, &listeners));
    assert_eq!(before.routes, expected_routes(&routes));
    for (holds, status) in [(BTreeSet::from(["a".to_owned()]), 503), (BTreeSet::new(), 200)] {
        fixture.proxy().set_holds(&holds).await.expect("the holds are set");
        assert_eq!([fixture.http_get("a.local").await.0, fixture.status_at_port(port).await], [status; 2]);
        assert_eq!(fixture.http_get("b.local").await.0, 200);
        let observed = read(fixture).await;
        assert_eq!((&observed.holds, &observed.etag), (&holds, &before.etag));
    }
}

pub(super) async fn hold_outlasts_the_configuration(fixture: &dyn ProxyFixture) {
    let holds = BTreeSet::from(["a".to_owned()]);
    fixture.proxy().reset(&[], &Listeners::default()).await.expect("reset succeeds");
    fixture.proxy().set_holds(&holds).await.expect("the holds are set");
    let invalid = fixture.proxy().set_holds(&BTreeSet::from(["../a".to_owned()])).await;
    assert!(matches!(invalid, Err(BackendError::Rejected(_))), "{invalid:?}");
    fixture.clear_configuration().await;
    assert_eq!(read(fixture).await.holds, holds);
}
