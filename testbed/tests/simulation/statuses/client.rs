//! Sends requests and runs commands as an admin.

use std::ffi::OsString;

use hearth_cli::exit::Exit;
use hearth_cli::output::Output;
use hearth_engine::Clock;
use http::Request;
use kube::client::Body;
use serde_json::{Value, json};

use super::home::Home;

pub(super) const KINDS: &str = "/apis/hearth.dev/v1";
pub(super) const HOUSEHOLD: &str = "/apis/hearth.dev/v1/namespaces/household";

pub(super) struct Response {
    pub(super) is_success: bool,
    pub(super) body: Value,
    pub(super) cookie: String,
}

pub(super) struct CommandResult {
    pub(super) is_success: bool,
    pub(super) json: Value,
}

impl Home {
    pub(super) fn send_with_cookie(
        &mut self,
        method: &str,
        path: &str,
        body: &Value,
        cookie: &str,
    ) -> Response {
        let content_type =
            if method == "PATCH" { "application/merge-patch+json" } else { "application/json" };
        let bytes = if body.is_null() { Vec::new() } else { body.to_string().into_bytes() };
        let request = Request::builder().method(method).uri(path).header("content-type", content_type);
        let request = if cookie.is_empty() { request } else { request.header("cookie", cookie) };
        let (client, request) = (self.simulation.client(), request.body(Body::from(bytes)).unwrap());
        let exchange = async move {
            let (head, body) = client.send(request).await.unwrap().into_parts();
            (head, body.collect_bytes().await.unwrap())
        };
        let (head, bytes) = self.simulation.run_client(exchange).unwrap();
        let cookie = head.headers.get("set-cookie").and_then(|value| value.to_str().ok()?.split(';').next());
        let body: Value = serde_json::from_slice(&bytes).unwrap_or_default();
        if method != "GET" && !head.status.is_success() {
            self.log(&format!("    {method} {path}: {} {}", head.status, body["message"]));
        }
        Response { is_success: head.status.is_success(), body, cookie: cookie.unwrap_or_default().to_owned() }
    }

    pub(super) fn send(&mut self, method: &str, path: &str, body: &Value) -> Response {
        self.send_with_cookie(method, path, body, "")
    }

    /// Sends a request that must succeed, and returns the response's body.
    pub(super) fn require(&mut self, method: &str, path: &str, body: &Value) -> Value {
        let response = self.send(method, path, body);
        assert!(response.is_success, "{method} {path}: {}", response.body);
        response.body
    }

    pub(super) fn find(&mut self, path: &str) -> Option<Value> {
        let response = self.send("GET", path, &Value::Null);
        response.is_success.then_some(response.body)
    }

    pub(super) fn get(&mut self, path: &str) -> Value {
        self.require("GET", path, &Value::Null)
    }

    /// Returns whether the server has accepted the change.
    pub(super) fn patch_spec(&mut self, path: &str, spec: &Value) -> bool {
        self.send("PATCH", path, &json!({ "spec": spec })).is_success
    }

    /// Runs a command that doesn't wait, with `-o json`.
    pub(super) fn run_command(&mut self, command: &str) -> CommandResult {
        let args = Vec::from_iter(format!("hearth {command} -o json").split(' ').map(OsString::from));
        let (out, captured) = Output::captured(None);
        let (client, now) = (self.simulation.client(), self.simulation.clock.now());
        let running = Box::pin(hearth_cli::run_in_process(args, client, now, &out));
        let exit = self.simulation.run_client(running).unwrap();
        assert!(!matches!(exit, Exit::Usage | Exit::Bug), "hearth {command}: {}", captured.stderr());
        if !matches!(exit, Exit::Done | Exit::Differs) {
            self.log(&format!("    hearth {command}: {exit:?} {}", captured.stderr().trim()));
        }
        let json = serde_json::from_str(&captured.stdout()).unwrap_or_default();
        CommandResult { is_success: exit == Exit::Done, json }
    }
}

/// The entries of a JSON array; none if the field is absent.
pub(super) fn entries(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

/// The content of a JSON string; empty if the field is absent.
pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
