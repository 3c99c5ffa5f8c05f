//! Contract tests of the machine's name servers.

use std::net::Ipv4Addr;
use std::sync::Arc;

use hearth_engine::ManualClock;
use hearth_fake::Machine;

#[tokio::test]
async fn resolver_keeps_its_contract() {
    let machine = Machine::new(Arc::new(ManualClock::new("2026-03-01T12:00:00Z".parse().unwrap())));
    let write = |servers: &[Ipv4Addr]| machine.set_name_servers(servers);
    hearth_contracts::resolver::run_tests(&machine, write, || machine.give_docker_name_servers()).await;
}
