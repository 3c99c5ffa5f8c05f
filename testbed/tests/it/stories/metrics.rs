//! `/metrics` as Prometheus sees it with a viewer's token, and the scrape config and alert rules that Hearth ships.
#![expect(clippy::disallowed_methods, reason = "runs promtool")]

use std::io::Write;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::Duration;

use hearth_fake::Op;
use regex::Regex;
use serde_json::{Value, json};

use crate::repository::root;
use crate::test_server::{TestServer, on_fake_with_manifests, web_app};

/// These servers have no agent. `ui-api/server/tests/it/mirror/api.rs` checks this metric.
const ONLY_WITH_AGENT: &str = "hearth_agent_up";

fn example(name: &str) -> PathBuf {
    root().join("schemas/examples/prometheus").join(name)
}

fn scrape(server: &TestServer, token: &str) -> String {
    get_with_token(server, token, "/metrics")
}

pub(super) fn get_with_token(server: &TestServer, token: &str, path: &str) -> String {
    let mut curl = Command::new("curl");
    curl.args(["--silent", "--fail", "--header", &format!("Authorization: Bearer {token}"), "--unix-socket"]);
    let output =
        curl.arg(server.config.data_dir.join("hearth.sock")).arg(format!("http://hearth{path}")).output();
    String::from_utf8(output.unwrap().stdout).unwrap()
}

async fn wait_for_sample(server: &TestServer, token: &str, sample: &str) -> String {
    let has_sample = async || {
        server.advance_clock(Duration::from_secs(5));
        Some(scrape(server, token)).filter(|text| text.lines().any(|line| line.starts_with(sample)))
    };
    server.wait_for(&format!("the metrics have {sample}"), has_sample).await
}

/// Returns the metrics after a backup, and again when the next backup has been stuck for more than a day.
async fn scrape_until_backup_is_overdue(server: &TestServer) -> (String, String) {
    let words = ["token", "create", "monitoring", "--role", "viewer", "--namespace", "*", "-o", "json"];
    let created: Value = serde_json::from_str(&server.cli(&words).await).unwrap();
    let token = created["token"].as_str().unwrap();
    server.install(&web_app(server, "page").await).await;
    let (metadata, spec) = (json!({ "name": "cellar" }), json!({ "folder": "/mnt/cellar" }));
    server.apply(&json!({ "apiVersion": "hearth.dev/v1", "kind": "BackupTarget", "metadata": metadata, "spec": spec })).await;
    server.wait_for_summary("BackupTarget", "/cellar", "NeedsYou").await;
    server.cli(&["backup", "now"]).await;
    server.start_observers().await;
    for sample in [
        r#"hearth_backup_last_success_timestamp_seconds{item="home"} "#,
        r#"hearth_app_memory_bytes{namespace="household",app="page"} "#,
    ] {
        wait_for_sample(server, token, sample).await;
    }
    let ready = r#"hearth_app_state{namespace="household",app="page",state="Ready"} 1"#;
    let current = wait_for_sample(server, token, ready).await;
    server.machine.fake().unwrap().hang(Op::RunTransfer);
    server.advance_clock(Duration::from_secs(50 * 3600));
    (current, wait_for_sample(server, token, r#"hearth_backup_overdue{item="home"} 1"#).await)
}

#[test]
fn viewer_gets_every_metric_of_the_rules_and_manual() {
    on_fake_with_manifests(async |server| {
        let (metrics, _) = scrape_until_backup_is_overdue(server).await;
        for sample in [
            r#"hearth_backup_overdue{item="home"} 0"#,
            r#"hearth_app_state{namespace="household",app="page",state="Failed"} 0"#,
            r#"hearth_app_update_available{namespace="household",app="page"} 0"#,
            r#"hearth_disk_free_bytes{node="main",mountpoint="/"#,
            r#"hearth_certificate_expiration_timestamp_seconds{certificate="api"} "#,
            "hearth_update_available 0",
            r#"hearth_job_overdue{type="Backup",kind="BackupTarget",namespace="",name=""} 0"#,
        ] {
            assert!(metrics.contains(&format!("\n{sample}")), "{sample} in {metrics}");
        }
        assert!(!metrics.contains("cellar"), "only admins may see backup targets: {metrics}");
        let name = Regex::new(r"hearth_[a-z_]+[a-z]\b").unwrap();
        for file in [example("hearth-alerts.yml"), root().join("docs/operate/prometheus.md")] {
            let text = std::fs::read_to_string(&file).unwrap();
            for name in name.find_iter(&text).map(|it| it.as_str()).filter(|name| *name != ONLY_WITH_AGENT) {
                assert!(metrics.contains(&format!("# TYPE {name} ")), "{name} in {}", file.display());
            }
        }
    });
}

#[test]
fn counts_restarts_and_out_of_memory_kills() {
    on_fake_with_manifests(async |server| {
        let words = ["token", "create", "monitoring", "--role", "viewer", "--namespace", "*", "-o", "json"];
        let created: Value = serde_json::from_str(&server.cli(&words).await).unwrap();
        server.install(&web_app(server, "page").await).await;
        let container = format!("{}_household_page-web", server.config.name_prefix);
        server.machine.fake().unwrap().run_out_of_memory(&container);
        for name in ["restarts", "oom_kills"] {
            let sample =
                format!(r#"hearth_service_{name}_total{{namespace="household",app="page",service="web"}} 1"#);
            wait_for_sample(server, created["token"].as_str().unwrap(), &sample).await;
        }
    });
}

fn promtool(server: &TestServer, arguments: &[&str], input: &str) {
    let mut command = Command::new("promtool");
    command.args(arguments).current_dir(server.config.data_dir.parent().unwrap());
    let mut process =
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    process.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    let output = process.wait_with_output().unwrap();
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert!(output.status.success(), "promtool {arguments:?}: {text}");
}

/// A rule test in which the scraped values last for two hours, and which counts the overdue alerts for `home`.
fn rule_test(metrics: &str, expected_alerts: u32) -> Value {
    let samples = metrics.lines().filter(|line| line.starts_with("hearth_backup_"));
    let series = samples.filter_map(|line| line.rsplit_once(' '));
    let series =
        series.map(|(series, value)| json!({ "series": series, "values": format!("{value}+0x120") }));
    let count =
        r#"count(ALERTS{alertname="HearthBackupOverdue",alertstate="firing",item="home"}) or vector(0)"#;
    let expected = json!([{ "labels": "{}", "value": expected_alerts }]);
    json!({
        "interval": "1m", "input_series": Vec::from_iter(series),
        "promql_expr_test": [{ "expr": count, "eval_time": "2h", "exp_samples": expected }],
    })
}

#[test]
#[ignore = "needs the real machine"]
fn real_promtool_accepts_metrics_config_and_rules() {
    on_fake_with_manifests(async |server| {
        let (current, overdue) = scrape_until_backup_is_overdue(server).await;
        // This released name cannot change. promtool mistakes its `summary` for the metric type.
        let linted = current.lines().filter(|line| !line.contains("hearth_objects_by_summary"));
        promtool(server, &["check", "metrics"], &(Vec::from_iter(linted).join("\n") + "\n"));
        let copy = |name: &str| server.write_file(name, &std::fs::read_to_string(example(name)).unwrap());
        let [config, rules, rule_tests] =
            ["prometheus.yml", "hearth-alerts.yml", "hearth-alerts.test.yml"].map(copy);
        server.write_file("hearth.token", "token");
        server.write_file("hearth-ca.crt", "");
        promtool(server, &["check", "config", &config], "");
        let scraped =
            json!({ "rule_files": [rules], "tests": [rule_test(&current, 0), rule_test(&overdue, 1)] });
        let scraped = server.write_file("scraped.test.yml", &scraped.to_string());
        promtool(server, &["test", "rules", &rule_tests, &scraped], "");
    });
}
