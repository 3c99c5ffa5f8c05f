//! What Docker alone would get wrong about a command.

use std::time::Duration;

use futures::{StreamExt, stream};
use hearth_backends::commands::{Command, Input, Outputs};
use hearth_contracts::commands::{Transcript, command};
use hearth_contracts::{TestCommand, TestContext};

use super::with_docker;

async fn start(context: &TestContext<'_>, id: &str, command: &Command, inputs: Vec<Input>) -> Outputs {
    context.fixture.commands().run(id, command, stream::iter(inputs).boxed()).await.unwrap()
}

async fn read(context: &TestContext<'_>, id: &str, script: &str) -> String {
    let outputs = start(context, id, &command(&["sh", "-c", script], false), Vec::new()).await;
    String::from_utf8(Transcript::read(outputs).await.unwrap().stdout).unwrap()
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn command_has_user_and_sandbox_and_ends_with_its_reader() {
    with_docker(async |_, context| {
        let id = context.start_container(&context.container_config("one", TestCommand::Serve).await).await;
        let sandbox = read(context, &id, "id -u; grep -E 'CapBnd|NoNewPrivs' /proc/self/status").await;
        assert_eq!(sandbox, "1000\nCapBnd:\t0000000000000000\nNoNewPrivs:\t1\n");

        let script = [
            "sh",
            "-c",
            "trap '' HUP; sleep 4711 & setsid sleep 4711 & echo started; cat; touch /dev/shm/complete",
        ];
        let mut running = Vec::new();
        for has_terminal in [false, true] {
            let mut outputs =
                start(context, &id, &Command { has_terminal, ..command(&script, true) }, Vec::new()).await;
            outputs.next().await.unwrap().unwrap();
            running.push(outputs);
        }
        let count = async || {
            read(context, &id, "cat /proc/[0-9]*/cmdline | tr '\\0' '\\n' | grep -c '^471[1]$'").await
        };
        context.wait_until("all sleep", async || (count().await == "4\n").then_some(())).await;
        drop(running);
        context.wait_until("all have ended", async || (count().await == "0\n").then_some(())).await;
        assert_eq!(
            read(context, &id, "touch /dev/shm/other; ls /dev/shm").await,
            "other\n",
            "no input has ended"
        );
    })
    .await;
}

/// As `hearth exec db -- pg_dump | ssh …` does when the line stalls at the end.
#[tokio::test]
#[ignore = "needs the real machine"]
async fn slow_reader_gets_the_end_of_the_output() {
    with_docker(async |_, context| {
        let id = context.start_container(&context.container_config("one", TestCommand::Serve).await).await;
        // The command of one of these sizes exits while the buffers on the way are full.
        let sizes = Vec::from_iter((1100..1700).step_by(50).map(|kibibytes| kibibytes * 1024));
        let mut running = Vec::new();
        for size in &sizes {
            let words = ["head", "-c", &size.to_string(), "/dev/zero"];
            running.push(start(context, &id, &command(&words, false), Vec::new()).await);
        }
        tokio::time::sleep(Duration::from_secs(3)).await;
        let mut received = Vec::new();
        for outputs in running {
            received.push(Transcript::read(outputs).await.unwrap().stdout.len());
        }
        assert_eq!(received, sizes);
    })
    .await;
}
