//! The page's visitors, its port, and the record of outages.

use std::net::{Ipv4Addr, SocketAddr};

use hearth_agent_client::outages::{self, Cause, FILE_NAME, Outage};
use hearth_kinds::HomeNetwork;
use hearth_kinds::home_network::HomeNetworkSpec;
use hearth_kinds::user::LANGUAGES;
use hearth_meta::Timestamp;
use socket2::{Domain, Socket, Type};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UnixListener};

use super::listen::{Responder, bind, take_port};
use super::{Log, Observation, observe, page, wait_for_return};
use crate::Config;

/// The answer to a browser on this machine; empty if the connection was closed.
async fn visit(spec: HomeNetworkSpec, headers: &str) -> String {
    let responder = Responder { cause: Cause::DockerStopped, home: HomeNetwork::new("home", spec) };
    let listener = bind(0).unwrap();
    let port = listener.local_addr().unwrap().port();
    let mut answer = String::new();
    let exchange = async {
        let mut stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).await?;
        let request = format!("GET / HTTP/1.1\r\nHost: hearth.local\r\nAccept: text/html\r\n{headers}\r\n");
        stream.write_all(request.as_bytes()).await?;
        stream.read_to_string(&mut answer).await
    };
    tokio::select! {
        () = responder.serve_port(listener) => {}
        _ = exchange => {}
    }
    answer
}

#[tokio::test]
async fn only_visitors_at_home_learn_the_cause() {
    let answer = visit(HomeNetworkSpec::default(), "").await;
    assert!(
        answer.starts_with("HTTP/1.1 503") && answer.contains("hearth-outage: DockerStopped"),
        "{answer}"
    );
    let this_machine = vec!["127.0.0.1".to_owned()];
    let tunnel = HomeNetworkSpec { proxies: this_machine.clone(), ..HomeNetworkSpec::default() };
    assert_eq!(visit(tunnel, "X-Forwarded-For: 192.168.1.7\r\n").await, "");
    let own_proxy = HomeNetworkSpec { trusted_proxies: this_machine, ..HomeNetworkSpec::default() };
    assert_eq!(visit(own_proxy.clone(), "X-Forwarded-For: 192.168.1.7, 203.0.113.9\r\n").await, "");
    assert_eq!(visit(own_proxy.clone(), "X-Forwarded-For: 192.168.1.7\r\nHearth-Relayed: 1\r\n").await, "");
    assert!(visit(own_proxy, "X-Forwarded-For: 192.168.1.7\r\n").await.contains("Docker is not running"));
}

#[tokio::test]
async fn oversized_request_gets_no_page() {
    let cookie = format!("Cookie: {}\r\n", "a".repeat(100_000));
    assert!(!visit(HomeNetworkSpec::default(), &cookie).await.contains("Docker"));
}

#[test]
fn page_has_every_language_and_the_title_of_commands() {
    for cause in [Cause::DockerStopped, Cause::ServerStopped, Cause::DiskFull, Cause::ServerFailing] {
        let page = page::render(cause);
        assert!(
            page.contains(&format!("<h1>{}</h1>", cause.title())) && page.contains("<noscript>"),
            "{page}"
        );
        assert!(LANGUAGES.iter().all(|code| page.contains(&format!(" lang=\"{code}\">"))), "{page}");
    }
}

#[tokio::test]
async fn proxy_can_take_the_port_and_then_keeps_it() {
    let page = bind(0).unwrap();
    let port = page.local_addr().unwrap().port();
    // As Caddy listens.
    let proxy = Socket::new(Domain::IPV4, Type::STREAM, None).unwrap();
    proxy.set_reuse_address(true).unwrap();
    proxy.set_reuse_port(true).unwrap();
    proxy.bind(&SocketAddr::from((Ipv4Addr::LOCALHOST, port)).into()).unwrap();
    proxy.listen(1).unwrap();
    drop(page);
    let folder = tempfile::tempdir().unwrap();
    let config = Config { edge_http_port: port, ..Config::in_folder(folder.path()) };
    assert!(take_port(&config, Cause::DockerStopped).await.is_none());
}

#[tokio::test]
async fn outage_ends_before_docker_answers() {
    let folder = tempfile::tempdir().unwrap();
    let config = Config::in_folder(folder.path());
    assert_eq!(observe(&config, false).await, Observation::Down(Cause::DockerStopped));
    let _silent_docker = UnixListener::bind(folder.path().join("dockerd.sock")).unwrap();
    wait_for_return(&config, Cause::DockerStopped).await;

    // With `live-restore`, the server outlives Docker.
    std::fs::remove_file(folder.path().join("dockerd.sock")).unwrap();
    std::fs::create_dir_all(config.server_dir()).unwrap();
    let _server = UnixListener::bind(config.server_dir().join("hearth.sock")).unwrap();
    assert_eq!(observe(&config, false).await, Observation::ServerRuns);
}

#[test]
fn outage_is_one_record_across_a_reboot() {
    let folder = tempfile::tempdir().unwrap();
    let config = Config::in_folder(folder.path());
    std::fs::create_dir_all(config.agent_dir()).unwrap();
    std::fs::create_dir_all(&config.run_dir).unwrap();
    let (log, published) = (Log::of(&config), config.run_dir.join(FILE_NAME));
    let at = |second| Timestamp::from_second(second).unwrap();
    log.begin(Cause::DockerStopped, at(10));
    std::fs::remove_file(&published).unwrap();
    log.publish();
    log.begin(Cause::DockerStopped, at(20));
    log.end_other(Cause::DockerStopped, at(25));
    log.end_other(Cause::ServerFailing, at(30));
    log.end(at(40));
    let expected = Outage { cause: Cause::DockerStopped, since: at(10), until: Some(at(30)) };
    assert_eq!(outages::load(&published).unwrap(), [expected]);
}

#[tokio::test]
async fn page_without_a_socket_ends_when_the_server_has_one() {
    let folder = tempfile::tempdir().unwrap();
    let config = Config { edge_http_port: 0, ..Config::in_folder(folder.path()) };
    let home = HomeNetwork::new("home", HomeNetworkSpec::default());
    let responder = Responder { cause: Cause::DiskFull, home };
    let mut serving = Box::pin(responder.serve(&config));
    assert!(futures::FutureExt::now_or_never(serving.as_mut()).is_none());
    let run = crate::config::proxy_data(&config.data_dir).join("run");
    std::fs::create_dir_all(&run).unwrap();
    let _server = UnixListener::bind(run.join("api.sock")).unwrap();
    serving.await;
}
