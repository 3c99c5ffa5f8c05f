//! Whatever a file declares either takes effect or is named in the plan, and the app is not more open than the file.

use hearth_charts::import::{ImportRequest, ImportResult, import_keeping_literals};
use hearth_charts::package::{Access, Need};
use serde_json::{Value, json};

use super::{NotesText, admitted, app, environment, files, imported};
use crate::fuzz::random::Random;

/// A field, its value, and a word that the package or the plan must have. `%` is replaced by a unique number.
const DECLARATIONS: &[(&str, &str, &str)] = &[
    ("ports", r#"["%:%"]"#, "%"),
    ("ports", r#"["%:%/udp"]"#, "%"),
    ("ports", r#"["127.0.0.1:%:%"]"#, "%"),
    ("ports", r#"["100.64.0.1:%:%"]"#, "%"),
    ("volumes", r#"["v%:/t%"]"#, "`v%`"),
    ("volumes", r#"["./d%:/t%:ro"]"#, "/t%:ro"),
    ("volumes", r#"["/opt/d%:/t%"]"#, "/opt/d%"),
    ("volumes", r#"["/DATA/AppData/a/d%:/t%"]"#, "/DATA/AppData/a/d%"),
    ("volumes", r#"["/run/d%:/t%"]"#, "/run/d%"),
    ("tmpfs", r#"["/t%"]"#, "/t%"),
    ("devices", r#"["/dev/ttyUSB%"]"#, "/dev/ttyUSB%"),
    ("devices", r#"["/dev/other#"]"#, "/dev/other#"),
    ("environment", r#"["A%=v%"]"#, "v%"),
    ("environment", r#"["A%=${UNSET%}"]"#, "UNSET%"),
    ("environment", r#"["A%_PASSWORD=changeme"]"#, "environment.A%_PASSWORD"),
    ("env_file", r#"["e%.env"]"#, "e%.env"),
    ("extra_hosts", r#"["h%:192.0.2.1"]"#, "h%"),
    ("sysctls", r#"["net.s%=1"]"#, "net.s%"),
    ("labels", r#"["traefik.http.services.s%.loadbalancer.server.port=%"]"#, "%"),
    ("labels", r#"["traefik.http.routers.r.middlewares=login@file"]"#, "labels"),
    ("networks", r#"["closed"]"#, "intern"),
    ("networks", r#"["outer"]"#, "networks.outer"),
    ("networks", r#"["lan"]"#, "networks.lan"),
    ("cap_drop", r#"["ALL"]"#, "cap_drop"),
    ("cap_add", r#"["SYS_ADMIN"]"#, "SYS_ADMIN"),
    ("security_opt", r#"["apparmor=own"]"#, "security_opt"),
    ("dns", r#"["192.0.2.1"]"#, ".dns"),
    ("user", r#""1%""#, "1%"),
    ("read_only", "true", "read_only"),
    ("privileged", "true", "privileged"),
    ("cpu_shares", "%", "cpu_shares"),
    ("mac_address", r#""02:00:00:00:00:01""#, "mac_address"),
    ("healthcheck", r#"{"test": "true", "start_interval": "1s"}"#, "start_interval"),
];

/// A compose file and its override file.
struct Project {
    files: [Value; 2],
    /// What the package or the plan must have.
    words: Vec<String>,
}

fn generate(random: &mut Random) -> Project {
    let networks =
        json!({"closed": {"internal": true}, "outer": {"external": true}, "lan": {"driver": "macvlan"}});
    let mut project = Project { files: [json!({ "networks": networks }), json!({})], words: Vec::new() };
    let mut number = 10_000;
    for service in ["one", "two", "three"].into_iter().take(1 + random.below(3)) {
        project.files[0]["services"][service]["image"] = "example/a:1".into();
        let mut used = Vec::new();
        for _ in 0..random.below(8) {
            let (field, value, word) = random.pick(DECLARATIONS);
            let is_list = value.starts_with('[') && value.contains('%');
            let file = random.below(2);
            if used.iter().any(|(other, place)| *other == field && (!is_list || *place == file)) {
                continue;
            }
            used.push((field, file));
            number += 1;
            let fill = |text: &str| text.replace('%', &number.to_string());
            project.files[file]["services"][service][field] = serde_json::from_str(&fill(value)).unwrap();
            project.words.push(fill(word));
        }
    }
    project
}

impl Project {
    fn items(&self, service: &str, field: &str) -> Vec<&str> {
        let lists = self.files.iter().filter_map(|file| file["services"][service][field].as_array());
        lists.flatten().filter_map(Value::as_str).collect()
    }
}

#[test]
fn declarations_take_effect_or_are_named_and_stay_closed() {
    for seed in 0..500 {
        let project = generate(&mut Random::new(seed));
        let [base, over] = project.files.each_ref().map(Value::to_string);
        let ImportResult { package, report, .. } = imported(&base, &[("compose.override.yaml", &over)]);
        let context = format!("seed {seed}: {base}\n{over}\n{report:#?}");
        let package = package.unwrap_or_else(|| panic!("{context}"));
        let spec = &package.file.spec;
        let warnings: Vec<String> = report.warnings.iter().map(ToString::to_string).collect();
        let said = format!("{}\n{}", report.notes_text(), warnings.join("\n"));
        let all = format!("{said}\n{}\n{:?}", package.compose, spec.permissions.devices);
        for word in &project.words {
            let is_port = spec.permissions.ports.iter().any(|port| port.container_port.to_string() == *word);
            assert!(is_port || all.contains(word), "{word} is lost; {context}");
        }
        assert!(!package.compose.contains("changeme"), "{context}");

        let is_open = |service: &str, port: u16| {
            project.items(service, "ports").iter().any(|entry| entry.starts_with(&format!("{port}:")))
        };
        for port in spec.permissions.ports.iter().filter(|port| port.need != Need::Optional) {
            let service = port.service.as_ref().unwrap_or(&spec.main_service);
            assert!(is_open(service, port.container_port), "{port:?} opens; {context}");
        }
        let main = |field| project.items(&spec.main_service, field);
        let page = format!(":{0}:{0}", spec.main_port.unwrap_or_default());
        let is_guarded = main("ports").iter().any(|entry| entry.ends_with(&page))
            || main("labels").concat().contains("login@file")
            || (main("ports").is_empty() && main("labels").is_empty());
        assert!(!is_guarded || spec.access == Access::Household, "{context}");
        for service in admitted(&package).services {
            let is_closed = project.items(&service.name, "networks") == ["closed"];
            assert!(!is_closed || service.is_offline || !spec.permissions.internet, "{context}");
        }
    }
}

#[test]
fn replaces_published_passwords_and_examples() {
    let compose = r#"
services:
  web:
    image: w
    environment: {ALLOWED_HOSTS: app.example.com, ADMIN_USER: admin, ADMIN_PASSWORD: admin, APP_KEY: "",
      SESSION_SECRET: <insert-random-string>, DB_PASSWORD: secret, SORT_KEY: name, SMTP_USER: <you>}
  db: {image: postgres, environment: {POSTGRES_PASSWORD: secret}}
"#;
    let (spec, services) = app(compose, &[]);
    let expected = [
        "ADMIN_PASSWORD=<ADMIN_PASSWORD>",
        "ADMIN_USER=admin",
        "ALLOWED_HOSTS=shop.local",
        "APP_KEY=<APP_KEY>",
        "DB_PASSWORD=secret",
        "SESSION_SECRET=<SESSION_SECRET>",
        "SMTP_USER=",
        "SORT_KEY=name",
    ];
    assert_eq!(environment(&services["web"]), expected);
    assert_eq!(spec.first_sign_in.unwrap().password.unwrap(), "ADMIN_PASSWORD");
    let request =
        ImportRequest { file: "compose.yml", files: &files(compose, &[]), name: None, folder: None };
    let kept = import_keeping_literals(&request).package.unwrap();
    assert!(environment(&admitted(&kept).services[1]).contains(&"ADMIN_PASSWORD=admin".to_owned()));
}

#[test]
fn warns_of_what_the_app_loses() {
    for (fields, warning) in [
        ("environment: [PASSWORD=secret, 'URL=u:secret@b']", "publicly known password"),
        ("environment: {SETTINGS: 'url a.example.com; workers 2'}", "an example"),
        ("command: serve --admin-password=changeme", "publicly known password"),
        ("ports: ['9200:9200'], environment: ['A_URL=https://localhost:9200']", "only serves HTTPS"),
        ("volumes: ['/DATA/AppData/a/photos:/photos']", "only the app can write to"),
        ("network_mode: host, expose: [5380, 53/udp]", "below 1024 (here `53`)"),
        ("ports: ['81:81'], healthcheck: {test: 'curl -k https://localhost:81/'}", "only serves HTTPS"),
        (
            "labels: [traefik.http.services.a.loadbalancer.server.port=81, \
             traefik.http.services.a.loadbalancer.server.scheme=https]",
            "only serves HTTPS",
        ),
    ] {
        let report = imported(&format!("services: {{a: {{image: a, {fields}}}}}"), &[]).report;
        assert!(report.warnings.iter().any(|entry| entry.reason.contains(warning)), "{fields}: {report:#?}");
    }
}

#[test]
fn names_the_port_of_the_page_and_the_alternatives() {
    let report = imported("services: {a: {image: a, expose: [5000], ports: ['8000:8000']}}", &[]).report;
    assert!(report.notes_text().contains("port 8000 of `a`; if the web UI is on 5000"));
}

#[test]
fn reads_protocol_of_a_port_in_any_case() {
    let (spec, _) =
        app("services: {a: {image: a, ports: [80, {target: 80, published: 81, protocol: UDP}]}}", &[]);
    assert_eq!(spec.permissions.ports[0].name, "udp-81");
}

#[test]
fn protected_page_with_own_https_gets_no_open_port() {
    let spec =
        imported("services: {a: {image: a, ports: ['127.0.0.1:443:443']}}", &[]).package.unwrap().file.spec;
    assert_eq!((spec.access, spec.permissions.ports[0].need), (Access::Household, Need::Optional));
}

#[test]
fn downloader_stays_behind_its_vpn() {
    for mode in ["service:vpn", "container:tunnel"] {
        let compose = format!(
            "services: {{ vpn: {{ image: v, container_name: tunnel, cap_add: [NET_ADMIN], ports: ['8080:8080', '6881:6881'] }}, \
             loader: {{ image: l, network_mode: '{mode}' }}, search: {{ image: s, network_mode: 'service:loader' }} }}"
        );
        let (spec, services) = app(&compose, &[]);
        assert_eq!((spec.main_service.as_str(), spec.main_port), ("loader", Some(8080)));
        let ports =
            Vec::from_iter(spec.permissions.ports.iter().map(|it| (it.service.as_deref(), it.host_port)));
        assert_eq!(ports, [(Some("vpn"), 6881)]);
        let owners = ["loader", "search", "vpn"].map(|name| services[name].network_of.as_deref());
        assert_eq!(owners, [Some("vpn"), Some("vpn"), None]);
    }
    let report = imported("services: {a: {image: a, network_mode: 'container:vpn'}}", &[]).report;
    assert!(report.rejected[0].reason.contains("add the service of that container"), "{report:#?}");
}

#[test]
fn nvidia_settings_become_requests_for_cdi_devices() {
    let reserve = |fields: &str| {
        format!("deploy: {{resources: {{reservations: {{devices: [{{capabilities: [gpu], {fields}}}]}}}}}}")
    };
    for (fields, expected) in [
        ("gpus: all".to_owned(), "all"),
        ("runtime: nvidia".to_owned(), "all"),
        ("devices: [nvidia.com/gpu=1]".to_owned(), "1"),
        (reserve("driver: nvidia, count: 2"), "0 1"),
        (format!("runtime: nvidia, {}", reserve("device_ids: ['3']")), "3"),
        (reserve("driver: cdi, device_ids: [nvidia.com/gpu=all]"), "all"),
    ] {
        let (spec, _) = super::app(&format!("services: {{a: {{image: a, ports: [80], {fields}}}}}"), &[]);
        let names =
            spec.permissions.devices.iter().map(|it| it.path.strip_prefix("nvidia.com/gpu=").unwrap());
        assert_eq!(Vec::from_iter(names).join(" "), expected, "{fields}");
    }
}
