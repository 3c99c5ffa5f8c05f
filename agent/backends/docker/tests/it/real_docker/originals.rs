//! A container that somebody else has started.

use std::panic::{AssertUnwindSafe, resume_unwind};
use std::process::Command;

use futures::FutureExt;
use hearth_contracts::originals::stopped_original_resumes_as_it_was;

use super::with_docker;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[expect(clippy::disallowed_methods, reason = "the container is started as a person would")]
async fn other_containers_keep_their_contract() {
    with_docker(async |fixture, _| {
        let [address, prefix] = ["DOCKER", "IMAGE_PREFIX"].map(|name| std::env::var(format!("HEARTH_TEST_{name}")).unwrap());
        let docker = |line: String| {
            let output = Command::new("docker").args(["--host", &address]).args(line.split(' ')).output().unwrap();
            assert!(output.status.success(), "{output:?}");
        };
        let name = format!("original-{}", std::process::id());
        let path = std::env::temp_dir().join(&name).display().to_string();
        docker(format!("run --detach --network none --stop-timeout 1 --name {name} --restart always --volume {path}:/data {prefix}/web:1"));
        let source = format!("container:{name}");
        let result = AssertUnwindSafe(stopped_original_resumes_as_it_was(fixture.docker(), &source, &path)).catch_unwind().await;
        docker(format!("rm --force {name}"));
        std::fs::remove_dir_all(&path).unwrap();
        result.unwrap_or_else(|panic| resume_unwind(panic));
    })
    .await;
}
