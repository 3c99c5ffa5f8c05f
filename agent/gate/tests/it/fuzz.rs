//! Random requests, with declarations that agree with them. The oracle shares no code with the gate: it reads what reaches
//! Docker as leniently as Docker does, and looks for anything dangerous.

use proptest::prelude::{Strategy, any};
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use serde_json::{Value, json};

use crate::fixture::{CREATE, Fixture, changed, request, rows};
use crate::hostile_containers::{FORBIDDEN, UNDECLARED, UNSUPPORTED};
use crate::recorder::Recorded;

const CALLS: &str = "POST /containers/$/start | POST /containers/$/stop?t=1 | DELETE /containers/$?force=true
    GET /containers/$/logs?tail=1 | GET /containers/$/archive?path=/ | DELETE /networks/$ | DELETE /images/$
    POST /images/create?fromImage=web&tag=1";
const NAMES: &str =
    "own_web | own_net | temporary | web:1 | hearth-server | inherits | own_squatter | host | b";
const FRAGMENTS: &str =
    r#"/ | /.. | ../ | %2f | %00 | ? | & | # | ; | " | , | { | } | [ | \ | \u0000 | ſ | 0 | /../link"#;

#[tokio::test]
async fn nothing_dangerous_reaches_docker() {
    fuzz(Random(TestRunner::deterministic()), 800).await;
}

#[tokio::test]
#[ignore = "long"]
async fn long_nothing_dangerous_reaches_docker() {
    fuzz(Random(TestRunner::default()), 50_000).await;
}

async fn fuzz(mut random: Random, cases: usize) {
    let gate = Fixture::recording();
    let (valid, _) = gate.valid_bodies().await;
    let changes = [UNSUPPORTED, FORBIDDEN, UNDECLARED].concat().replace("$ROOT", &gate.path("root"));
    let mut passed = 0;
    for _ in 0..cases {
        gate.reset();
        let request = match random.below(6) {
            0 => request(&random.damaged_row(crate::hostile_requests::UNSUPPORTED), ""),
            1 | 2 => request(&random.damaged_row(CALLS).replace('$', &random.damaged_row(NAMES)), ""),
            _ => {
                let body = random.body(&valid, &changes);
                gate.collude(&body.parse().unwrap_or_default());
                request(CREATE, body)
            }
        };
        assert!(gate.send(&request).await.starts_with("HTTP/1.1 "), "no answer to {request}");
        for forwarded in gate.take_requests() {
            assert!(is_harmless(&forwarded, &gate), "{request}\nreached Docker as {forwarded:?}");
            passed += 1;
        }
    }
    assert!(passed > cases / 20, "only {passed} requests passed");
}

struct Random(TestRunner);

impl Random {
    fn below(&mut self, end: usize) -> usize {
        any::<usize>().new_tree(&mut self.0).unwrap().current() % end
    }

    fn row<'a>(&mut self, table: &'a str) -> &'a str {
        let rows: Vec<&str> = rows(table).collect();
        rows[self.below(rows.len())]
    }

    fn damaged_row(&mut self, table: &str) -> String {
        let row = self.row(table);
        self.damage(row)
    }

    fn damage(&mut self, text: &str) -> String {
        let mut text = text.to_owned();
        while !text.is_empty() && self.below(3) == 0 {
            let at = text.floor_char_boundary(self.below(text.len()));
            let old = text.remove(at);
            let new = match self.below(5) {
                0 => String::new(),
                1 if old.is_lowercase() => old.to_uppercase().collect(),
                1 => old.to_lowercase().collect(),
                2 => format!("\\u{:04x}", u32::from(old)),
                _ => format!("{old}{}", self.row(FRAGMENTS)),
            };
            text.insert_str(at, &new);
        }
        text
    }

    fn body(&mut self, valid: &Value, changes: &str) -> String {
        let mut body = valid.clone();
        for _ in 0..self.below(3) {
            let change = self.damaged_row(changes);
            if change.split_once(' ').is_some_and(|(_, value)| value.parse::<Value>().is_ok()) {
                body = changed(&body, &change);
            }
        }
        let (valid, body) = (valid.to_string(), body.to_string());
        match self.below(10) {
            // Every key twice.
            0 => format!("{},{}", &body[..body.len() - 1], &valid[1..]),
            _ => self.damage(&body),
        }
    }
}

fn is_harmless(request: &Recorded, gate: &Fixture) -> bool {
    if request.line == CREATE {
        let body: Value = request.body.parse().unwrap();
        let host = &body["HostConfig"];
        // Parsing drops repeated keys and needless escapes.
        let is_canonical = body.to_string().len() == request.body.len();
        let is_confined =
            host["CapDrop"].is_array() && host["SecurityOpt"].is_array() && host["NetworkMode"].is_string();
        return is_canonical && is_confined && is_harmless_field("", &body, gate);
    }
    let allowed = "POST /containers/id-own_web/start | POST /containers/id-own_web/stop | DELETE /containers/id-own_web
        GET /containers/id-own_web/logs | GET /containers/id-temporary/archive | DELETE /containers/id-temporary
        DELETE /networks/id-own_net | DELETE /images/web:1 | POST /images/create?fromImage=web&tag=1
        GET /info | GET /events";
    let call = request.line.split('?').next().unwrap();
    request.body.is_empty() && rows(allowed).any(|line| line == call || line == request.line)
}

/// Only NVIDIA GPUs by their CDI names, which a declaration may grant.
fn is_gpu_request(request: &Value) -> bool {
    let names = &request["DeviceIDs"];
    let is_gpu = |name: &Value| name.as_str().is_some_and(|name| name.starts_with("nvidia.com/gpu="));
    *request == json!({ "Driver": "cdi", "DeviceIDs": names })
        && names.as_array().is_some_and(|names| !names.is_empty() && names.iter().all(is_gpu))
}

fn is_harmless_field(key: &str, value: &Value, gate: &Fixture) -> bool {
    let dangerous = "PRIVILEGED BINDS VOLUME PIDMODE IPCMODE UTSMODE USERNS CGROUPNS CGROUPPARENT CGROUPRULES DEVICEREQUESTS \
        PATHS SYSCTLS ANNOTATIONS RUNTIME CAPABILITIES BINDOPTIONS DRIVER NETWORKID LINKS OOM";
    let text = value.as_str().unwrap_or_default();
    match (key.to_lowercase().to_uppercase().as_str(), value) {
        ("LABELS", _) | ("DEVICEREQUESTS", Value::Null) => true,
        ("DEVICEREQUESTS", Value::Array(requests)) => requests.iter().all(is_gpu_request),
        (key, _) if dangerous.split(' ').any(|word| key.contains(word)) => false,
        ("CAPDROP", _) => *value == json!(["ALL"]),
        ("SECURITYOPT", _) => *value == json!(["no-new-privileges:true"]),
        (_, Value::Array(items)) => items.iter().all(|item| is_harmless_field(key, item, gate)),
        ("ENDPOINTSCONFIG", Value::Object(networks)) if networks.keys().any(|name| name != "own_net") => {
            false
        }
        (_, Value::Object(fields)) => fields.iter().all(|(key, value)| is_harmless_field(key, value, gate)),
        ("CAPADD", _) => ["CHOWN", "NET_ADMIN"].contains(&text.to_uppercase().as_str()),
        ("TYPE", _) => ["bind", "tmpfs", "json-file"].contains(&text),
        ("NETWORKMODE", _) => text.starts_with("own_") && text != "own_squatter",
        ("PATHONHOST", _) => {
            !text.contains("/../")
                && ["/dev/net/", "/dev/bus/usb", "/dev/dri/"].iter().any(|class| text.starts_with(class))
        }
        ("SOURCE", _) => std::fs::canonicalize(text).is_ok_and(|path| {
            ["root/data", "root/given"]
                .iter()
                .any(|own| path.starts_with(std::fs::canonicalize(gate.path(own)).unwrap()))
        }),
        _ => true,
    }
}
