//! What comes back from Docker.

use std::path::Path;

use hearth_backends::{BackendError, Containers};
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixListener;

use crate::fixture::{Fixture, request};
use crate::recorder::{SECRET, read_request};

#[tokio::test]
async fn hides_details_of_what_is_not_the_servers() {
    let gate = Fixture::recording();
    let listed =
        json!([{ "Id": "id-a", "Name": "a", "Driver": "", "Command": SECRET, "Labels": { "a": SECRET } }]);
    gate.recorder.objects.lock().unwrap().extend([
        ("/info".into(), json!({ "ServerVersion": "id-1", "HttpProxy": SECRET })),
        ("/networks".into(), listed.clone()),
        ("/containers/json".into(), listed),
    ]);
    let list = "/containers/json?filters=%7B%22label%22:%5B%22hearth.dev/uid%22%5D%7D";
    for path in [
        "/info",
        "/networks",
        "/networks/bridge",
        list,
        "/containers/hearth-server/json",
        "/containers/inherits/json",
    ] {
        let response = gate.send(request(&format!("GET {path}"), "")).await;
        assert!(response.contains("id-") && !response.contains(SECRET), "{path}: {response}");
    }
    let squatter = gate.backend().inspect("own_squatter").await.unwrap().unwrap();
    assert!(squatter.env.is_empty() && squatter.state.running);
}

#[tokio::test]
async fn streams_are_unbuffered_and_end_with_the_client() {
    let gate = Fixture::before(Path::new("docker.sock"));
    let listener = UnixListener::bind(gate.path("docker.sock")).unwrap();
    let exec = json!({ "Action": format!("exec_start: {SECRET}") });
    let die = json!({ "Action": "die", "Actor": { "Attributes": { "a": SECRET, "exitCode": "first" } } });
    let events = format!("{exec}\n{die}\n");
    for (line, text) in [("POST /images/create?fromImage=web&tag=1", "first"), ("GET /events", &events)] {
        let mut client = gate.open(request(line, "").as_bytes()).await;
        let (mut docker, _) = listener.accept().await.unwrap();
        read_request(&mut docker).await;
        let chunks: String = text.chars().flat_map(|c| ['1', '\r', '\n', c, '\r', '\n']).collect();
        let mut received = String::new();
        for (sent, expected) in
            [("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", "200 OK"), (&chunks, "first")]
        {
            docker.write_all(sent.as_bytes()).await.unwrap();
            while !received.replace("\r\n1\r\n", "").contains(expected) {
                received.push(client.read_u8().await.unwrap().into());
            }
        }
        assert!(!received.contains(SECRET));
        drop(client);
        assert!(docker.read_u8().await.is_err());
    }
}

#[tokio::test]
async fn missing_docker_is_unavailable_and_not_absent() {
    let gate = Fixture::recording();
    let backend = gate.backend();
    assert_eq!(backend.inspect("own_absent").await, Ok(None));
    std::fs::remove_file(gate.path("docker.sock")).unwrap();
    for backend in [backend, gate.backend()] {
        let result = backend.inspect("own_absent").await;
        assert!(
            matches!(&result, Err(BackendError::Unavailable(text)) if text.contains("cannot use Docker")),
            "{result:?}"
        );
    }
}
