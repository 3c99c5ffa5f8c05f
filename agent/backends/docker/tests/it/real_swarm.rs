//! The contract of Docker Swarm. It changes the whole Docker, so only `platforms` runs it, in a box.

use std::env;
use std::net::Ipv4Addr;
use std::time::Duration;

use hearth_backends::{Containers, Swarm};
use hearth_contracts::swarm::manager_runs_and_replaces_replicas;
use hearth_docker::Docker;

#[tokio::test]
#[ignore = "needs a disposable Docker"]
async fn swarm_keeps_its_contract_or_names_old_docker() {
    let docker = Docker::connect(&env::var("HEARTH_TEST_DISPOSABLE_DOCKER").unwrap()).unwrap();
    let obstacle = Swarm::inspect(&docker).await.unwrap().obstacle;
    if docker.engine_info().await.unwrap().version.starts_with("20.") {
        return assert!(obstacle.unwrap().contains("new privileges"));
    }
    assert_eq!(obstacle, None);
    let image = format!("{}/web:1", env::var("HEARTH_TEST_IMAGE_PREFIX").unwrap());
    let pause = async || tokio::time::sleep(Duration::from_millis(500)).await;
    manager_runs_and_replaces_replicas(&docker, (Ipv4Addr::LOCALHOST, &image), pause).await;
}
