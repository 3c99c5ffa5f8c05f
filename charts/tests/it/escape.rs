//! Random compose files with mounts that try to escape from the allowed folders.

use std::collections::BTreeMap;

use hearth_charts::admit::{Package, Value, admit};

use crate::fuzz::random::Random;

/// Parts of volume sources that may lead outside.
const PIECES: &[&str] = &[
    "..",
    ".",
    "/",
    "//",
    "~",
    "~root",
    "etc",
    "data",
    "${X}",
    "${X:-..}",
    "${X:-/}",
    "${UP}",
    "${ROOT}",
    "${DATA_DIR}",
    "$$",
    "\\\\",
    "C:",
    "a b",
    "%2e%2e",
    "\\u002e\\u002e",
    "\\x2e\\x2e",
    "．．",
    "\\u2024\\u2024",
    "\\0",
    "\\n",
    "\\t",
    "./",
    "../",
    "/etc/passwd",
    "/var/run/docker.sock",
    "${UP:+..}",
    "${X-${Y-..}}",
    "\\u202e",
    " ",
    "-",
    "/srv/media",
    "/srv/media/..",
    "/data-of-this-app",
    "/data-of-this-app/../etc",
];

fn source(random: &mut Random) -> String {
    (0..=random.below(5)).map(|_| random.pick(PIECES)).collect()
}

fn file(random: &mut Random) -> String {
    let source = source(random);
    let target = random.pick(&["/x", "/data", "/a/../b", "/proc/..", "/proc", "//x", "/dev/shm", "/x/"]);
    let mount = match random.below(6) {
        0 => format!("\"{source}:{target}\""),
        1 => format!("\"./{source}:{target}:ro\""),
        2 => format!("{{type: bind, source: \"{source}\", target: \"{target}\"}}"),
        3 => format!(
            "{{type: bind, source: \"./a/{source}\", target: \"{target}\", bind: {{create_host_path: true}}}}"
        ),
        4 => format!("\"${{DATA_DIR}}/{source}:{target}\""),
        _ => format!("{{type: volume, source: \"{source}\", target: \"{target}\"}}"),
    };
    match random.below(5) {
        0 => format!("x-v: &v [{mount}]\nservices: {{a: {{image: a, volumes: *v}}}}"),
        1 => format!("x-b: &b {{volumes: [{mount}]}}\nservices: {{a: {{<<: *b, image: a}}}}"),
        2 => format!("services: {{a: {{image: a, extends: b}}, b: {{image: b, volumes: [{mount}]}}}}"),
        3 => format!("services: {{a: {{image: a}}}}\n---\nservices: {{a: {{volumes: !override [{mount}]}}}}"),
        _ => format!(
            "services: {{a: {{image: a, volumes: [{mount}], env_file: [{{path: \"{source}\", required: false}}]}}}}"
        ),
    }
}

fn stays_inside(path: &str) -> bool {
    !path.is_empty()
        && !path.starts_with('/')
        && path.split('/').all(|part| !matches!(part, "" | "." | ".."))
        && !path.contains(['\\', '\0', '\n'])
}

#[test]
fn admitted_mounts_stay_inside_allowed_folders() {
    let plain = |text: &str| Value::Plain(text.to_owned());
    let values = BTreeMap::from([
        ("UP".to_owned(), plain("../..")),
        ("ROOT".to_owned(), plain("/")),
        ("DATA_DIR".to_owned(), plain("/etc")),
    ]);
    let mut inside = 0;
    let seeds = if std::env::var_os("HEARTH_TEST_LONG").is_some() { 40_000 } else { 5_000 };
    for seed in 0..seeds {
        let mut random = Random::new(seed);
        let text = file(&mut random);
        let files = BTreeMap::from([("compose.yml".to_owned(), text.clone().into_bytes())]);
        let package = Package { files: &files, values: &values, devices: &[], main_service: Some("a") };
        let Ok(admitted) = admit(&package) else { continue };
        for service in &admitted.services {
            for mount in &service.mounts {
                inside += 1;
                assert!(stays_inside(&mount.source) && !mount.source.starts_with('~'), "{mount:?} of {text}");
                // Only Hearth's own directories go without backslashes. In a container, one is a letter like any other.
                let target = mount.target.replace('\\', "_");
                assert!(target.strip_prefix('/').is_some_and(stays_inside), "{mount:?} of {text}");
            }
        }
    }
    assert!(inside > seeds / 40, "only {inside} mounts were admitted, which is too few for this test");
}
