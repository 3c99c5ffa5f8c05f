//! Every call of Hearth's Docker backend, through the gate to the Docker of this machine.

use std::panic::{AssertUnwindSafe, resume_unwind};
use std::path::Path;
use std::time::Duration;
use std::{env, process};

use futures::{FutureExt, StreamExt, TryStreamExt, stream};
use hearth_backends::commands::{Command, Input, Output};
use hearth_backends::containers::{LogOptions, NewContainer};
use hearth_backends::{BackendEvent, Commands, Containers, Events, Images, Networks};
use hearth_docker::Docker;
use hearth_docker::commands::gate::GateCommands;
use hearth_meta::labels::UID;

use crate::fixture::{Fixture, request};

#[tokio::test]
#[ignore = "needs the real machine"]
async fn backend_works_through_gate() {
    let [address, prefix] =
        ["HEARTH_TEST_DOCKER", "HEARTH_TEST_IMAGE_PREFIX"].map(|name| env::var(name).expect(name));
    let gate = Fixture::before(Path::new(address.trim_start_matches("unix://")));
    let (direct, name) = (Docker::connect(&address).unwrap(), format!("own_gate-{}", process::id()));
    let test = async {
        let image = read_image(&gate, &format!("{prefix}/web:1")).await;
        run_container(&gate, &direct, &declare(&gate, &name, image)).await;
    };
    let result = AssertUnwindSafe(test).catch_unwind().await;
    Containers::remove(&direct, &name).await.unwrap();
    Networks::remove(&direct, &name).await.unwrap();
    result.unwrap_or_else(|panic| resume_unwind(panic));
    assert_eq!(gate.state().refusals, []);
}

/// Without the agent's help, Docker would kill the shell after the grace period.
#[tokio::test]
#[ignore = "needs the real machine"]
async fn stop_signal_reaches_child_of_shell_through_gate() {
    let [address, prefix] =
        ["HEARTH_TEST_DOCKER", "HEARTH_TEST_IMAGE_PREFIX"].map(|name| env::var(name).expect(name));
    let gate = Fixture::before(Path::new(address.trim_start_matches("unix://")));
    gate.state().has_real_processes = true;
    let (direct, name) = (Docker::connect(&address).unwrap(), format!("own_stop-{}", process::id()));
    let test = async {
        let reference = format!("{prefix}/web:1");
        direct.pull(&reference, None, &|_| {}).await.unwrap();
        let image = Images::inspect(&direct, &reference).await.unwrap().unwrap().id;
        let script = r#"sh -c 'trap "sleep 1; exit 7" TERM; sleep 600 & echo ready; wait'; exit $?"#;
        let new = NewContainer {
            entrypoint: Some(vec!["sh".into(), "-c".into()]),
            command: Some(vec![script.into()]),
            labels: [(UID.to_owned(), name.clone())].into(),
            ..NewContainer::new(name.clone(), image, reference)
        };
        let id = Containers::create(&direct, &new).await.unwrap();
        direct.start(&id).await.unwrap();
        let mut log = direct.logs(&id, &LogOptions { follow: true, ..LogOptions::default() }).await.unwrap();
        assert_eq!(log.next().await.unwrap().unwrap().text, "ready");
        gate.backend().stop(&id, Duration::from_secs(30)).await.unwrap();
        let state = Containers::inspect(&direct, &name).await.unwrap().unwrap().state;
        assert_eq!((state.status.as_str(), state.exit_code), ("exited", 7));
    };
    let result = AssertUnwindSafe(test).catch_unwind().await;
    Containers::remove(&direct, &name).await.unwrap();
    result.unwrap_or_else(|panic| resume_unwind(panic));
}

async fn read_image(gate: &Fixture, reference: &str) -> String {
    let docker = gate.backend();
    gate.state().images.push(reference.into());
    docker.pull(reference, None, &|_| {}).await.unwrap();
    let id = Images::inspect(&docker, reference).await.unwrap().unwrap().id;
    // The backend makes this call only for a registry that it cannot reach itself.
    let remote = gate.send(request(&format!("GET /distribution/{reference}/json"), "")).await;
    assert!(remote.contains(r#""digest":"sha256:"#), "{remote}");
    let archive = docker.read_directory(&id, "/bin").await.unwrap().unwrap();
    assert!(!archive.try_concat().await.unwrap().is_empty());
    Images::remove(&docker, &format!("{reference}-absent")).await.unwrap();
    id
}

/// Without devices and host ports, which this machine may not have to spare.
fn declare(gate: &Fixture, name: &str, image: String) -> NewContainer {
    let (mut state, number) = (gate.state(), process::id() % 256);
    state.subnet = format!("198.19.{number}.0/24");
    let spec = &mut state.container.spec;
    (spec.image.digest, spec.devices, spec.ports) = (image, Vec::new(), Vec::new());
    spec.networks[0].name = name.into();
    spec.networks[0].address = format!("198.19.{number}.2").parse().ok();
    drop(state);
    gate.new_container(name)
}

async fn run_container(gate: &Fixture, direct: &Docker, new: &NewContainer) {
    let (docker, name) = (gate.backend(), &new.name);
    assert_eq!(docker.engine_info().await, direct.engine_info().await);
    let mut events = docker.subscribe();
    assert_eq!(events.next().await, Some(Ok(BackendEvent::Subscribed)));
    let network = Networks::create(&docker, &gate.new_network(name)).await.unwrap();
    assert!(Networks::list(&docker).await.unwrap().iter().any(|listed| listed.id == network));
    assert!(docker.used_ranges().await.unwrap().iter().any(|used| used.user.to_text().contains(name)));

    let id = Containers::create(&docker, new).await.unwrap();
    docker.disconnect(name, name).await.unwrap();
    docker.connect(new.network.as_ref().unwrap(), name).await.unwrap();
    let created = Containers::inspect(&docker, name).await.unwrap().unwrap();
    assert_eq!((&created.networks[0].name, &created.unmanaged_settings), (name, &Vec::new()));
    docker.start(&id).await.unwrap();
    let started =
        BackendEvent::Container { name: name.clone(), uid: Some("uid".into()), action: "start".into() };
    while events.next().await.unwrap().unwrap() != started {}
    let mut log = docker.logs(&id, &LogOptions { follow: true, ..LogOptions::default() }).await.unwrap();
    assert_eq!(log.next().await.unwrap().unwrap().text, "ready");
    docker.usage(&id).await.unwrap();
    run_commands(&GateCommands(docker.clone()), &id).await;
    let all = Containers::list(&docker, None).await.unwrap();
    let uid = &all.iter().find(|listed| listed.name == *name).unwrap().labels["hearth.dev/uid"];
    assert!(Containers::list(&docker, Some(uid)).await.unwrap().iter().any(|listed| listed.name == *name));
    assert!(Containers::list(&docker, Some("another")).await.unwrap().is_empty());
    assert_eq!(Networks::inspect(&docker, name).await, Networks::inspect(direct, name).await);

    docker.stop(&id, Duration::from_secs(1)).await.unwrap();
    docker.exit_cause(&Containers::inspect(&docker, name).await.unwrap().unwrap()).await.unwrap();
    Networks::remove(&docker, &network).await.unwrap();
    docker.disconnect(name, name).await.unwrap();
    for _ in 0..2 {
        Containers::remove(&docker, &id).await.unwrap();
    }
    assert_eq!(Containers::inspect(direct, name).await, Ok(None));
}

async fn run_commands(commands: &GateCommands, id: &str) {
    let start = async |script: &str, inputs: Vec<Input>| {
        let words = ["sh", "-c", script].map(String::from).into();
        let command = Command { words, has_input: true, has_terminal: false };
        commands.run(id, &command, stream::iter(inputs).boxed()).await.unwrap()
    };
    let many = || [vec![Input::Data(vec![0; 30_000]); 100], vec![Input::End]].concat();
    let outputs: Vec<_> = start("wc -c >&2; exit 3", many()).await.try_collect().await.unwrap();
    assert_eq!(outputs, [Output::Stderr(b"3000000\n".into()), Output::Exit(3)]);

    // It takes none of its input, which must not hide that the server is away.
    let mut outputs = start("trap 'touch /tmp/ended' HUP; echo started; sleep 600 & wait", many()).await;
    outputs.next().await.unwrap().unwrap();
    let _ = tokio::time::timeout(Duration::from_millis(200), outputs.next()).await;
    drop(outputs);
    let wait = start("timeout 60 sh -c 'until [ -e /tmp/ended ]; do sleep 0.1; done'", Vec::new()).await;
    assert_eq!(wait.try_collect::<Vec<_>>().await.unwrap(), [Output::Exit(0)]);
}
