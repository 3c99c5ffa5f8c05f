//! However a compose file spells a field, its container is created once, has the meant value, and shows no difference.
//!
//! `spellings/fields.txt` lists equivalent spellings for every field that reaches Docker. The seed decides which are
//! combined in a service.

use std::fmt::Write as _;

use serde_json::{Value, json};

use crate::test_server::{SeededRandom, TestServer, app, on_real, repetitions};

/// Spellings with the same meaning.
struct Group {
    /// What `docker inspect` must show, by JSON pointer.
    expected: Vec<(&'static str, Value)>,
    spellings: Vec<&'static str>,
}

fn groups() -> Vec<Group> {
    let group = |text: &'static str| {
        let lines = text.lines().filter(|line| !line.starts_with('#'));
        let (expected, spellings): (Vec<_>, Vec<_>) = lines.partition(|line| line.starts_with('/'));
        let parse = |line: &'static str| {
            let (pointer, value) = line.split_once(' ').unwrap();
            (pointer, value.parse().unwrap())
        };
        Group { expected: expected.into_iter().map(parse).collect(), spellings }
    };
    include_str!("spellings/fields.txt").split("\n\n").map(group).collect()
}

#[test]
#[ignore = "needs the real machine"]
fn real_spellings_cause_no_difference() {
    on_real(async |server| {
        let mut random = SeededRandom::with_seed(SeededRandom::seed_from_env());
        check_app(server, "spelled", 3, &mut random).await;
    });
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_every_spelling_causes_no_difference() {
    on_real(async |server| {
        let mut random = SeededRandom::with_seed(SeededRandom::seed_from_env());
        let services = groups().iter().map(|group| group.spellings.len()).max().unwrap();
        for round in 0..2 * repetitions() {
            let name = format!("spelled{round}");
            check_app(server, &name, services, &mut random).await;
            server.cli(&["stop", &format!("app/{name}")]).await;
        }
    });
}

/// Each service has every field. From a random first spelling on, each takes the next one.
async fn check_app(server: &TestServer, name: &str, services: usize, random: &mut SeededRandom) {
    let (groups, image) = (groups(), server.machine.image("web:1").await);
    let first: Vec<usize> = groups.iter().map(|_| usize::try_from(random.below(1000)).unwrap()).collect();
    let mut compose =
        "configs: {note: {content: text}}\nsecrets: {key: {environment: TZ}}\nservices:\n".to_owned();
    for service in 0..services {
        writeln!(compose, "  s{service}:\n    image: {image}").unwrap();
        for (group, first) in groups.iter().zip(&first) {
            let spelling = group.spellings[(first + service) % group.spellings.len()];
            spelling.split(" | ").for_each(|field| writeln!(compose, "    {field}").unwrap());
        }
    }
    let mut app = app(name, &json!({}));
    (app["spec"]["compose"], app["spec"]["mainService"]) = (compose.as_str().into(), "s0".into());
    server.install(&app).await;
    server.resync().await;
    for container in (0..services).map(|service| format!("{name}-s{service}")) {
        let context = format!("{container} of\n{compose}");
        assert_eq!(server.count_events("Container", &container, "Created", "").await, 1, "{context}");
        let status = server.get("Container", &container)["status"].take();
        assert_eq!(
            [&status["differences"], &status["baseline"]["deviations"]],
            [&Value::Null; 2],
            "{context}"
        );
        let mut inspected = server.machine.real().unwrap().inspect(&server.docker_name(&container)).await;
        // Hearth adds the app's own name to those of the file.
        let hosts = inspected["HostConfig"]["ExtraHosts"].as_array_mut().unwrap();
        hosts.retain(|host| !host.as_str().unwrap().starts_with(&format!("{name}.local:")));
        for (pointer, value) in groups.iter().flat_map(|group| &group.expected) {
            assert_eq!(inspected.pointer(pointer), Some(value), "{pointer} in {context}");
        }
    }
}
