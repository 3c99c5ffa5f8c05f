//! Links for users without an account: what they reach, and that they end with their user's right.

use axum::http::{Method, Request};
use hearth_backends::BackendError;
use hearth_backends::files::BLOCK_BYTES;
use hearth_engine::Query;
use hearth_fake::Op;
use hearth_kinds::ShareLink;
use http_body_util::BodyExt as _;
use serde_json::{Value, json};
use tokio::io::AsyncWriteExt as _;

use super::files::join;
use super::{Household, ok, until};
use crate::test_server::{Answer, ApiClient};

mod items;
mod owners;
mod resumable_uploads;
mod suspension;

const KINDS: &str = "/apis/hearth.dev/v1/namespaces";

pub(super) struct Visitor {
    client: ApiClient,
    path: String,
    cookie: String,
}

impl Visitor {
    pub(super) async fn open(home: &Household, link: &Value, password: Option<&str>) -> Self {
        let answer = begin(home, link, password).await;
        let cookie = answer.headers.get("set-cookie").map(|it| it.to_str().unwrap().to_owned());
        let path = ok(answer)["path"].as_str().unwrap().to_owned();
        Self {
            client: home.client(None).await,
            path,
            cookie: cookie.unwrap().split(';').next().unwrap().into(),
        }
    }

    async fn send(&self, method: Method, rest: &str, body: &str) -> Answer {
        self.client
            .send(method, &format!("{}/{rest}", self.path), &[("cookie", &self.cookie)], body.to_owned())
            .await
    }

    pub(super) async fn get(&self, rest: &str) -> Answer {
        self.send(Method::GET, rest, "").await
    }

    pub(super) async fn upload(&self, name: &str, content: &str) -> Answer {
        self.send(Method::PUT, &format!("upload?name={name}&bytes={}", content.len()), content).await
    }
}

fn secret_of(link: &Value) -> &str {
    link["url"].as_str().unwrap().split_once("/link#").unwrap().1
}

pub(super) async fn begin(home: &Household, link: &Value, password: Option<&str>) -> Answer {
    home.submit("visits", json!({ "secret": secret_of(link), "password": password })).await
}

pub(super) async fn create(client: &ApiClient, share: &str, request: Value) -> Answer {
    client.post(&format!("/hearth/v1/files/{share}/links"), &request).await
}

pub(super) async fn reveal(client: &ApiClient, link: &Value) -> Answer {
    client.post(&format!("/hearth/v1/links/anna/{}/reveal", link["name"].as_str().unwrap()), &json!({})).await
}

pub(super) async fn set_expiry(client: &ApiClient, link: &Value, request: Value) -> Answer {
    let path = format!("/hearth/v1/links/anna/{}/expiry", link["name"].as_str().unwrap());
    client.send(Method::PUT, &path, &[("content-type", "application/json")], request.to_string()).await
}

async fn delete(client: &ApiClient, path: &str) -> Answer {
    client.send(Method::DELETE, path, &[], "").await
}

pub(super) async fn store_file(anna: &ApiClient, path: &str, content: &str) {
    let path = format!("/hearth/v1/files/anna/upload?path={path}&bytes={}&modified=1", content.len());
    ok(anna.send(Method::PUT, &path, &[], content.to_owned()).await);
}

/// Anna has a folder, a file beside it, and a deleted one.
async fn start() -> (Household, ApiClient) {
    let home = Household::start().await;
    let anna = join(&home, "anna", "Member").await;
    for path in ["trip/a.html", "trip/b.pdf", "trip/deleted", "trip-diary.txt"] {
        store_file(&anna, path, path).await;
    }
    ok(anna.post("/hearth/v1/files/anna/delete", &json!({ "path": "trip/deleted" })).await);
    (home, anna)
}

fn count_links(home: &Household) -> usize {
    home.running.store.list(&Query::of::<ShareLink>()).items.len()
}

#[tokio::test(flavor = "multi_thread")]
async fn refused_uploads_do_not_use_up_a_link() {
    let (home, anna) = start().await;
    let link = ok(create(&anna, "anna", json!({ "path": "trip", "access": "Upload", "maxBytes": 10 })).await);
    let visitor = Visitor::open(&home, &link, None).await;
    let deleted = ok(anna.post("/hearth/v1/files/anna/delete", &json!({ "path": "trip" })).await);
    for _ in 0..2 {
        assert_eq!(visitor.upload("photo", "123456").await.code, 404);
    }
    ok(anna.post("/hearth/v1/files/anna/restore", &json!({ "path": deleted["path"] })).await);
    home.machine.fail_next(Op::FinishUpload, BackendError::Rejected("the disk refuses the name".into()));
    assert_eq!(visitor.upload("photo", "123456").await.code, 400);
    ok(visitor.upload("photo", "123456").await);
    assert_eq!(visitor.upload("second", "123456").await.body["reason"], "LinkFull");
}

#[tokio::test(flavor = "multi_thread")]
async fn link_shows_nothing_beside_or_above_its_path() {
    let (home, anna) = start().await;
    let link = ok(create(&anna, "anna", json!({ "path": "trip" })).await);
    assert!(link["expiresAt"].is_string(), "it has an end by default");
    let visitor = Visitor::open(&home, &link, None).await;
    assert_eq!(ok(visitor.get("entries").await)["items"][0]["path"], "a.html");
    for name in ["a.html", "b.pdf"] {
        let file = visitor.get(&format!("content?path={name}")).await;
        assert_eq!(file.text, format!("trip/{name}"));
        assert!(file.headers["content-security-policy"].to_str().unwrap().starts_with("sandbox;"));
    }
    let archive = visitor.get("archive").await.text;
    assert!(archive.contains("trip/b.pdf") && !archive.contains("diary"));
    let refused = "content?path=../trip-diary.txt content?path=trip/deleted&trash=true entries?path=%23recycle \
                   entries?path=%2F archive?name=../trip-diary.txt entries?%74rash=true";
    for rest in refused.split_whitespace() {
        assert_eq!(visitor.get(rest).await.code, 400, "{rest}");
    }
    assert_eq!(visitor.upload("new", "x").await.code, 403);
    assert_eq!(visitor.get("upload?name=new&bytes=1").await.code, 403);
    for path in ["trip/c.heic", "private.heic"] {
        store_file(&anna, path, "\0\0\0\x0cftypheic").await;
    }
    for route in ["thumbnail", "preview"] {
        assert_eq!(visitor.get(&format!("{route}?path=c.heic")).await.headers["content-type"], "image/jpeg");
        for (path, code) in [("private.heic", 404), ("../private.heic", 400)] {
            assert_eq!(visitor.get(&format!("{route}?path={path}")).await.code, code, "{route} {path}");
        }
    }

    let single = ok(create(&anna, "anna", json!({ "path": "trip/a.html" })).await);
    let other = Visitor::open(&home, &single, None).await;
    assert_eq!(other.get("content?path=a.html").await.text, "trip/a.html");
    for (rest, code) in [("content?path=b.pdf", 404), ("content", 404), ("entries", 403), ("archive", 403)] {
        assert_eq!(other.get(rest).await.code, code, "{rest}");
    }
    assert_eq!(Visitor { path: visitor.path, ..other }.get("entries").await.code, 401);

    Visitor::open(&home, &link, None).await;
    let name = link["name"].as_str().unwrap();
    let shown = ok(anna.get(&format!("{KINDS}/anna/sharelinks/{name}")).await);
    assert_eq!((&shown["status"]["visits"], &shown["spec"]["sha256"]), (&json!(1), &Value::Null));
    let stored = home.running.store.list(&Query::of::<ShareLink>()).items;
    assert!(stored.iter().all(|it| !it.to_value().to_string().contains(secret_of(&link))));
    let history = home.root.get("/hearth/v1/history").await.text;
    assert!(history.contains(name) && !history.contains(secret_of(&link)));
}

#[tokio::test(flavor = "multi_thread")]
async fn upload_reveals_and_replaces_nothing_and_has_a_limit() {
    let (home, anna) = start().await;
    let link = ok(create(&anna, "anna", json!({ "path": "trip", "access": "Upload", "maxBytes": 8 })).await);
    let visitor = Visitor::open(&home, &link, None).await;
    for name in ["a.html", "new.html"] {
        let answer = visitor.upload(name, "abc").await;
        assert_eq!((answer.code.as_u16(), answer.text.as_str()), (204, ""), "{name}");
    }
    for rest in ["entries", "archive", "content?path=a.html", "thumbnail?path=a.html", "preview?path=a.heic"]
    {
        assert_eq!(visitor.get(rest).await.code, 403, "{rest}");
    }
    for name in ["", "..", "../x", "a/b", ".profile", "%23recycle", "a%0Ab"] {
        assert_eq!(visitor.upload(name, "x").await.body["reason"], "InvalidName", "{name}");
    }
    for content in ["x", "xyz"] {
        assert_eq!(visitor.send(Method::PUT, "upload?name=half&bytes=2", content).await.code, 400);
    }
    assert_eq!(anna.get("/hearth/v1/files/anna/content?path=trip/a.html").await.text, "trip/a.html");
    assert_eq!(ok(anna.get("/hearth/v1/files/anna/entries?path=trip").await)["total"], 4);

    let home = home.restart().await;
    let visitor = Visitor { client: home.client(None).await, ..visitor };
    assert_eq!(visitor.upload("large", "abc").await.body["reason"], "LinkFull");
    ok(visitor.upload("small", "ab").await);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long"]
async fn long_upload_may_outlast_other_anonymous_bodies() {
    let (home, anna) = start().await;
    let link = ok(create(&anna, "anna", json!({ "path": "trip", "access": "Upload" })).await);
    let Visitor { path, cookie, .. } = Visitor::open(&home, &link, None).await;
    let server = super::internet::behind_proxy(&home).await;
    let begin = async |request: String| {
        let mut stream = crate::dashboard::connect(server.folder.path()).await;
        let head = "Host: hearth.local\r\nX-Forwarded-For: 192.168.1.20\r\nContent-Length: 2";
        let start = format!("{request} HTTP/1.1\r\n{head}\r\nCookie: {cookie}\r\n\r\n1");
        stream.write_all(start.as_bytes()).await.unwrap();
        stream
    };
    let mut upload = begin(format!("PUT {path}/upload?name=slow&bytes=2")).await;
    // Each of these is refused when its time is up, so the upload has taken twice as long.
    for _ in 0..2 {
        let mut visit = begin("POST /hearth/v1/visits".into()).await;
        assert_eq!(crate::connections::code_of(&mut visit).await, 400);
    }
    upload.write_all(b"2").await.unwrap();
    assert_eq!(crate::connections::code_of(&mut upload).await, 204);
}

#[tokio::test(flavor = "multi_thread")]
async fn password_is_needed_and_guesses_are_limited() {
    let (home, anna) = start().await;
    let link = ok(create(&anna, "anna", json!({ "path": "trip", "password": "sea and sun" })).await);
    assert_eq!(begin(&home, &link, None).await.body["reason"], "PasswordRequired");
    let visitor = Visitor::open(&home, &link, Some("sea and sun")).await;
    for _ in 0..10 {
        assert_eq!(begin(&home, &link, Some("a guess")).await.body["reason"], "WrongPassword");
    }
    assert_eq!(begin(&home, &link, Some("sea and sun")).await.code, 429);
    ok(visitor.get("entries").await);
    assert!(!anna.get(&format!("{KINDS}/anna/sharelinks")).await.text.contains("\"passwordHash\""));
}

#[tokio::test(flavor = "multi_thread")]
async fn revoking_ends_a_running_download() {
    let (home, anna) = start().await;
    // It is larger than all buffers on the way.
    store_file(&anna, "film", &"x".repeat(32 * BLOCK_BYTES)).await;
    let link = ok(create(&anna, "anna", json!({ "path": "film" })).await);
    let visitor = Visitor::open(&home, &link, None).await;
    let request =
        Request::get(format!("{}/content?path=film", visitor.path)).header("cookie", &visitor.cookie);
    let running =
        visitor.client.client.send(request.body(kube::client::Body::empty()).unwrap()).await.unwrap();
    assert_eq!(running.status(), 200);
    let ways = anna.get("/hearth/v1/users/anna/access").await.text;
    assert!(ways.contains("ShareLink"), "{ways}");
    ok(delete(&anna, &format!("/hearth/v1/links/anna/{}", link["name"].as_str().unwrap())).await);
    assert!(running.into_body().collect().await.is_err());
    assert_eq!(begin(&home, &link, None).await.body["reason"], "LinkRevoked");
}

#[tokio::test(flavor = "multi_thread")]
async fn browser_gets_a_page_for_a_refused_download() {
    let (home, anna) = start().await;
    let link = ok(create(&anna, "anna", json!({ "path": "trip" })).await);
    let visitor = Visitor::open(&home, &link, None).await;
    let headers = [("cookie", visitor.cookie.as_str()), ("accept", "text/html,*/*;q=0.8")];
    let path = format!("{}/content?path=missing", visitor.path);
    let page = visitor.client.send(Method::GET, &path, &headers, "").await;
    assert!(page.text.contains(r#"<main data-refusal="NotFound">"#), "{}", page.text);
    ok(delete(&anna, &format!("/hearth/v1/links/anna/{}", link["name"].as_str().unwrap())).await);
    let page = visitor.client.send(Method::GET, &path, &headers, "").await;
    assert_eq!(page.code, 410);
    assert!(page.text.contains(r#"<main data-refusal="LinkRevoked">"#), "{}", page.text);
    assert_eq!(visitor.get("archive").await.body["reason"], "LinkRevoked", "a script still gets JSON");
}

#[tokio::test(flavor = "multi_thread")]
async fn nobody_links_or_redirects_for_somebody_else() {
    let (home, anna) = start().await;
    let ben = join(&home, "ben", "Admin").await;
    let link = ok(create(&anna, "anna", json!({ "path": "trip" })).await);
    let links = format!("{KINDS}/anna/sharelinks");
    let path = format!("{links}/{}", link["name"].as_str().unwrap());
    let mut spec = ok(anna.get(&path).await)["spec"].clone();
    spec["sha256"] = "0".repeat(64).into();
    let forged = json!({ "apiVersion": "hearth.dev/v1", "kind": "ShareLink", "metadata": { "name": "a" }, "spec": spec });
    for (client, code) in [(&anna, 403), (&ben, 422), (&home.root, 422)] {
        assert_eq!(client.post(&links, &forged).await.code, code);
        assert_eq!(client.merge(&path, &json!({ "spec": { "path": "" } })).await.code, code);
    }
    assert_eq!(create(&ben, "anna", json!({})).await.code, 404);
    assert_eq!(create(&ben, "ben", json!({ "person": "anna" })).await.code, 403);
    assert_eq!(delete(&anna, "/hearth/v1/links/ben/any").await.code, 403);
    let share = format!("{KINDS}/anna/shares/anna");
    ok(anna.merge(&share, &json!({ "spec": { "read": ["ben"] } })).await);
    assert_eq!(create(&ben, "anna", json!({})).await.code, 403);
    assert_eq!(anna.merge(&share, &json!({ "spec": { "link": ["ben"] } })).await.code, 403);
    let viewer = json!({ "user": "anna", "role": "Viewer", "namespaces": ["anna"] });
    let viewer = home.create_token(&home.root, "reader", viewer).await;
    assert_eq!(create(&viewer, "anna", json!({})).await.code, 403);
}

#[tokio::test(flavor = "multi_thread")]
async fn link_expires_and_does_not_outlast_a_restored_store() {
    let (home, anna) = start().await;
    let short = ok(create(&anna, "anna", json!({ "lifetimeSeconds": 1 })).await);
    let end: hearth_meta::Timestamp = short["expiresAt"].as_str().unwrap().parse().unwrap();
    until(|| home.running.store.clock().now() >= end).await;
    assert_eq!(begin(&home, &short, None).await.body["reason"], "LinkExpired");

    let link = ok(create(&anna, "anna", json!({ "isPermanent": true })).await);
    home.running.store.enter_observe_only("it is an older copy", 0).await.unwrap();
    assert_eq!(begin(&home, &link, None).await.code, 503);
    ok(home.root.post("/hearth/v1/recover", &json!({})).await);
    assert_eq!(begin(&home, &link, None).await.body["reason"], "LinkDisabled");
}
