//! Many watchers during many writes, beside clients that stop reading: every watcher receives every write once and in order.
//!
//! `HEARTH_CROWD_SECONDS` sets the duration; the default is a few seconds.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use axum::http::Request;
use hearth_engine::{Key, Object, WriteOptions};
use http_body_util::BodyExt;
use kube::client::Body;
use serde_json::{Value, json};

use super::multi_watch::Stream;
use super::test_server::{APPS, TestServer};

/// Watchers of one kind, and watchers of several kinds in one stream.
const WATCHERS: [usize; 2] = [150, 50];
/// Number of objects that change alternately.
const OBJECTS: usize = 20;
const WRITE_INTERVAL: Duration = Duration::from_millis(20);
/// The time until every watcher must have received the last write.
const TIMEOUT: Duration = Duration::from_secs(120);
/// More changes than the buffers of a connection and of a watcher hold.
const FLOOD_WRITES: usize = 2500;
/// The memory limit for the whole test, with both ends of every connection in this process.
const MAX_MEMORY_KIB: u64 = 512 * 1024;

fn seconds() -> u64 {
    std::env::var("HEARTH_CROWD_SECONDS").map_or(5, |seconds| seconds.parse().unwrap())
}

fn version(object: &Value) -> u64 {
    object["metadata"]["resourceVersion"].as_str().unwrap().parse().unwrap()
}

struct Lines {
    body: Body,
    incomplete: Vec<u8>,
}

impl Lines {
    async fn open(client: &kube::Client, path: &str) -> Self {
        let answer = client.send(Request::get(path).body(Body::empty()).unwrap()).await.unwrap();
        Self { body: answer.into_body(), incomplete: Vec::new() }
    }

    async fn next(&mut self) -> Option<Value> {
        loop {
            if let Some(end) = self.incomplete.iter().position(|byte| *byte == b'\n') {
                let line: Vec<u8> = self.incomplete.drain(..=end).collect();
                return Some(serde_json::from_slice(&line).unwrap());
            }
            self.incomplete.extend(self.body.frame().await?.ok()?.into_data().unwrap_or_default());
        }
    }
}

/// Whether this is the version of the last write.
fn is_last(object: &Value) -> bool {
    object["metadata"]["annotations"]["end"] == "end"
}

/// Every version that a watch of one kind received, up to the last.
async fn received(mut lines: Lines) -> Vec<u64> {
    let mut received = Vec::new();
    loop {
        let line = lines.next().await.expect("the watch continues to the last version");
        assert_eq!(line["type"], "MODIFIED", "{line}");
        received.push(version(&line["object"]));
        if is_last(&line["object"]) {
            return received;
        }
    }
}

/// The newest version of each object that a multi-kind stream received, up to the last write.
async fn followed(mut stream: Stream) -> BTreeMap<String, u64> {
    let (mut found, mut newest) = (BTreeMap::new(), 0);
    loop {
        let event = stream.next().await.expect("the watch continues to the last version");
        let object = &event.data["object"];
        if !["ADDED", "MODIFIED"].contains(&event.data["type"].as_str().unwrap()) {
            continue;
        }
        let at = version(object);
        if event.data["type"] == "MODIFIED" {
            assert!(newest < at, "{at} came after {newest}");
            newest = at;
        }
        found.insert(object["metadata"]["name"].as_str().unwrap().to_owned(), at);
        if is_last(object) {
            return found;
        }
    }
}

fn memory_kib() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).unwrap();
    line.trim().trim_end_matches(" kB").parse().unwrap()
}

/// Writes at a steady rate. Returns the versions in order.
async fn write(server: &TestServer, seconds: u64) -> Vec<u64> {
    let ends = Instant::now() + Duration::from_secs(seconds);
    let mut pace = tokio::time::interval(WRITE_INTERVAL);
    let mut versions = Vec::new();
    while Instant::now() < ends {
        pace.tick().await;
        let name = format!("app-{}", versions.len() % OBJECTS);
        let body = json!({ "metadata": { "annotations": { "written": versions.len().to_string() } } });
        versions.push(version(&server.merge(&format!("{APPS}/{name}"), &body).await.body));
    }
    versions
}

/// Changes an object that only the stalled clients watch.
async fn flood(server: &TestServer) {
    let key = Key::new("Secret", "household", "large");
    let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "large", "namespace": "household" }, "data": {} });
    server
        .store
        .create(Object::from_value(secret).unwrap(), &WriteOptions::controller("test"))
        .await
        .unwrap();
    for number in 0..FLOOD_WRITES {
        let text = format!("{number:016}").repeat(512);
        let change = move |old: &Object| {
            let mut new = old.clone();
            new.metadata.annotations.get_or_insert_default().insert("large".into(), text.clone());
            Ok(new)
        };
        server.store.update(&key, &WriteOptions::controller("test"), change).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long"]
async fn long_many_watchers_receive_every_write_beside_a_stalled_one() {
    let server = TestServer::start().await;
    for number in 0..OBJECTS {
        server.create_app(&format!("app-{number}")).await;
    }
    let before = memory_kib();
    let from = server.store.resource_version();
    let mut plain = Vec::new();
    for _ in 0..WATCHERS[0] {
        let path = format!("{APPS}?watch=true&resourceVersion={from}");
        plain.push(tokio::spawn(received(Lines::open(&server.client, &path).await)));
    }
    let mut many = Vec::new();
    for _ in 0..WATCHERS[1] {
        let stream = Stream::open(&server.client, "of=apps&of=images&of=volumes/household", "").await;
        many.push(tokio::spawn(followed(stream)));
    }
    let secrets = format!("/api/v1/namespaces/household/secrets?watch=true&resourceVersion={from}");
    let mut stalled = Lines::open(&server.client, &secrets).await;
    let mut stalled_multi_watch =
        Stream::open(&server.client, &format!("of=secrets@{from}&of=apps@{from}"), "").await;

    let (written, ()) = tokio::join!(write(&server, seconds()), flood(&server));
    let body = json!({ "metadata": { "annotations": { "end": "end" } } });
    let end = version(&server.merge(&format!("{APPS}/app-0"), &body).await.body);
    let written: Vec<u64> = written.into_iter().chain([end]).collect();

    for watcher in plain {
        let received = tokio::time::timeout(TIMEOUT, watcher)
            .await
            .expect("every watcher receives the last write")
            .unwrap();
        assert!(received == written, "{} of {}", received.len(), written.len());
    }
    let mut newest = BTreeMap::new();
    for (number, at) in written[..written.len() - 1].iter().enumerate() {
        newest.insert(format!("app-{}", number % OBJECTS), *at);
    }
    newest.insert("app-0".into(), end);
    for watcher in many {
        let found = tokio::time::timeout(TIMEOUT, watcher)
            .await
            .expect("every watcher receives the last write")
            .unwrap();
        for (name, at) in &newest {
            assert_eq!(found.get(name), Some(at), "{name}");
        }
    }
    let grown = memory_kib().saturating_sub(before);
    assert!(grown < MAX_MEMORY_KIB, "{grown} KiB more");
    expect_expired(&mut stalled).await;
    expect_restarted_part(&mut stalled_multi_watch).await;
}

/// A stalled watch receives what was buffered, and then error 410.
async fn expect_expired(stalled: &mut Lines) {
    let (mut count, mut newest) = (0, 0);
    loop {
        let read = tokio::time::timeout(TIMEOUT, stalled.next()).await.unwrap();
        let line = read.expect("the watch reports an error before it ends");
        if line["type"] == "ERROR" {
            assert_eq!(line["object"]["code"], 410, "{line}");
            break;
        }
        let at = version(&line["object"]);
        assert!(newest < at);
        (count, newest) = (count + 1, at);
    }
    assert!(count < FLOOD_WRITES, "the watch lost nothing, so this test proves nothing: {count}");
    assert!(stalled.next().await.is_none(), "the watch ends after the error");
}

/// In a multi-kind stream, only the stalled part starts again.
async fn expect_restarted_part(stream: &mut Stream) {
    let mut words = Vec::new();
    while words.last().is_none_or(|word| word != "BOOKMARK secrets") {
        let event = tokio::time::timeout(TIMEOUT, stream.next()).await.unwrap().unwrap();
        let word = |field: &str| event.data[field].as_str().unwrap_or_default().to_owned();
        let text = format!("{} {}", word("type"), word("of"));
        if event.data["type"] == "ERROR" {
            assert_eq!(event.data["object"]["code"], 410, "{}", event.data);
        }
        words.push(text);
    }
    let end = ["ERROR secrets", "LIST secrets", "ADDED secrets", "BOOKMARK secrets"];
    assert!(words.ends_with(&end.map(str::to_owned)), "{:?}", &words[words.len().saturating_sub(6)..]);
}
