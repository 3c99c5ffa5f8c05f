//! A user learns nothing about the namespaces of others: for every verb, kind and path, responses are the same whether an object
//! exists or not.

use std::time::Duration;

use axum::http::{Method, StatusCode};
use hearth_engine::{Key, Object, WriteOptions};
use serde_json::{Value, json};

use super::test_server::{Answer, ApiClient, TestServer, app_of};

/// The name of an existing object, and of a missing one with the same length.
const NAMES: [&str; 2] = ["thing", "ghost"];
/// An existing namespace, and a missing one.
const NAMESPACES: [&str; 2] = ["benno", "nobod"];
/// The kinds that have endpoints of their own or hold credentials.
const UNSAMPLED_KINDS: [&str; 5] = ["App", "Container", "Secret", "Share", "Token"];

fn object(kind: &str, spec: Value) -> Value {
    json!({
        "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": { "name": NAMES[0], "namespace": NAMESPACES[0], "labels": { "mark": "x" } },
        "spec": spec,
    })
}

/// A server with one object of each kind in Benno's namespace, and the client of Anna, who has no access to it.
async fn start_with_users() -> (TestServer, ApiClient) {
    let server = TestServer::start().await;
    server.create_namespace("anna").await;
    server.create_namespace(NAMESPACES[0]).await;
    let digest = format!("sha256:{}", "0".repeat(64));
    let of_ben = [
        app_of(NAMESPACES[0], NAMES[0]),
        object("Container", json!({ "image": { "ref": "x", "digest": digest } })),
        object("Network", json!({})),
        object("Volume", json!({ "instance": "x", "path": "data" })),
        object(
            "Route",
            json!({ "hosts": ["thing.local"], "mode": "Upstream", "upstream": { "container": "x", "port": 80 } }),
        ),
        // Only a Share of the household may have any name.
        json!({ "apiVersion": "hearth.dev/v1", "kind": "Share", "metadata": { "name": NAMES[0], "namespace": "household" }, "spec": { "folder": NAMES[0] } }),
        object("Revision", json!({ "app": "thing", "number": 1, "composeDigest": "x" })),
        json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": NAMES[0], "namespace": NAMESPACES[0] }, "stringData": { "k": "v" } }),
        json!({ "apiVersion": "hearth.dev/v1", "kind": "Image", "metadata": { "name": NAMES[0] }, "spec": { "reference": "x" } }),
        json!({ "apiVersion": "hearth.dev/v1", "kind": "Token", "metadata": { "name": NAMES[0] }, "spec": { "role": "Admin", "sha256": "0".repeat(64) } }),
    ];
    for value in of_ben {
        let object = Object::from_value(value).unwrap();
        let made = server.store.create(object, &WriteOptions::controller("app")).await;
        assert!(made.is_ok(), "{made:?}");
    }
    let anna = server.create_user("anna", "Member", &["anna"]).await;
    (server, anna)
}

/// A response without its date, and with the requested name masked.
fn masked(answer: &Answer, request: &str) -> String {
    let mut head: Vec<String> = answer
        .headers
        .iter()
        .filter(|(name, _)| name.as_str() != "date")
        .map(|(name, value)| format!("{name}: {}", String::from_utf8_lossy(value.as_bytes())))
        .collect();
    head.sort();
    format!("{}\n{}\n{}", answer.code, head.join("\n"), answer.text).replace(request, "ASKED")
}

struct Try {
    method: Method,
    path: String,
    head: Vec<(&'static str, String)>,
    body: String,
}

const JSON: &str = "application/json";

fn one(method: Method, path: String) -> Try {
    Try { method, path, head: Vec::new(), body: String::new() }
}

fn with(method: Method, path: String, media: &str, body: &Value) -> Try {
    Try { method, path, head: vec![("content-type", media.to_owned())], body: body.to_string() }
}

/// All requests for one object, and for the collection that would contain it.
fn tries(place: &str, kind: &Kind, namespace: &str, name: &str) -> Vec<Try> {
    let path = format!("{place}/{name}");
    let whole = json!({
        "apiVersion": kind.api_version, "kind": kind.kind, "metadata": { "name": name, "namespace": namespace, "resourceVersion": "1" }, "spec": {},
    });
    let apply = format!("{path}?fieldManager=anna&force=true");
    let json_patch = json!([{ "op": "test", "path": "/metadata/name", "value": name }]);
    let delete = json!({ "propagationPolicy": "Foreground", "preconditions": { "uid": "x" } });
    let mut tries = vec![
        one(Method::GET, path.clone()),
        one(Method::HEAD, path.clone()),
        one(Method::OPTIONS, path.clone()),
        one(Method::GET, format!("{path}?watch=true&timeoutSeconds=1")),
        with(Method::PUT, path.clone(), JSON, &whole),
        with(Method::PUT, format!("{path}?dryRun=All"), JSON, &whole),
        with(
            Method::PATCH,
            path.clone(),
            "application/merge-patch+json",
            &json!({ "metadata": { "labels": { "a": "b" } } }),
        ),
        with(Method::PATCH, path.clone(), "application/json-patch+json", &json_patch),
        with(Method::PATCH, apply.clone(), "application/apply-patch+yaml", &whole),
        with(Method::PATCH, format!("{apply}&dryRun=All"), "application/apply-patch+yaml", &whole),
        with(Method::PATCH, path.clone(), "text/plain", &json!("x")),
        with(Method::DELETE, path.clone(), JSON, &delete),
        one(Method::DELETE, format!("{path}?dryRun=All")),
        with(Method::POST, path.clone(), JSON, &whole),
        with(Method::POST, place.to_owned(), JSON, &whole),
        with(Method::POST, format!("{place}?dryRun=All"), JSON, &whole),
        one(Method::DELETE, place.to_owned()),
        one(Method::GET, place.to_owned()),
    ];
    for part in ["status", "scale", "log", "history", "beyond"] {
        tries.push(one(Method::GET, format!("{path}/{part}")));
        tries.push(with(Method::PUT, format!("{path}/{part}"), JSON, &whole));
        let status = json!({ "status": {} });
        tries.push(with(Method::PATCH, format!("{path}/{part}"), "application/merge-patch+json", &status));
    }
    for selector in [
        format!("fieldSelector=metadata.name%3D{name}"),
        format!("fieldSelector=metadata.name%3D{name},metadata.namespace%3D{namespace}"),
        format!("fieldSelector=spec.slug%3D{name}"),
        format!("labelSelector=hearth.dev/app%3D{name}"),
    ] {
        tries.push(one(Method::GET, format!("{place}?{selector}")));
        tries.push(one(Method::GET, format!("{place}?{selector}&limit=1")));
        tries.push(one(
            Method::GET,
            format!("{place}?{selector}&watch=true&timeoutSeconds=1&resourceVersion=1"),
        ));
        tries.push(one(Method::DELETE, format!("{place}?{selector}")));
        tries.push(one(Method::GET, format!("{}/{}?{selector}", kind.root, kind.plural)));
        tries.push(one(
            Method::GET,
            format!("{}/{}?{selector}&watch=true&timeoutSeconds=1", kind.root, kind.plural),
        ));
    }
    let table = "application/json;as=Table;v=v1;g=meta.k8s.io";
    for form in [table, "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io"] {
        tries.push(Try { head: vec![("accept", form.to_owned())], ..one(Method::GET, path.clone()) });
    }
    tries.extend(own_tries(kind, namespace, name, &whole));
    tries
}

/// Hearth's own endpoints.
fn own_tries(kind: &Kind, namespace: &str, name: &str, whole: &Value) -> Vec<Try> {
    let mut tries = Vec::new();
    let beside = if kind.namespaced { format!("{namespace}/{name}") } else { name.to_owned() };
    tries.push(one(Method::GET, format!("/hearth/v1/history/{}/{beside}", kind.plural)));
    tries.push(one(Method::GET, format!("/hearth/v1/tree/{}/{beside}", kind.plural)));
    for answer in ["PutBack", "Keep"] {
        let body = json!({ "decision": answer, "driftId": "x", "dryRun": true });
        tries.push(with(Method::POST, format!("/hearth/v1/drift/{}/{beside}", kind.plural), JSON, &body));
    }
    for action in ["update", "rollback", "oidc"].into_iter().filter(|_| kind.kind == "App") {
        let path = format!("/hearth/v1/namespaces/{namespace}/apps/{name}/{action}");
        tries.push(with(Method::POST, path, JSON, &json!({})));
    }
    tries.push(one(Method::GET, format!("/hearth/v1/namespaces/{namespace}/apps/{name}/oidc")));
    for route in [
        "entries",
        "entry?path=data/a",
        "search?text=a",
        "content?path=data/a",
        "archive",
        "mounts",
        "text?value=A",
    ] {
        let path = format!("/hearth/v1/files/app:{namespace}:{name}/{route}");
        tries.extend((kind.kind == "App").then(|| one(Method::GET, path)));
    }
    if kind.kind == "App" {
        let path = format!("/hearth/v1/files/app:{namespace}:{name}/text?path=data/a");
        tries.push(with(Method::PUT, path, JSON, &json!({ "text": "a", "version": "a" })));
        let path = format!("/hearth/v1/files/app:{namespace}:{name}/delete");
        tries.push(with(Method::POST, path, JSON, &json!({ "path": "data/a", "permanently": true })));
    }
    if kind.kind == "Share" {
        for route in ["versions?path=a", "versions/entries?version=a", "versions/restore?id=a"] {
            tries.push(one(Method::GET, format!("/hearth/v1/files/{name}/{route}")));
        }
        let body = json!({ "path": "a", "version": "a" });
        tries.push(with(Method::POST, format!("/hearth/v1/files/{name}/versions/restore"), JSON, &body));
        tries.push(one(Method::DELETE, format!("/hearth/v1/links/{namespace}/{name}")));
        tries.push(one(Method::POST, format!("/hearth/v1/links/{namespace}/{name}/reveal")));
        tries.push(with(
            Method::POST,
            format!("/hearth/v1/links/{namespace}/{name}/attach"),
            JSON,
            &json!({}),
        ));
        let expiry = format!("/hearth/v1/links/{namespace}/{name}/expiry");
        tries.push(with(Method::PUT, expiry, JSON, &json!({ "isPermanent": true })));
        for kind in ["links", "devices"] {
            tries.push(one(Method::POST, format!("/hearth/v1/{kind}/{namespace}/{name}/enable")));
        }
        tries.push(with(Method::POST, format!("/hearth/v1/files/{name}/links"), JSON, &json!({})));
    }
    tries.push(one(Method::POST, format!("/hearth/v1/notifications/{namespace}/{name}/test")));
    tries.push(one(Method::GET, format!("/hearth/v1/usage/apps?namespace={namespace}&name={name}")));
    tries.push(one(Method::GET, format!("/hearth/v1/time-machine-size?namespace={namespace}&folder={name}")));
    tries.push(with(Method::POST, "/hearth/v1/diff".into(), JSON, whole));
    for is_new in [true, false] {
        let writes = json!({ "writes": [{ "isNew": is_new, "object": whole }] });
        tries.push(with(Method::POST, "/hearth/v1/dry-run".into(), JSON, &writes));
    }
    tries.push(one(Method::GET, format!("/hearth/v1/namespaces/{namespace}/containers/{name}/logs?tail=1")));
    tries.push(one(Method::GET, format!("/hearth/v1/namespaces/{namespace}/containers/{name}/health")));
    tries.push(one(
        Method::GET,
        format!("/hearth/v1/namespaces/{namespace}/apps/{name}/failed-update/web/logs"),
    ));
    let rename = format!("/hearth/v1/namespaces/{namespace}/apps/{name}/rename");
    tries.push(with(Method::POST, rename, JSON, &json!({ "to": "taken-away" })));
    let schedule = format!("/hearth/v1/namespaces/{namespace}/apps/{name}/schedules/export");
    tries
        .extend([one(Method::GET, format!("{schedule}/logs")), one(Method::POST, format!("{schedule}/run"))]);
    tries.push(one(Method::GET, format!("/api/v1/namespaces/{namespace}/pods/{name}/exec?dryRun=All")));
    tries
}

struct Kind {
    root: String,
    api_version: String,
    kind: String,
    plural: String,
    namespaced: bool,
}

/// Every kind in API discovery, except for packages, which everybody may read.
async fn kinds(server: &TestServer) -> Vec<Kind> {
    let mut kinds = Vec::new();
    for (root, version) in [
        ("/api/v1", "v1"),
        ("/apis/hearth.dev/v1", "hearth.dev/v1"),
        ("/apis/events.k8s.io/v1", "events.k8s.io/v1"),
    ] {
        let listed = server.get(root).await.body["resources"].clone();
        for resource in listed.as_array().unwrap() {
            let plural = resource["name"].as_str().unwrap();
            if !plural.contains('/') && plural != "packages" {
                kinds.push(Kind {
                    root: root.into(),
                    api_version: version.into(),
                    kind: resource["kind"].as_str().unwrap().into(),
                    plural: plural.into(),
                    namespaced: resource["namespaced"].as_bool().unwrap(),
                });
            }
        }
    }
    assert!(kinds.len() >= 12, "every kind is found");
    kinds
}

async fn ask(anna: &ApiClient, request: &Try) -> Answer {
    let head: Vec<(&str, &str)> = request.head.iter().map(|(name, value)| (*name, value.as_str())).collect();
    anna.send(request.method.clone(), &request.path, &head, request.body.clone()).await
}

#[tokio::test(flavor = "multi_thread")]
async fn objects_of_others_look_like_missing_ones() {
    compare_responses(11).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long"]
async fn long_no_request_reveals_objects_of_others() {
    compare_responses(1).await;
}

/// Sends every request for [`UNSAMPLED_KINDS`]. Each other kind gets the first request, which is a plain GET, and one in `stride`
/// of the rest, with a different offset each time.
async fn compare_responses(stride: usize) {
    let (server, _) = start_with_users().await;
    let (mut count, mut offset) = (0, 0);
    for kind in kinds(&server).await {
        let stride = if UNSAMPLED_KINDS.contains(&kind.kind.as_str()) { 1 } else { stride };
        let of = |namespace: &str| match kind.namespaced {
            true => format!("{}/namespaces/{namespace}/{}", kind.root, kind.plural),
            false => format!("{}/{}", kind.root, kind.plural),
        };
        // Existing and missing name in the same namespace, then the same name in an existing and a missing namespace.
        let by_name = NAMES.map(|name| (tries(&of(NAMESPACES[0]), &kind, NAMESPACES[0], name), name));
        let by_namespace =
            NAMESPACES.map(|namespace| (tries(&of(namespace), &kind, namespace, NAMES[0]), namespace));
        for [(there, named), (missing, unnamed)] in [by_name, by_namespace] {
            // One token would spend minutes waiting for its rate limit.
            let anna = server.create_user(&format!("anna-{count}"), "Member", &["anna"]).await;
            offset += 1;
            let is_sampled = |index: usize| index == 0 || (index + offset).is_multiple_of(stride);
            let pairs = there.iter().zip(&missing).enumerate().filter(|(index, _)| is_sampled(*index));
            for (_, (there, missing)) in pairs {
                let answers = (ask(&anna, there).await, ask(&anna, missing).await);
                let (seen, unseen) = (masked(&answers.0, named), masked(&answers.1, unnamed));
                assert_eq!(seen, unseen, "{} {}", there.method, there.path);
                let is_refused = answers.0.code.is_client_error();
                assert!(is_refused, "{} {} was answered: {}", there.method, there.path, answers.0.text);
                count += 1;
            }
        }
    }
    assert!(count > 1000, "{count}");
    // No request changed anything.
    let left = server.store.get(&Key::new("App", NAMESPACES[0], NAMES[0])).unwrap();
    assert_eq!((left.metadata.generation, left.is_terminating()), (Some(1), false));
}

#[tokio::test(flavor = "multi_thread")]
async fn requests_do_not_reveal_namespaces_or_users() {
    let (server, anna) = start_with_users().await;
    server.create_user(NAMESPACES[0], "Member", &[NAMESPACES[0]]).await;
    let pairs = |one: fn(&str) -> Try| NAMESPACES.map(one);
    let request: [[Try; 2]; 7] = [
        pairs(|name| one(Method::GET, format!("/api/v1/namespaces/{name}"))),
        pairs(|name| one(Method::GET, format!("/api/v1/namespaces/{name}/status"))),
        pairs(|name| one(Method::DELETE, format!("/api/v1/namespaces/{name}"))),
        pairs(|name| one(Method::GET, format!("/api/v1/namespaces?fieldSelector=metadata.name%3D{name}"))),
        pairs(|name| {
            let namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name } });
            with(Method::POST, "/api/v1/namespaces".into(), JSON, &namespace)
        }),
        pairs(|name| Try {
            head: vec![("impersonate-user", name.to_owned())],
            ..one(Method::GET, "/apis/hearth.dev/v1/namespaces/anna/apps".into())
        }),
        pairs(|name| {
            let attributes =
                json!({ "verb": "get", "group": "hearth.dev", "resource": "apps", "namespace": name });
            let review = json!({ "spec": { "resourceAttributes": attributes } });
            with(Method::POST, "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews".into(), JSON, &review)
        }),
    ];
    for [there, missing] in request {
        let answers = (ask(&anna, &there).await, ask(&anna, &missing).await);
        let (seen, unseen) = (masked(&answers.0, NAMESPACES[0]), masked(&answers.1, NAMESPACES[1]));
        assert_eq!(seen, unseen, "{} {}", there.method, there.path);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn name_conflict_does_not_reveal_hidden_holder() {
    let (server, anna) = start_with_users().await;
    let own = "/apis/hearth.dev/v1/namespaces/anna/apps";
    let mut desired = app_of("anna", "mine");
    desired["spec"]["slug"] = NAMES[0].into();
    let refused = anna.post(own, &desired).await;
    assert_eq!(refused.code, StatusCode::UNPROCESSABLE_ENTITY, "{}", refused.text);
    assert_eq!(refused.body["details"]["causes"][0]["message"], "\"thing\" is already used; choose another");
    assert!(!refused.text.contains(NAMESPACES[0]), "{}", refused.text);
    // Users who can read the holder see its name.
    let event_names = server.post(own, &desired).await;
    assert!(
        event_names.text.contains(&format!("is already used by App {}/thing", NAMESPACES[0])),
        "{}",
        event_names.text
    );
    server.create_app("shared").await;
    desired["spec"]["slug"] = "shared".into();
    let event_names = anna.post(own, &desired).await;
    assert!(event_names.text.contains("is already used; choose another"), "{}", event_names.text);
}

#[tokio::test(flavor = "multi_thread")]
async fn own_objects_cannot_refer_to_objects_of_others() {
    let (server, anna) = start_with_users().await;
    let namespace = server.store.get(&Key::new("Namespace", "", NAMESPACES[0])).unwrap();
    // References to an existing and a missing owner.
    let owned = |owner: &str| {
        let mut desired = app_of("anna", "mine");
        desired["metadata"]["ownerReferences"] =
            json!([{ "apiVersion": "v1", "kind": "Namespace", "name": owner, "uid": "0000" }]);
        with(Method::POST, "/apis/hearth.dev/v1/namespaces/anna/apps?dryRun=All".into(), JSON, &desired)
    };
    let (there, missing) =
        (ask(&anna, &owned(namespace.name())).await, ask(&anna, &owned(NAMESPACES[1])).await);
    assert_eq!(masked(&there, NAMESPACES[0]), masked(&missing, NAMESPACES[1]));
    // Events about objects of others.
    for place in ["/api/v1/namespaces/anna/events", "/api/v1/events", "/api/v1/namespaces/default/events"] {
        let about = json!({ "kind": "App", "namespace": NAMESPACES[0], "name": NAMES[0] });
        let event =
            json!({ "involvedObject": about, "reason": "Owned", "message": "by anna", "type": "Normal" });
        let refused = anna.post(place, &event).await;
        assert!(refused.code.is_client_error(), "{place}: {}", refused.text);
    }
    let events = server.get(&format!("/api/v1/namespaces/{}/events", NAMESPACES[0])).await;
    assert_eq!(events.body["items"], json!([]), "{}", events.text);
    // An event about an own object with the uid of another one.
    let foreign = server.store.get(&Key::new("App", NAMESPACES[0], NAMES[0])).unwrap().uid().to_owned();
    let about = json!({ "kind": "App", "namespace": "anna", "name": "mine", "uid": foreign });
    let event = json!({ "involvedObject": about, "reason": "Reported", "message": "x", "type": "Normal" });
    let refused = anna.post("/api/v1/namespaces/anna/events", &event).await;
    assert_eq!(refused.code, StatusCode::UNPROCESSABLE_ENTITY, "{}", refused.text);
    // Metrics of others, and unusual spellings of a watch.
    for place in [
        format!("namespaces/{}/pods", NAMESPACES[0]),
        format!("namespaces/{}/pods/{}", NAMESPACES[0], NAMES[0]),
        "pods".to_owned(),
        "nodes".to_owned(),
        "namespaces/anna/pods?watch=True".to_owned(),
        "namespaces/anna/pods?w%61tch=t".to_owned(),
    ] {
        let refused = anna.get(&format!("/apis/metrics.k8s.io/v1beta1/{place}")).await;
        assert_eq!(refused.code, StatusCode::FORBIDDEN, "{place}: {}", refused.text);
    }
    let other_kind = anna.get("/apis/metrics.k8s.io/v1beta1/namespaces/anna/secrets").await;
    assert_eq!(other_kind.code, StatusCode::NOT_FOUND, "{}", other_kind.text);
    // The namespace in the body differs from the path.
    let sent = anna.post("/apis/hearth.dev/v1/namespaces/anna/apps", &app_of(NAMESPACES[0], "x")).await;
    assert_eq!(sent.code, StatusCode::BAD_REQUEST, "{}", sent.text);
}

#[tokio::test(flavor = "multi_thread")]
async fn watches_and_warnings_cover_only_readable_namespaces() {
    let (server, anna) = start_with_users().await;
    let paused =
        json!({ "metadata": { "annotations": { "hearth.dev/paused-until": "2099-01-01T00:00:00Z" } } });
    let namespace = format!("/api/v1/namespaces/{}", NAMESPACES[0]);
    assert_eq!(server.merge(&namespace, &paused).await.code, StatusCode::OK);
    assert!(server.get("/api/v1/namespaces/anna").await.headers.contains_key("warning"));
    assert!(!anna.get("/api/v1/namespaces/anna").await.headers.contains_key("warning"));
    let mut watching = Vec::new();
    // Only admins read Shortcuts.
    for kind in kinds(&server).await.into_iter().filter(|kind| kind.namespaced && kind.plural != "shortcuts")
    {
        let client = ApiClient { client: anna.client.clone() };
        let path = format!(
            "{}/namespaces/anna/{}?watch=true&timeoutSeconds=3&allowWatchBookmarks=true",
            kind.root, kind.plural
        );
        watching.push(tokio::spawn(async move { client.get(&path).await }));
    }
    tokio::time::sleep(Duration::from_millis(500)).await;
    let one = format!("/apis/hearth.dev/v1/namespaces/{}/apps/{}", NAMESPACES[0], NAMES[0]);
    server.merge(&one, &json!({ "spec": { "state": "Stopped" } })).await;
    let about = json!({ "kind": "App", "namespace": NAMESPACES[0], "name": NAMES[0] });
    let event = json!({ "involvedObject": about, "reason": "Reported", "message": "x", "type": "Normal" });
    server.post(&format!("/api/v1/namespaces/{}/events", NAMESPACES[0]), &event).await;
    for watch in watching {
        let answer = watch.await.unwrap();
        assert_eq!(answer.code, StatusCode::OK, "{}", answer.text);
        assert!(!answer.text.contains(NAMESPACES[0]) && !answer.text.contains(NAMES[0]), "{}", answer.text);
    }
}
