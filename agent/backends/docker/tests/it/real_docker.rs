//! Contract tests against the Docker of this machine, and tests that need a real one.

mod command_ends;
mod image_store;
mod manual_changes;
mod originals;
mod slow_registry;
mod stop_signal;

use std::panic::{AssertUnwindSafe, resume_unwind};

use futures::FutureExt;
use hearth_contracts::{ContainerFixture, TestContext};

use crate::docker_fixture::DockerFixture;

/// Runs a test, and removes what it created.
async fn with_docker(test: impl AsyncFnOnce(&DockerFixture, &TestContext<'_>)) {
    let fixture = DockerFixture::find().await;
    let context = TestContext::new(&fixture);
    let result = AssertUnwindSafe(test(&fixture, &context)).catch_unwind().await;
    context.clean_up().await;
    fixture.clear().await;
    if let Err(panic) = result {
        resume_unwind(panic);
    }
}

async fn run_test(test: &str) {
    with_docker(async |fixture, _| hearth_contracts::run_test(fixture, test).await).await;
}

macro_rules! tests {
    ($($suite:ident { $($test:ident)* })*) => {
        $(mod $suite { $(
            #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
            #[ignore = "needs the real machine"]
            async fn $test() {
                super::run_test(concat!(stringify!($suite), "::", stringify!($test))).await;
            }
        )* })*
    };
}
hearth_contracts::container_contract_tests!(tests);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the real machine"]
async fn reports_whether_image_has_a_health_check() {
    with_docker(async |fixture, _| {
        let images = fixture.images();
        for (test, expected) in [(&["CMD", "true"][..], true), (&["NONE"], false), (&[], false)] {
            let reference = fixture.image_with_health_test(test).await;
            let image = images.inspect(&reference).await;
            images.remove(&reference).await.unwrap();
            assert_eq!(image.unwrap().unwrap().has_health_check, expected, "{test:?}");
        }
    })
    .await;
}
