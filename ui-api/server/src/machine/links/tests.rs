//! Tokens, links and removal over the loopback, and the mirror of a machine that lies.

use std::net::{Ipv4Addr, SocketAddr};

use axum::body::{Body, Bytes};
use hearth_agent_client::mirror::{Mirror, messages};
use hearth_api::VERSION;
use hearth_engine::store::{Deletion, EventKind, EventQuery, NewEvent, OpenOptions};
use hearth_engine::{ManualClock, WriteError};
use hearth_link::Token;
use hearth_link::handshake::Dialer;
use hearth_meta::Text;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

use super::*;
use crate::config::ServeOptions;

/// A server that expects the machine `attic`.
struct Home {
    links: Links,
    clock: ManualClock,
    address: SocketAddr,
    _directory: tempfile::TempDir,
}

fn computer() -> Identity {
    Identity::parse(&Identity::generate().unwrap()).unwrap()
}

impl Home {
    async fn start() -> Self {
        let (clock, directory) =
            (ManualClock::new("2026-03-01T12:00:00Z".parse().unwrap()), tempfile::tempdir().unwrap());
        let (kinds, data_dir) =
            (hearth_kinds::all(&hearth_kinds::Settings::default()), directory.path().to_owned());
        let config =
            Config::resolve(ServeOptions { data_dir: Some(data_dir.clone()), ..ServeOptions::default() });
        let store =
            Store::open(OpenOptions { data_dir, kinds, clock: Arc::new(clock.clone()) }).await.unwrap();
        crate::store::create_namespaces(&store).await.unwrap();
        let (links, listener) =
            (Links::new(&store, &config.unwrap()), TcpListener::bind("127.0.0.1:0").await.unwrap());
        let home = Self {
            links: links.clone(),
            clock,
            address: listener.local_addr().unwrap(),
            _directory: directory,
        };
        tokio::spawn(links.clone().run(CancellationToken::new()));
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                assert!(stream.read(&mut [0; 1024]).await.unwrap() > 0);
                stream.write_all(b"HTTP/1.1 101 Switching Protocols\r\n\r\n").await.unwrap();
                let _ = Box::pin(links.accept("attic".into(), Box::new(stream), None)).await;
            }
        });
        home
    }

    async fn invite(&self) -> Token {
        let token =
            self.links.invite("attic", Some(vec![Ipv4Addr::LOCALHOST.into()]), &write_options()).await;
        token.unwrap().token.parse().unwrap()
    }

    async fn dial(&self, token: &Token, identity: &Identity, hello: Hello) -> Result<Box<dyn Io>, String> {
        let dialer = Dialer { name: "attic", identity, server: &token.server, hello };
        dialer.dial(self.address).await.map(|(io, _)| io).map_err(|error| error.to_string())
    }

    async fn join(&self, token: &Token, identity: &Identity) -> Result<(), String> {
        self.dial(token, identity, Hello { version: VERSION.into(), secret: Some(token.secret) })
            .await
            .map(drop)
    }

    async fn connect(&self, token: &Token, identity: &Identity, version: &str) -> Result<Session, String> {
        let io = self.dial(token, identity, Hello { version: version.into(), secret: None }).await?;
        Ok(Session::of_machine(io, |_| std::future::ready(Err("answered".into()))).await.unwrap())
    }

    async fn call(&self) -> String {
        self.links.open("attic", &Purpose::Agent).await.err().unwrap().to_string()
    }

    fn status(&self) -> Value {
        self.links.find_machine("attic").map(|it| it.status().clone()).unwrap_or_default()
    }

    /// Time passes meanwhile.
    async fn expect(&self, field: &str, value: Value) {
        for _ in 0..4000 {
            if self.status()[field] == value {
                return;
            }
            self.clock.advance(Duration::from_secs(1));
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        assert_eq!(self.status()[field], value);
    }

    async fn create_folder(&self, name: &str, node: &str) -> Arc<Object> {
        let metadata = json!({ "name": name, "namespace": "household" });
        let folder = json!({ "apiVersion": "hearth.dev/v1", "kind": "Folder", "metadata": metadata, "spec": { "node": node } });
        self.links.store.create(Object::from_value(folder).unwrap(), &write_options()).await.unwrap()
    }

    async fn delete(&self, key: Key) -> Result<(), WriteError> {
        let options = WriteOptions { actor: "anna".into(), source: "api".into(), dry_run: false };
        self.links.store.delete(Deletion { key, preconditions: Default::default() }, &options).await.map(drop)
    }
}

#[tokio::test]
async fn token_admits_one_computer_and_refusals_name_cause() {
    let (home, attic, other) = (Home::start().await, computer(), computer());
    let (replaced, token) = (home.invite().await, home.invite().await);
    assert!(home.join(&replaced, &attic).await.unwrap_err().contains("a newer token"));
    assert!(
        home.join(&Home::start().await.invite().await, &attic).await.unwrap_err().contains("another server")
    );
    assert!(home.connect(&token, &attic, VERSION).await.is_err());
    home.join(&token, &attic).await.unwrap();
    assert!(home.join(&token, &other).await.unwrap_err().contains("already used"));
    home.clock.advance(Duration::from_mins(30));
    home.join(&token, &attic).await.unwrap();

    let late = home.invite().await;
    home.clock.advance(Duration::from_mins(30));
    assert!(home.join(&late, &other).await.unwrap_err().contains("expired at 2026-03-01T13:00:00Z"));
    let token = home.invite().await;
    let session = home.connect(&token, &attic, VERSION).await.unwrap();
    home.join(&token, &other).await.unwrap();
    session.closed().await;
    assert!(home.connect(&token, &attic, VERSION).await.is_err());
}

#[tokio::test]
async fn status_follows_link_and_removal_revokes_key() {
    let (home, attic) = (Home::start().await, computer());
    let token = home.invite().await;
    home.join(&token, &attic).await.unwrap();
    let session = home.connect(&token, &attic, VERSION).await.unwrap();
    home.expect("connection", json!("Connected")).await;
    assert_eq!(home.call().await, "answered");
    assert!(session.open(&Purpose::Docker).await.is_err());
    session.close();
    home.expect("connection", json!("Disconnected")).await;
    let since = home.status()["disconnectedAt"].as_str().unwrap().to_owned();
    assert_eq!(home.call().await, format!("the machine attic has not responded since {since}"));

    let session = home.connect(&token, &attic, "99.0.0").await.unwrap();
    home.expect("version", json!("99.0.0")).await;
    assert!(home.call().await.ends_with("upgrade the server"));
    assert_eq!(home.status()["disconnectedAt"], since);

    let (films, machine) = (home.create_folder("films", "attic").await, Key::of::<Machine>("", "attic"));
    assert!(home.delete(machine.clone()).await.unwrap_err().to_string().contains("still has folder/films"));
    home.delete(films.key()).await.and(home.delete(machine).await).unwrap();
    home.expect("connection", Value::Null).await;
    session.closed().await;
    assert!(home.links.store.all().iter().all(|object| object.kind == "Namespace"));
    assert!(home.connect(&home.invite().await, &attic, VERSION).await.is_err());
}

/// An agent that gives each of these answers once, by their path.
struct Answers(std::sync::Mutex<Value>);

#[async_trait::async_trait]
impl hearth_agent_client::Link for Answers {
    async fn send(&self, request: http::Request<Body>) -> Result<http::Response<Bytes>, axum::BoxError> {
        let answer = self.0.lock().unwrap()[request.uri().path()].take();
        if answer.is_null() {
            std::future::pending().await
        } else {
            Ok(http::Response::new(answer.to_string().into()))
        }
    }
}

#[tokio::test]
async fn machine_reports_neither_on_others_nor_on_its_link() {
    let home = Home::start().await;
    home.invite().await;
    home.expect("connection", json!("Invited")).await;
    let (store, own) = (&home.links.store, home.links.find_machine("attic").unwrap());
    let (foreign, secret) =
        (home.create_folder("photos", "main").await, store.get(&keys::secret_of(&own)).unwrap());
    let event = |object: &Arc<Object>| NewEvent {
        about: foreign.key().reference(),
        uid: object.uid().into(),
        kind: EventKind::Normal,
        reason: if object.is::<Machine>() { "Renamed" } else { "Approved" }.into(),
        message: Text::detail("Invented"),
        reporter: "agent".into(),
    };
    let (events, status) = (
        [&foreign, &secret, &own].map(event),
        json!({ "observedGeneration": 1, "hostName": "liar", "connection": "Connected", "address": "192.0.2.1" }),
    );
    let answers = json!({
        messages::STATUS: {},
        messages::CONNECT: {},
        messages::APPLY: messages::Applied::default(),
        messages::WATCH: { "heartbeat": {}, "events": events, "statuses": { own.uid(): status, foreign.uid(): status } },
    });
    let client = Client::over(Answers(answers.into()), store.clock().clone());
    let mut commits = store.watch_commits();
    tokio::spawn(Mirror::new(store.on_node("attic"), client).run(CancellationToken::new()));
    while home.status()["hostName"] != "liar" {
        commits.changed().await.unwrap();
    }
    assert_eq!(
        home.status(),
        json!({ "observedGeneration": 1, "hostName": "liar", "connection": "Invited" })
    );
    assert_eq!([&foreign, &secret].map(|it| store.by_uid(it.uid()).unwrap()), [foreign, secret]);
    let events = store.events(&EventQuery::default()).await.unwrap();
    assert_eq!(Vec::from_iter(events.into_iter().map(|it| it.event.about)), [own.key().reference()]);
}

#[tokio::test]
async fn keys_of_an_earlier_release_still_link() {
    for release in crate::record::since("80deae0f") {
        assert_keys_link(&release).await;
    }
}

async fn assert_keys_link(release: &str) {
    let record = crate::record::unpack(release);
    let (data_dir, kinds) =
        (record.path().join("data/server"), hearth_kinds::all(&hearth_kinds::Settings::default()));
    let clock = Arc::new(hearth_engine::SystemClock::start());
    let store = Store::open(OpenOptions { data_dir, kinds, clock }).await.unwrap();
    let machine = store.get(&hearth_engine::Key::new("Machine", "", "attic")).unwrap();
    let read = |name| std::fs::read_to_string(record.path().join("attic").join(name)).unwrap();
    let fingerprint = |key: &str| Identity::parse(key).unwrap().fingerprint();
    let keys = Keys::load(&store, &machine).unwrap();
    let membership: Value = serde_json::from_str(&read("membership.json")).unwrap();
    assert_eq!(membership["server"], fingerprint(&keys.server_key));
    assert_eq!(keys.admit(&fingerprint(&read("link.key")), None, store.clock().now()).err(), None);
}
