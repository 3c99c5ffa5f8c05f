//! Users' files: who may read and change them, and that none is lost or runs as a page.

use axum::http::Method;
use hearth_backends::files::BLOCK_BYTES;
use hearth_engine::Key;
use serde_json::{Value, json};

use super::{Household, PASSWORD, ok, until};
use crate::test_server::{Answer, ApiClient, app_of};

const FILES: &str = "/hearth/v1/files";

pub(super) async fn join(home: &Household, name: &str, role: &str) -> ApiClient {
    home.add_user(name, role).await;
    let share = || home.running.store.get(&Key::new("Share", name, name));
    until(|| share().is_some_and(|it| it.status()["summary"] == "Ready")).await;
    home.log_in(name, PASSWORD).await
}

async fn put(client: &ApiClient, query: &str, content: &str) -> Answer {
    client.send(Method::PUT, &format!("{FILES}/anna/upload?{query}"), &[], content.to_owned()).await
}

async fn upload(client: &ApiClient, path: &str, content: &str) -> Answer {
    put(client, &format!("path={path}&bytes={}&modified=1", content.len()), content).await
}

/// The body of a batch with these paths and contents.
pub(super) fn batch_of(files: &[(&str, &str)]) -> String {
    let list =
        files.iter().map(|(path, content)| json!({ "path": path, "bytes": content.len(), "modified": 1 }));
    format!("{}\n{}", Value::from_iter(list), String::from_iter(files.iter().map(|(_, content)| *content)))
}

pub(super) fn codes_of(batch: Answer) -> Vec<u64> {
    ok(batch)["items"].as_array().unwrap().iter().map(|item| item["code"].as_u64().unwrap()).collect()
}

async fn put_batch(client: &ApiClient, body: String) -> Answer {
    client.send(Method::PUT, &format!("{FILES}/anna/upload-batch"), &[], body).await
}

async fn change(client: &ApiClient, verb: &str, body: Value) -> Answer {
    client.post(&format!("{FILES}/anna/{verb}"), &body).await
}

async fn read(client: &ApiClient, query: &str) -> Answer {
    client.get(&format!("{FILES}/anna/content?path={query}")).await
}

#[tokio::test(flavor = "multi_thread")]
async fn users_reach_only_what_their_shares_allow() {
    let home = Household::start().await;
    let (anna, ben) = (join(&home, "anna", "Member").await, join(&home, "ben", "Admin").await);
    ok(upload(&anna, "diary.txt", "secret").await);
    for route in ["entries", "entry", "search", "content", "thumbnail", "preview", "archive"] {
        let (own, absent) = (format!("{FILES}/anna/{route}?text=d"), format!("{FILES}/none/{route}"));
        assert_eq!(
            (ben.get(&own).await.code.as_u16(), ben.get(&own).await.text),
            (404, ben.get(&absent).await.text)
        );
    }
    let share = "/apis/hearth.dev/v1/namespaces/anna/shares/anna";
    ok(anna.merge(share, &json!({ "spec": { "read": ["ben"] } })).await);
    assert_eq!(read(&ben, "diary.txt").await.text, "secret");
    let viewer = home
        .create_token(&home.root, "t", json!({ "user": "anna", "role": "Viewer", "namespaces": ["anna"] }))
        .await;
    for client in [&ben, &viewer] {
        assert_eq!(upload(client, "new.txt", "x").await.code, 403);
        assert_eq!(put_batch(client, batch_of(&[("new.txt", "x")])).await.code, 403);
        for verb in ["create-folder", "move", "delete", "restore"] {
            assert_eq!(change(client, verb, json!({ "path": "diary.txt" })).await.code, 403, "{verb}");
        }
        assert_eq!(change(client, "copy", json!({ "path": "diary.txt", "to": "copy" })).await.code, 403);
    }
    assert_eq!(
        change(&anna, "copy", json!({ "path": "diary.txt", "toShare": "ben", "to": "x" })).await.code,
        404
    );
    for path in ["..", "a/../../ben", "%2Fetc", "%23recycle/.unfinished", "%23RECYCLE./x"] {
        assert_eq!(read(&anna, path).await.code, 400, "{path}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn batch_reports_each_file_and_replaces_none() {
    let home = Household::start().await;
    let anna = join(&home, "anna", "Member").await;
    ok(upload(&anna, "taken", "old").await);
    let batch = batch_of(&[
        ("2025/notes", "two\nlines"),
        ("../ben/planted", "x"),
        ("taken", "newer"),
        ("#recycle/hidden", "x"),
        ("empty", ""),
        ("last", "end"),
    ]);
    // A client that has lost the response sends the batch again.
    for _ in 0..2 {
        assert_eq!(codes_of(put_batch(&anna, batch.clone()).await), [200, 400, 409, 400, 200, 200]);
    }
    for (path, content) in [("2025/notes", "two\nlines"), ("taken", "old"), ("empty", ""), ("last", "end")] {
        assert_eq!(read(&anna, path).await.text, content);
    }
    let whole = batch_of(&[("first", "1"), ("second", "22")]);
    for (body, code, cause) in [
        (whole[..whole.len() - 1].to_owned(), 400, "lists 3 bytes, but 2 follow"),
        (format!("{whole}3"), 400, "lists 3 bytes, but 4 follow"),
        ("first".to_owned(), 400, "JSON array"),
        (batch_of(&[("first", "1"); 101]), 413, "at most 100 files"),
        (batch_of(&[("first", &"1".repeat(3 << 20))]), 413, "3 MiB"),
    ] {
        let answer = put_batch(&anna, body).await;
        assert!(answer.code == code && answer.text.contains(cause), "{}", answer.text);
        assert_eq!(read(&anna, "first").await.code, 404);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn upload_resumes_and_replaced_file_can_return() {
    let home = Household::start().await;
    let anna = join(&home, "anna", "Member").await;
    let file = "path=2025/notes.txt&bytes=6&modified=50";
    assert_eq!(ok(put(&anna, file, "abc").await)["receivedBytes"], 3);
    assert_eq!(read(&anna, "2025/notes.txt").await.code, 404);
    assert_eq!(put(&anna, &format!("{file}&offset=4"), "ef").await.body["reason"], "Conflict");
    assert_eq!(put(&anna, &format!("{file}&offset=3"), "defg").await.code, 400);
    let home = home.restart().await;
    let anna = home.log_in("anna", PASSWORD).await;
    assert_eq!(ok(anna.get(&format!("{FILES}/anna/upload?{file}")).await)["receivedBytes"], 3);
    for _ in 0..2 {
        assert_eq!(ok(put(&anna, &format!("{file}&offset=3"), "def").await)["path"], "2025/notes.txt");
    }
    assert_eq!(upload(&anna, "2025/notes.txt", "new").await.body["reason"], "AlreadyExists");
    ok(upload(&anna, "2025/notes.txt&ifExists=Replace", "new").await);
    assert_eq!(ok(change(&anna, "delete", json!({ "path": "2025" })).await)["path"], "Copy #1 of 2025");
    assert_eq!(change(&anna, "delete", json!({ "path": "2025", "trash": true })).await.code, 400);
    for path in ["Copy #1 of 2025", "2025"] {
        assert_eq!(ok(change(&anna, "restore", json!({ "path": path })).await)["path"], "2025");
    }
    assert_eq!(read(&anna, "2025/notes.txt").await.text, "new");
    assert_eq!(read(&anna, "2025/notes%20(2).txt").await.text, "abcdef");
    assert_eq!(ok(anna.get(&format!("{FILES}/anna/entries?trash=true")).await)["total"], 0);
    assert_eq!(change(&anna, "move", json!({ "path": "2025", "to": "2025/inner" })).await.code, 400);
}

#[tokio::test(flavor = "multi_thread")]
async fn upload_continues_only_after_what_was_flushed() {
    let home = Household::start().await;
    let anna = join(&home, "anna", "Member").await;
    let file = format!("path=film&bytes={}&modified=50", BLOCK_BYTES + 4);
    ok(put(&anna, &file, "abc").await);
    // Its first block is written before the request fails.
    assert_eq!(put(&anna, &format!("{file}&offset=3"), &"x".repeat(BLOCK_BYTES + 2)).await.code, 400);
    assert_eq!(ok(anna.get(&format!("{FILES}/anna/upload?{file}")).await)["receivedBytes"], 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn repeated_first_request_does_not_begin_again() {
    let home = Household::start().await;
    let anna = join(&home, "anna", "Member").await;
    let file = "path=film&bytes=6&modified=50";
    ok(put(&anna, &format!("{file}&onlyIfNew=true"), "abc").await);
    assert_eq!(put(&anna, &format!("{file}&onlyIfNew=true"), "a").await.body["reason"], "Conflict");
    assert_eq!(ok(put(&anna, &format!("{file}&offset=3"), "def").await)["path"], "film");
}

#[tokio::test(flavor = "multi_thread")]
async fn file_larger_than_the_free_space_is_refused_at_once() {
    let home = Household::start().await;
    let anna = join(&home, "anna", "Member").await;
    for (bytes, lacks_room, code, received) in [(1_u64 << 40, true, 507, 0), (1 << 30, false, 200, 3)] {
        let file = format!("path=film&bytes={bytes}&modified=50");
        assert_eq!(put(&anna, &file, "abc").await.code, code);
        let state = ok(anna.get(&format!("{FILES}/anna/upload?{file}")).await);
        assert_eq!((&state["lacksRoom"], &state["receivedBytes"]), (&json!(lacks_room), &json!(received)));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn one_of_four_uploads_gets_the_room_for_one() {
    let home = Household::start().await;
    let anna = join(&home, "anna", "Member").await;
    // The fake disk has 512 GiB free.
    let files = ["a", "b", "c", "d"].map(|name| format!("path={name}&bytes={}&modified=50", 300_u64 << 30));
    let answers = futures::future::join_all(files.iter().map(|file| put(&anna, file, "abc"))).await;
    let (admitted, refused): (Vec<_>, Vec<_>) =
        files.iter().zip(&answers).partition(|(_, it)| it.code == 200);
    assert_eq!((admitted.len(), refused.len()), (1, 3));
    for (file, answer) in &refused {
        let state = ok(anna.get(&format!("{FILES}/anna/upload?{file}")).await);
        assert_eq!(answer.code, 507);
        assert_eq!((&state["lacksRoom"], &state["receivedBytes"]), (&json!(true), &json!(0)));
    }
    ok(upload(&anna, "small", "abc").await);
    let (first, next) = (admitted[0].0, refused[0].0);
    assert_eq!(ok(put(&anna, &format!("{first}&offset=3"), "def").await)["receivedBytes"], 6);
    anna.send(Method::DELETE, &format!("{FILES}/anna/upload?{first}"), &[], String::new()).await;
    assert_eq!(ok(put(&anna, next, "abc").await)["receivedBytes"], 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_replaced_without_a_recycle_bin() {
    let home = Household::start().await;
    let anna = join(&home, "anna", "Member").await;
    ok(upload(&anna, "a", "first").await);
    ok(upload(&anna, "b", "second").await);
    let share = "/apis/hearth.dev/v1/namespaces/anna/shares/anna";
    ok(anna.merge(share, &json!({ "spec": { "recycleBin": false } })).await);
    assert_eq!(upload(&anna, "a&ifExists=Replace", "new").await.code, 400);
    assert_eq!(
        change(&anna, "move", json!({ "path": "b", "to": "a", "ifExists": "Replace" })).await.code,
        400
    );
    assert_eq!(read(&anna, "a").await.text, "first");
}

#[tokio::test(flavor = "multi_thread")]
async fn content_never_runs_as_a_page() {
    let home = Household::start().await;
    let anna = join(&home, "anna", "Member").await;
    let binary = "application/octet-stream";
    for (name, media_type) in [
        ("a.html", binary),
        ("a.svg", binary),
        ("a.js", binary),
        ("a.xml", "text/plain; charset=utf-8"),
        ("a.png", "image/png"),
    ] {
        ok(upload(&anna, name, "<script>1</script>").await);
        let headers = read(&anna, name).await.headers;
        assert_eq!([&headers["content-type"], &headers["x-content-type-options"]], [media_type, "nosniff"]);
        assert!(headers["content-security-policy"].to_str().unwrap().starts_with("sandbox;"));
    }
    assert_eq!(anna.get(&format!("{FILES}/anna/thumbnail?path=a.png")).await.code, 422);
    for (range, code, text) in [("bytes=1-6", 206, "script"), ("bytes=-2", 206, "t>"), ("bytes=99-", 416, "")]
    {
        let answer =
            anna.send(Method::GET, &format!("{FILES}/anna/content?path=a.js"), &[("range", range)], "").await;
        assert_eq!((answer.code.as_u16(), answer.text.as_str()), (code, text));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn member_gives_their_app_only_their_own_folder() {
    let home = Household::start().await;
    let anna = join(&home, "anna", "Member").await;
    let apps = "/apis/hearth.dev/v1/namespaces/anna/apps";
    ok(anna.post(apps, &app_of("anna", "diary")).await);
    for (folder, code) in [("photos", 403), ("files", 200), ("files/Notes", 200)] {
        let grant =
            json!({ "spec": { "permissions": { "folders": [{ "folder": folder, "path": "/mnt/files" }] } } });
        assert_eq!(anna.merge(&format!("{apps}/diary"), &grant).await.code, code, "{folder}");
    }
    let other = json!({ "spec": { "compose": "services: { web: { image: other } }" } });
    ok(anna.merge(&format!("{apps}/diary"), &other).await);

    // Her files could replace the program that has an admin's grant.
    let port = json!({ "spec": { "permissions": { "ports": [{ "name": "a", "containerPort": 81, "hostPort": 8081 }] } } });
    ok(home.root.merge(&format!("{apps}/diary"), &port).await);
    let cover = json!({ "spec": { "permissions": { "folders": [{ "folder": "files", "path": "/usr/local/bin" }] } } });
    assert_eq!(anna.merge(&format!("{apps}/diary"), &cover).await.code, 403);
}
