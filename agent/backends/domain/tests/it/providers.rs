//! The requests to the providers with an HTTP API, and a rate limit. The answers have the form that each documents.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpListener;
use std::sync::mpsc;
use std::time::Duration;

use hearth_backends::acme::{Answer, Authority, Order};
use hearth_backends::dns::{NO_AUTHORITY, RecordKey, RecordKind, Zone};
use hearth_backends::{Acme, BackendError, Dns};
use hearth_domain::{AcmeClient, InternetDns};
use hearth_kinds::domain::DnsProvider;
use serde_json::json;

const DIRECTORY: &str = r#"{"newNonce": "URL/nonce", "newAccount": "URL/account", "newOrder": "URL/order"}"#;

/// Gives the answers in turn, with `URL` replaced. Returns its URL, and each request as one line.
fn stand_in(answers: &[(u16, &str)]) -> (String, mpsc::Receiver<String>) {
    let (listener, (sender, requests)) = (TcpListener::bind("127.0.0.1:0").unwrap(), mpsc::channel());
    let url = format!("http://{}", listener.local_addr().unwrap());
    let answers = Vec::from_iter(answers.iter().map(|(status, body)| (*status, body.replace("URL", &url))));
    std::thread::spawn(move || {
        for (status, answer) in answers {
            let mut stream = BufReader::new(listener.accept().unwrap().0);
            let head =
                Vec::from_iter((&mut stream).lines().map(Result::unwrap).take_while(|line| !line.is_empty()));
            let header =
                |name: &str| head.iter().find_map(|line| line.strip_prefix(name)).unwrap_or_default();
            let mut body = vec![0; header("content-length: ").parse().unwrap_or(0)];
            stream.read_exact(&mut body).unwrap();
            let parts = [
                head[0].trim_end_matches(" HTTP/1.1"),
                header("authorization: "),
                str::from_utf8(&body).unwrap(),
            ];
            sender.send(parts.join(" ").trim().to_owned()).unwrap();
            let headers = "Connection: close\r\nReplay-Nonce: abc\r\nRetry-After: 7200\r\nLocation: /account";
            write!(stream.get_mut(), "HTTP/1.1 {status} Any\r\n{headers}\r\n\r\n{answer}").unwrap();
        }
    });
    (url, requests)
}

fn zone(provider: DnsProvider, url: String) -> Zone {
    let domain = if provider == DnsProvider::Duckdns { "family.duckdns.org" } else { "home.example.org" };
    Zone {
        domain: domain.into(),
        provider,
        server: Some(url),
        token: "s3cret".into(),
        key_name: None,
        algorithm: None,
    }
}

async fn write(
    provider: DnsProvider,
    label: &str,
    value: Option<&str>,
    answers: &[(u16, &str)],
) -> (Result<(), BackendError>, Vec<String>) {
    let (url, requests) = stand_in(answers);
    let kind = match label {
        "*" => RecordKind::A,
        "_acme-challenge" => RecordKind::Txt,
        _ => RecordKind::Caa,
    };
    let zone = zone(provider, url);
    let record = RecordKey { name: format!("{label}.{}", zone.domain), kind };
    (InternetDns.write_record(&zone, &record, value).await, requests.try_iter().collect())
}

#[tokio::test]
async fn cloudflare_keeps_one_record_and_spares_others() {
    let listed = r#"{"result": [{"id": "1", "type": "CNAME", "name": "*.home.example.org"},
        {"id": "2", "type": "A", "name": "*.home.example.org"}, {"id": "3", "type": "A", "name": "example.org"}]}"#;
    let answers =
        [r#"{"result": []}"#, r#"{"result": [{"id": "z"}]}"#, listed, "{}", "{}"].map(|body| (200, body));
    let (result, requests) = write(DnsProvider::Cloudflare, "*", Some("10.0.0.5"), &answers).await;
    assert_eq!(result, Ok(()));
    assert_eq!(requests[1], "GET /zones?name=example.org Bearer s3cret");
    assert_eq!(requests[2], "GET /zones/z/dns_records?name=*.home.example.org Bearer s3cret");
    assert_eq!(requests[3], "DELETE /zones/z/dns_records/1 Bearer s3cret");
    assert!(
        requests[4].starts_with("PUT /zones/z/dns_records/2 ") && requests[4].contains(r#""proxied":false"#)
    );
}

#[tokio::test]
async fn desec_gets_a_quoted_text_with_its_minimum_ttl() {
    let answers = [(200, r#"[{"name": "example.org", "minimum_ttl": 3600}]"#), (200, "[]")];
    let (result, requests) = write(DnsProvider::Desec, "_acme-challenge", Some("abc"), &answers).await;
    assert_eq!((result, &*requests[0]), (Ok(()), "GET /domains/?owns_qname=home.example.org Token s3cret"));
    let body = requests[1].strip_prefix("PATCH /domains/example.org/rrsets/ Token s3cret ").unwrap();
    let expected =
        json!([{ "subname": "_acme-challenge.home", "type": "TXT", "ttl": 3600, "records": ["\"abc\""] }]);
    assert_eq!(serde_json::from_str::<serde_json::Value>(body).unwrap(), expected);
}

#[tokio::test]
async fn desec_gets_addresses_at_once_and_keeps_the_others() {
    let aliases = r#"[{"subname": "blog"}, {"subname": "photos.home"}]"#;
    for (kind, address, query) in [
        (RecordKind::A, "203.0.113.7", "myipv4=203.0.113.7&myipv6=preserve"),
        (RecordKind::Aaaa, "2001:db8::5", "myipv4=preserve&myipv6=2001%3Adb8%3A%3A5"),
    ] {
        let (url, requests) =
            stand_in(&[r#"[{"name": "example.org"}]"#, aliases, "[]", "good"].map(|body| (200, body)));
        let records =
            ["hearth", "photos"].map(|label| RecordKey { name: format!("{label}.home.example.org"), kind });
        let result = InternetDns.write_addresses(&zone(DnsProvider::Desec, url), &records, address).await;
        let requests = Vec::from_iter(requests.try_iter());
        assert_eq!(result, Ok(()));
        assert!(requests[2].contains("photos.home") && !requests[2].contains("blog"), "{requests:?}");
        let names = "hearth.home.example.org%2Cphotos.home.example.org";
        assert_eq!(requests[3], format!("GET /dyndns/update?hostname={names}&{query} Token s3cret"));
    }
}

#[tokio::test]
async fn cloudflare_gets_a_caa_record_in_parts() {
    let listed = r#"{"result": [{"id": "1", "type": "A", "name": "photos.home.example.org"}]}"#;
    let answers = [r#"{"result": [{"id": "z"}]}"#, listed, "{}"].map(|body| (200, body));
    let (result, requests) = write(DnsProvider::Cloudflare, "photos", Some(NO_AUTHORITY), &answers).await;
    let body = requests[2].strip_prefix("POST /zones/z/dns_records Bearer s3cret ").unwrap();
    let body: serde_json::Value = serde_json::from_str(body).unwrap();
    assert_eq!((result, &body["data"]), (Ok(()), &json!({ "flags": 0, "tag": "issue", "value": ";" })));
}

#[tokio::test]
async fn duckdns_is_not_asked_for_a_caa_record() {
    let (result, requests) = write(DnsProvider::Duckdns, "photos", None, &[(200, "OK")]).await;
    assert!(matches!(result, Err(BackendError::Rejected(_))) && requests.is_empty(), "{requests:?}");
}

#[tokio::test]
async fn duckdns_clears_only_the_text() {
    let (result, requests) = write(DnsProvider::Duckdns, "_acme-challenge", None, &[(200, "OK")]).await;
    assert_eq!(
        (result, &*requests[0]),
        (Ok(()), "GET /update?domains=family&token=s3cret&txt=none&clear=true")
    );
}

#[tokio::test]
async fn refusals_name_their_cause_and_never_the_token() {
    let invalid = r#"{"success": false, "errors": [{"code": 9109, "message": "Invalid access token"}]}"#;
    for (provider, answer, expected) in [
        (
            DnsProvider::Cloudflare,
            (403, invalid),
            "rejected: The token is not accepted by Cloudflare: Invalid access token",
        ),
        (
            DnsProvider::Cloudflare,
            (400, r#"{"errors": [{"code": 6003, "message": "Invalid request headers"}]}"#),
            "rejected: The token is not accepted by Cloudflare: Invalid request headers",
        ),
        (
            DnsProvider::Desec,
            (401, r#"{"detail": "Invalid token."}"#),
            "rejected: The token is not accepted by deSEC: Invalid token.",
        ),
        (
            DnsProvider::Desec,
            (200, "[]"),
            "rejected: The token gives access to no domain at deSEC that contains home.example.org",
        ),
        (DnsProvider::Desec, (429, "{}"), "unavailable: The deSEC API responded with 429 Too Many Requests"),
        (
            DnsProvider::Duckdns,
            (200, "KO"),
            "rejected: The token is not accepted by Duck DNS for family.duckdns.org",
        ),
        (
            DnsProvider::Duckdns,
            (400, "bad: token=s3cret\n"),
            "rejected: The request was refused by Duck DNS: bad: token=…",
        ),
    ] {
        assert_eq!(
            write(provider, "*", Some("10.0.0.5"), &[answer]).await.0.unwrap_err().to_string(),
            expected
        );
    }
}

#[tokio::test]
async fn rate_limit_has_its_text_and_its_time() {
    let limit =
        r#"{"type": "urn:ietf:params:acme:error:rateLimited", "detail": "too many accounts", "status": 429}"#;
    let (directory, _requests) = stand_in(&[(200, DIRECTORY), (200, ""), (429, limit)]);
    let answer = AcmeClient.create_account(&Authority { directory, root: None }, None).await.unwrap();
    assert!(
        answer
            == Answer::RateLimited {
                message: "too many accounts".into(),
                retry_after: Some(Duration::from_hours(2))
            }
    );
}

#[tokio::test]
async fn busy_authority_has_not_refused() {
    let busy = r#"{"type": "urn:ietf:params:acme:error:serverInternal", "detail": "Service busy"}"#;
    let (directory, _requests) = stand_in(&[(200, DIRECTORY), (200, ""), (503, busy)]);
    let answer = AcmeClient.create_account(&Authority { directory, root: None }, None).await;
    assert!(matches!(answer, Err(BackendError::Unavailable(why)) if why.contains("Service busy")));
}

/// What the CA responds until the client knows the state of the challenge.
fn order_with(authorization: &str, challenge: &str) -> Vec<(u16, String)> {
    let order =
        json!({ "status": "pending", "authorizations": ["URL/authorization"], "finalize": "URL/finalize" });
    let authorization = json!({
        "identifier": { "type": "dns", "value": "example.org" }, "status": authorization,
        "challenges": [{ "type": "dns-01", "url": "URL/challenge", "token": "abc", "status": challenge }],
    });
    [DIRECTORY.into(), String::new(), order.to_string(), authorization.to_string()]
        .map(|body| (200, body))
        .into()
}

#[tokio::test]
async fn validation_fails_only_if_its_request_is_refused() {
    let problem = json!({ "type": "urn:ietf:params:acme:error:unauthorized", "detail": "No TXT record" });
    let failed = json!({ "type": "dns-01", "url": "URL/challenge", "status": "invalid", "error": problem });
    let pending = |answer| [order_with("pending", "pending"), vec![answer]].concat();
    let refused = pending((403, problem.to_string()));
    for (answers, is_ok) in [
        // The CA has finished before it responds.
        ([pending((200, failed.to_string())), order_with("invalid", "invalid")].concat(), true),
        // Hearth has crashed after its first request.
        (order_with("pending", "processing"), true),
        ([refused.clone(), refused].concat(), false),
    ] {
        let answers = answers.iter().map(|(status, body)| (*status, body.as_str()));
        let sign_up = [(200, DIRECTORY), (200, ""), (201, "{}")];
        let (url, _requests) = stand_in(&Vec::from_iter(sign_up.into_iter().chain(answers)));
        let authority = Authority { directory: url.clone(), root: None };
        let Ok(Answer::Done(account)) = AcmeClient.create_account(&authority, None).await else {
            panic!("no account")
        };
        let order = Order { domain: "example.org".into(), url, key: String::new() };
        match AcmeClient.validate(&account, &order).await {
            Ok(Answer::Done(())) => assert!(is_ok),
            Err(error) => assert!(!is_ok && matches!(error, BackendError::Rejected(_)), "{error}"),
            Ok(Answer::RateLimited { message, .. }) => panic!("{message}"),
        }
    }
}
