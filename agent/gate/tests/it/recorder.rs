//! Stands in for Docker: describes a few containers, networks and images, and records every other request.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use hearth_meta::labels::{LINEAGE, UID};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{UnixListener, UnixStream};

/// Appears in everything that the server must not read.
pub(crate) const SECRET: &str = "hunter2";

#[derive(Debug)]
pub(crate) struct Recorded {
    /// Such as `POST /containers/id-web/start`, without the version.
    pub(crate) line: String,
    pub(crate) headers: String,
    pub(crate) body: String,
}

#[derive(Default)]
pub(crate) struct Recorder {
    /// By path.
    pub(crate) objects: Mutex<BTreeMap<String, Value>>,
    pub(crate) requests: Mutex<Vec<Recorded>>,
}

pub(crate) fn image_id(digit: char) -> String {
    format!("sha256:{}", digit.to_string().repeat(64))
}

impl Recorder {
    pub(crate) fn with_examples() -> Self {
        let mut objects = BTreeMap::new();
        let own = json!({ UID: "uid", LINEAGE: "lineage" });
        let (private, temporary) =
            (json!({ "password": SECRET }), json!({ "hearth.dev/read-only-copy": "" }));
        for (name, labels, image, status) in [
            ("own_web", &own, 'a', "exited"),
            ("renamed", &own, 'a', "exited"),
            ("temporary", &temporary, 'a', "created"),
            ("hearth-server", &private, 'b', "running"),
            ("own_squatter", &private, 'a', "running"),
            ("inherits", &own, 'c', "running"),
            ("inherits-temporary", &temporary, 'c', "running"),
            ("neighbour", &json!({ UID: "uid", LINEAGE: "other" }), 'a', "running"),
        ] {
            let container = json!({
                "Id": format!("id-{name}"), "Name": format!("/{name}"), "Image": image_id(image), "Args": [SECRET],
                "State": { "Status": status, "Running": status == "running", "Error": SECRET },
                "Config": { "Labels": labels, "Env": [SECRET], "Cmd": ["true"] },
                "HostConfig": { "CapDrop": ["ALL"] },
            });
            objects.insert(format!("/containers/id-{name}/json"), container.clone());
            objects.insert(format!("/containers/{name}/json"), container);
        }
        let foreign = ["hearth-server", "host", "bridge", "own_squatter"].map(|name| (name, &private));
        for (name, labels) in [("own_net", &own), ("own_other", &own)].into_iter().chain(foreign) {
            let network =
                json!({ "Id": format!("id-{name}"), "Name": name, "Driver": "bridge", "Labels": labels });
            objects.insert(format!("/networks/{name}"), network);
        }
        for (digit, name) in [('a', "web:1"), ('b', "hearth.invalid/server:1"), ('c', "private:1")] {
            let labels = (digit == 'c').then_some(&own);
            let image = json!({ "Id": image_id(digit), "RepoTags": [name], "Config": { "Labels": labels } });
            for name in [name, &image_id(digit), &digit.to_string()] {
                objects.insert(format!("/images/{name}/json"), image.clone());
            }
        }
        let nameless = json!({ "Id": image_id('d'), "RepoTags": [], "RepoDigests": [] });
        objects.insert(format!("/images/{}/json", image_id('d')), nameless);
        Self { objects: objects.into(), ..Self::default() }
    }

    pub(crate) async fn serve(self: Arc<Self>, listener: UnixListener) {
        while let Ok((mut stream, _)) = listener.accept().await {
            let (status, body) = self.answer(read_request(&mut stream).await);
            let response = format!("HTTP/1.1 {status} -\r\nApi-Version: 1.41\r\n\r\n{body}");
            drop(stream.write_all(response.as_bytes()).await);
        }
    }

    fn answer(&self, request: Recorded) -> (u16, Value) {
        let path = request.line.strip_prefix("GET ").unwrap_or_default().split('?').next().unwrap();
        if let Some(object) = self.objects.lock().unwrap().get(path) {
            return (200, object.clone());
        }
        if path.ends_with("/json") && !path.starts_with("/distribution") || path.starts_with("/networks") {
            return (404, json!({ "message": "not found" }));
        }
        self.requests.lock().unwrap().push(request);
        (200, json!({ "Id": "new", "Warnings": [], "Warning": "" }))
    }
}

pub(crate) async fn read_request(stream: &mut UnixStream) -> Recorded {
    let (mut reader, mut line, mut headers) = (BufReader::new(stream), String::new(), String::new());
    reader.read_line(&mut line).await.unwrap();
    while reader.read_line(&mut headers).await.unwrap() > 2 {}
    let length = headers.lines().find_map(|header| header.strip_prefix("content-length: ")?.parse().ok());
    let mut body = String::new();
    reader.take(length.unwrap_or(0)).read_to_string(&mut body).await.unwrap();
    let line = line.trim_end_matches(" HTTP/1.1\r\n");
    let line =
        (41..=53).fold(line.to_owned(), |line, minor| line.replacen(&format!(" /v1.{minor}/"), " /", 1));
    Recorded { line, headers, body }
}
