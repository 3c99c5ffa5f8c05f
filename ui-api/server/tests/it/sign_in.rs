//! The ways in, against a whole server over a fake machine.

use std::sync::Arc;
use std::time::Duration;

use axum::http::Method;
use futures::future::join_all;
use hearth_backends::{BackendError, Backends};
use hearth_engine::{Clock, Key, Query, SystemClock};
use hearth_fake::{Machine, Op};
use hearth_kinds::{Token, User};
use hearth_server::config::{Config, ServeOptions};
use hearth_server::start::RunningServer;
use http_body_util::BodyExt;
use kube::config::Kubeconfig;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::test_server::api_client::connect_with;
use super::test_server::memory::memory_dir;
use super::test_server::polling::poll;
use super::test_server::{Answer, ApiClient, client, ok};

mod access_table;
mod files;
mod real_files;
mod machine;
mod hosted;
mod internet;
mod personal;
mod phone_backups;
mod phones;
mod photos;
mod random_member;
mod member_settings;
mod restore_checklist;
mod restored_access;
mod second_factor;
mod share_links;
mod smb_blocks;
mod versions;
mod ways_in;
mod erase;
mod nas;
mod line;

const USERS: &str = "/apis/hearth.dev/v1/users";
const WHO_AM_I: &str = "/hearth/v1/whoami";
const PASSWORD: &str = "correct horse";
const NEW_PASSWORD: &str = "battery staple";

struct Household {
    running: RunningServer,
    machine: Machine,
    root: ApiClient,
    folder: TempDir,
}

impl Household {
    async fn start() -> Self {
        Self::serve(memory_dir(), Machine::new(Arc::new(SystemClock::start()))).await
    }

    async fn serve(folder: TempDir, machine: Machine) -> Self {
        Box::pin(Self::serve_with(folder, machine, ServeOptions::default())).await
    }

    async fn serve_with(folder: TempDir, machine: Machine, options: ServeOptions) -> Self {
        let backends = Backends::of(machine.clone());
        Box::pin(Self::serve_on(folder, machine, options, backends)).await
    }

    async fn serve_on(folder: TempDir, machine: Machine, options: ServeOptions, backends: Backends) -> Self {
        let (data_dir, listen) = (Some(folder.path().to_owned()), Some("127.0.0.1:0".into()));
        let config = Config::resolve(ServeOptions { data_dir, listen, fake: Some(true), ..options }).unwrap();
        let clock: Arc<dyn Clock> = Arc::new(SystemClock::start());
        let running = RunningServer::start_with(&config, clock, backends).await.unwrap();
        let root =
            ApiClient { client: client(Kubeconfig::read_from(running.server.kubeconfig()).unwrap()).await };
        Self { running, machine, root, folder }
    }

    fn restart(self) -> std::pin::Pin<Box<impl Future<Output = Self>>> {
        Box::pin(async move {
            self.running.stop().await;
            Self::serve(self.folder, self.machine).await
        })
    }

    async fn client(&self, token: Option<&str>) -> ApiClient {
        let token = token.map(|token| token.to_owned().into());
        let settings =
            |config: &mut kube::Config| (config.default_retry, config.auth_info.token) = (false, token);
        ApiClient { client: connect_with(self.running.server.kubeconfig(), settings).await }
    }

    /// Sends a form of a page that is not signed in.
    async fn submit(&self, path: &str, body: Value) -> Answer {
        let origin = format!("https://{}", self.running.server.address());
        self.client(None)
            .await
            .send(Method::POST, &format!("/hearth/v1/{path}"), &[("origin", &origin)], body.to_string())
            .await
    }

    async fn set_up(&self, code: &str, name: &str) -> Answer {
        self.submit("setup", json!({ "code": code, "name": name, "displayName": "", "password": PASSWORD }))
            .await
    }

    async fn create_user(&self, name: &str, role: &str) {
        let user = json!({ "apiVersion": "hearth.dev/v1", "kind": "User", "metadata": { "name": name }, "spec": { "role": role } });
        ok(self.root.post(USERS, &user).await);
    }

    async fn change_user(&self, name: &str, spec: Value) {
        ok(self.root.merge(&format!("{USERS}/{name}"), &json!({ "spec": spec })).await);
    }

    async fn accept(&self, code: &str) -> Answer {
        self.submit("invite/accept", json!({ "code": code, "password": PASSWORD })).await
    }

    /// Returns what the browser gets for the invitation.
    async fn add_user(&self, name: &str, role: &str) -> Value {
        self.create_user(name, role).await;
        ok(self.accept(&invite(&self.root, name).await).await)
    }

    async fn log_in(&self, user: &str, password: &str) -> ApiClient {
        let session = ok(self.submit("login", json!({ "user": user, "password": password })).await);
        self.client(session["token"].as_str()).await
    }

    async fn create_token(&self, creator: &ApiClient, name: &str, spec: Value) -> ApiClient {
        let token = json!({ "apiVersion": "hearth.dev/v1", "kind": "Token", "metadata": { "name": name }, "spec": spec });
        self.client(ok(creator.post("/hearth/v1/tokens", &token).await)["token"].as_str()).await
    }

    async fn until_removed(&self, user: &str) {
        until(|| self.running.store.get(&Key::new("User", "", user)).is_none()).await;
    }
}

async fn until(condition: impl Fn() -> bool) {
    let attempt = async || condition().then_some(());
    poll(Duration::from_secs(60), Duration::from_millis(10), attempt).await.expect("the condition is met");
}

async fn invite(admin: &ApiClient, name: &str) -> String {
    let link = ok(admin.post(&format!("/hearth/v1/users/{name}/invite"), &json!({})).await);
    link["url"].as_str().unwrap().split_once("#invite=").unwrap().1.to_owned()
}

fn sorted_codes(answers: &[Answer]) -> Vec<u16> {
    let mut codes: Vec<u16> = answers.iter().map(|answer| answer.code.as_u16()).collect();
    codes.sort_unstable();
    codes
}

#[tokio::test(flavor = "multi_thread")]
async fn first_admin_is_created_once() {
    let home = Household::start().await;
    let code = home.running.server.setup().unwrap().1.clone();
    for (code, name) in [("", "ana"), (&code, "root"), (&code, "debian")] {
        assert_eq!(home.set_up(code, name).await.code, 422, "{name}");
    }
    assert_eq!(
        sorted_codes(&join_all(["ana", "eve"].map(|name| home.set_up(&code, name))).await),
        [200, 409]
    );
    let names: Vec<String> = home.machine.accounts().into_keys().collect();
    assert_eq!(names.len(), 1);
    home.change_user(&names[0], json!({ "enabled": false })).await;
    let home = home.restart().await;
    assert!(home.running.server.setup().is_none());
    assert_eq!(home.set_up(&code, "mallory").await.code, 409);
}

#[tokio::test(flavor = "multi_thread")]
async fn interrupted_setup_continues_with_any_name() {
    for name in ["ana", "anna"] {
        let home = Household::start().await;
        let code = home.running.server.setup().unwrap().1.clone();
        // What a crash before the password leaves.
        let metadata = json!({ "name": "ana", "annotations": { "hearth.dev/created-by-setup": "true" } });
        let user = json!({ "apiVersion": "hearth.dev/v1", "kind": "User", "metadata": metadata, "spec": { "role": "Admin" } });
        ok(home.root.post(USERS, &user).await);
        let home = home.restart().await;
        ok(home.set_up(&code, name).await);
        until(|| home.running.store.list(&Query::of::<User>()).items.len() == 1).await;
        home.log_in(name, PASSWORD).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn newest_invitation_works_once_also_after_restart() {
    let home = Household::start().await;
    home.create_user("ben", "Member").await;
    let (old, new) = (invite(&home.root, "ben").await, invite(&home.root, "ben").await);
    let home = home.restart().await;
    assert_eq!(home.accept(&old).await.code, 401);
    assert_eq!(
        home.submit("invite/accept", json!({ "code": new, "password": "line\nroot:break" })).await.code,
        422
    );
    assert_eq!(sorted_codes(&join_all([home.accept(&new), home.accept(&new)]).await), [200, 401]);
    until(|| home.running.store.get(&Key::new("User", "", "ben")).unwrap().status()["hasPassword"] == true)
        .await;

    let expired = invite(&home.root, "ben").await;
    let file = home.folder.path().join("pki/sign-in.json");
    let text = std::fs::read_to_string(&file).unwrap();
    assert!(!text.contains(&expired), "only its hash is stored");
    std::fs::write(file, text.replace(r#""expiresAt":"20"#, r#""expiresAt":"19"#)).unwrap();
    assert_eq!(home.accept(&expired).await.code, 401);
}

#[tokio::test(flavor = "multi_thread")]
async fn recovery_code_is_replaced_only_with_the_password() {
    let home = Household::start().await;
    let code = home.add_user("ana", "Admin").await["recoveryCode"].clone();
    let earlier = home.log_in("ana", PASSWORD).await;
    let recover = |code: &Value| {
        home.submit("recovery", json!({ "user": "ana", "code": code, "password": NEW_PASSWORD }))
    };
    home.machine.fail_next(Op::WriteAccount, BackendError::Failed("the disk is full".into()));
    assert_eq!(recover(&code).await.code, 503);
    let answers = join_all([recover(&code), recover(&code)]).await;
    assert_eq!(sorted_codes(&answers), [200, 401]);
    assert_eq!(earlier.get(WHO_AM_I).await.code, 401);
    home.log_in("ana", NEW_PASSWORD).await;
    ok(recover(answers.iter().find_map(|answer| answer.body.get("recoveryCode")).unwrap()).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn unknown_disabled_and_wrong_get_the_same_answer() {
    let home = Household::start().await;
    join_all(["ana", "ben"].map(|name| home.add_user(name, "Member"))).await;
    home.change_user("ben", json!({ "enabled": false })).await;
    let attempts = [("ana", NEW_PASSWORD), ("ben", PASSWORD), ("nobody", PASSWORD)];
    let answers = join_all(
        attempts
            .map(|(user, password)| home.submit("session", json!({ "user": user, "password": password }))),
    )
    .await;
    assert!(answers.iter().all(|answer| answer.code == 401 && answer.text == answers[0].text), "{answers:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn known_browser_gets_in_from_the_address_of_a_guesser() {
    let home = Household::start().await;
    let (ana, ben) = (home.add_user("ana", "Admin").await, home.add_user("ben", "Member").await);
    let attempt = |password: &str, of: &Value| {
        home.submit("session", json!({ "user": "ana", "password": password, "device": of["device"] }))
    };
    let guesses = (0..20).map(|_| {
        Box::pin(async { Some(attempt("a guess", &ben).await).filter(|answer| answer.code == 429).ok_or(()) })
    });
    assert!(futures::future::select_ok(guesses).await.is_ok(), "guessing is slowed");
    ok(attempt(PASSWORD, &ana).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn password_change_ends_other_sessions() {
    let home = Household::start().await;
    home.add_user("ben", "Member").await;
    let (laptop, phone) = (home.log_in("ben", PASSWORD).await, home.log_in("ben", PASSWORD).await);
    for (current, expected) in [("a guess", 422), (PASSWORD, 204)] {
        let change = json!({ "currentPassword": current, "password": NEW_PASSWORD });
        assert_eq!(laptop.post("/hearth/v1/account/password", &change).await.code, expected);
    }
    ok(laptop.get(WHO_AM_I).await);
    assert_eq!(phone.get(WHO_AM_I).await.code, 401);
    home.log_in("ben", NEW_PASSWORD).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn credentials_follow_the_role_and_end_with_the_account() {
    let home = Household::start().await;
    home.add_user("ana", "Admin").await;
    home.create_user("ben", "Admin").await;
    let session = home.log_in("ana", PASSWORD).await;
    let script = home.create_token(&session, "script", json!({ "role": "Admin" })).await;
    let viewer = home.create_token(&script, "viewer", json!({ "role": "Viewer", "namespaces": ["*"] })).await;
    let (for_ben, for_ana) = (invite(&session, "ben").await, invite(&home.root, "ana").await);

    home.change_user("ana", json!({ "role": "Member" })).await;
    for client in [&session, &script, &viewer] {
        assert_eq!(client.get("/apis/hearth.dev/v1/apps").await.code, 403);
        ok(client.get("/apis/hearth.dev/v1/namespaces/ana/apps").await);
    }
    assert_eq!(viewer.merge("/hearth/v1/account", &json!({ "sshKeys": [] })).await.code, 403);
    assert_eq!(home.accept(&for_ben).await.code, 401);

    let watch = http::Request::get("/apis/hearth.dev/v1/namespaces/ana/apps?watch=true");
    let watch = session.client.send(watch.body(Vec::new().into()).unwrap()).await.unwrap();
    home.change_user("ana", json!({ "enabled": false })).await;
    for client in [&session, &script, &viewer] {
        assert_eq!(client.get(WHO_AM_I).await.code, 401);
    }
    tokio::time::timeout(Duration::from_secs(60), watch.into_body().collect()).await.unwrap().unwrap();
    until(|| home.running.store.list(&Query::of::<Token>()).items.is_empty()).await;

    ok(home.root.send(Method::DELETE, &format!("{USERS}/ana"), &[], "").await);
    home.until_removed("ana").await;
    home.create_user("ana", "Admin").await;
    assert_eq!(home.accept(&for_ana).await.code, 401);
}

#[tokio::test(flavor = "multi_thread")]
async fn member_reaches_only_their_own_account() {
    let home = Household::start().await;
    join_all([home.add_user("ana", "Admin"), home.add_user("ben", "Member")]).await;
    let (ana, ben) = (home.log_in("ana", PASSWORD).await, home.log_in("ben", PASSWORD).await);
    ok(ben.merge("/hearth/v1/account", &json!({ "displayName": "Ben" })).await);
    ok(ben.get(&format!("{USERS}/ben")).await);
    let users = json!([{ "name": "ana", "displayName": "ana" }, { "name": "ben", "displayName": "Ben" }]);
    assert_eq!(ok(ben.get("/hearth/v1/people").await)["items"], users);
    assert!(!ben.get("/hearth/v1/sessions").await.text.contains("ana"));
    let sessions = ok(ana.get("/hearth/v1/sessions").await);
    let of_ana = format!("/hearth/v1/sessions/{}", sessions["items"][0]["id"].as_str().unwrap());
    let new_admin = json!({ "name": "eve", "displayName": "", "password": PASSWORD });
    for (answer, expected) in [
        (ben.get(USERS).await, 403),
        (ben.get(&format!("{USERS}/ana")).await, 403),
        (ben.merge(&format!("{USERS}/ben"), &json!({ "spec": { "role": "Admin" } })).await, 403),
        (ben.merge("/hearth/v1/account", &json!({ "role": "Admin" })).await, 400),
        (ben.post("/hearth/v1/account", &new_admin).await, 403),
        (ben.post("/hearth/v1/users/ben/invite", &json!({})).await, 403),
        (ben.send(Method::DELETE, &of_ana, &[], "").await, 404),
    ] {
        assert_eq!(answer.code, expected, "{}", answer.text);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn member_cannot_keep_share_beyond_removal() {
    const SHARE: &str = "/apis/hearth.dev/v1/namespaces/ben/shares/ben";
    let home = Household::start().await;
    home.add_user("ben", "Member").await;
    let ben = home.log_in("ben", PASSWORD).await;
    let share = || home.running.store.get(&Key::new("Share", "ben", "ben"));
    until(|| share().is_some_and(|share| share.status()["summary"] == "Ready")).await;
    let pause = json!({ "hearth.dev/paused-until": "2999-01-01T00:00:00Z" });
    ok(ben
        .merge(SHARE, &json!({ "metadata": { "annotations": pause, "finalizers": ["ben.dev/stay"] } }))
        .await);
    ok(ben.send(Method::DELETE, SHARE, &[], String::new()).await);
    assert_eq!(ben.merge(SHARE, &json!({ "metadata": { "finalizers": null } })).await.code, 403);
    ok(home.root.send(Method::DELETE, &format!("{USERS}/ben"), &[], String::new()).await);
    home.until_removed("ben").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn namesake_gets_no_app_data_events_or_history() {
    let home = Household::start().await;
    let store = &home.running.store;
    let compose = "services: { web: { image: 'example/notes:1', ports: [80], volumes: ['./data:/data'] } }";
    let diary = json!({ "name": "diary", "namespace": "ben", "compose": compose });
    home.add_user("ben", "Member").await;
    let has_namespace = || store.get(&Key::new("Namespace", "", "ben")).is_some();
    until(has_namespace).await;
    ok(home.root.post("/hearth/v1/install", &diary).await);
    until(|| store.get(&Key::new("App", "ben", "diary")).unwrap().status()["summary"] == "Ready").await;
    ok(home.root.send(Method::DELETE, &format!("{USERS}/ben"), &[], String::new()).await);
    home.until_removed("ben").await;

    home.add_user("ben", "Member").await;
    until(has_namespace).await;
    for (caller, is_visible) in [(&home.log_in("ben", PASSWORD).await, false), (&home.root, true)] {
        let plan = ok(caller.post("/hearth/v1/plan", &diary).await);
        // Not even an admin's installation gives the data to the new user.
        assert!(!plan["notes"].to_string().contains("removed app"), "{plan}");
        for path in ["/api/v1/namespaces/ben/events", "/hearth/v1/history"] {
            assert_eq!(ok(caller.get(path).await).to_string().contains("diary"), is_visible, "{path}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn language_follows_the_user_to_other_sessions() {
    let home = Household::start().await;
    home.add_user("ben", "Member").await;
    let (laptop, phone) = (home.log_in("ben", PASSWORD).await, home.log_in("ben", PASSWORD).await);
    let choose = async |code: &str| laptop.merge("/hearth/v1/account", &json!({ "language": code })).await;
    ok(choose("de").await);
    let refused = choose("xx").await;
    assert!(refused.code == 422 && refused.text.contains("one of en, de, fr, es"), "{}", refused.text);
    assert_eq!(ok(phone.get(WHO_AM_I).await)["language"], "de");
    ok(choose("").await);
    assert_eq!(ok(phone.get(WHO_AM_I).await).get("language"), None);
}
