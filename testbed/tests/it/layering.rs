//! Allowed dependencies between the crates of the workspace, and the crates that may use certain external ones.

use cargo_metadata::{DependencyKind, Package};

use crate::features;
use crate::repository::{assert_none, metadata};

/// A crate, its allowed dependencies, and further ones that only its tests may use. All tests may use the contracts.
const DEPENDENCIES: &[(&str, &[&str], &[&str])] = &[
    ("hearth-placeholders", &[], &[]),
    ("hearth-meta", &["hearth-placeholders"], &[]),
    ("hearth-kinds", &["hearth-meta"], &[]),
    ("hearth-patience", &[], &[]),
    ("hearth-http", &[], &[]),
    ("hearth-engine", &["hearth-meta", "hearth-patience"], &[]),
    ("hearth-wire", &["hearth-meta", "hearth-engine"], &[]),
    ("hearth-charts", &["hearth-meta"], &[]),
    ("hearth-api", &["hearth-meta", "hearth-kinds", "hearth-charts"], &[]),
    ("hearth-backend-macros", &[], &[]),
    ("hearth-backends", &["hearth-meta", "hearth-kinds", "hearth-backend-macros"], &[]),
    (
        "hearth-controllers",
        &["hearth-meta", "hearth-kinds", "hearth-engine", "hearth-charts", "hearth-backends"],
        &["hearth-fake"],
    ),
    ("hearth-contracts", BACKEND, &[]),
    ("hearth-trees", BACKEND, &[]),
    ("hearth-docker", BACKEND, &[]),
    ("hearth-caddy", BACKEND, &[]),
    ("hearth-domain", BACKEND, &[]),
    (
        "hearth-linux",
        &["hearth-meta", "hearth-kinds", "hearth-backends", "hearth-patience", "hearth-trees"],
        &[],
    ),
    ("hearth-avahi", BACKEND, &[]),
    // The fake backends simulate operations that take time, with the engine's clock.
    ("hearth-fake", &["hearth-meta", "hearth-kinds", "hearth-backends", "hearth-engine"], &[]),
    ("hearth-agent-client", &["hearth-meta", "hearth-kinds", "hearth-backends", "hearth-engine"], &[]),
    ("hearth-receiver", BACKEND, &[]),
    ("hearth-link", &[], &[]),
    ("hearth-gate", BACKEND, &["hearth-docker"]),
    (
        "hearth-agent",
        &[
            "hearth-meta",
            "hearth-kinds",
            "hearth-engine",
            "hearth-charts",
            "hearth-backends",
            "hearth-controllers",
            "hearth-docker",
            "hearth-linux",
            "hearth-trees",
            "hearth-avahi",
            "hearth-agent-client",
            "hearth-gate",
            "hearth-receiver",
            "hearth-link",
            "hearth-patience",
        ],
        &["hearth-fake"],
    ),
    // The tests of the mirror run both of its sides.
    ("hearth-server", LIBRARIES, &["hearth-agent"]),
    (
        "hearth-simulation",
        &[
            "hearth-api",
            "hearth-meta",
            "hearth-kinds",
            "hearth-engine",
            "hearth-wire",
            "hearth-charts",
            "hearth-backends",
            "hearth-controllers",
            "hearth-linux",
            "hearth-fake",
            "hearth-server",
            "hearth-agent",
            "hearth-agent-client",
        ],
        &[],
    ),
    (
        "hearth-cli",
        &[
            "hearth-api",
            "hearth-meta",
            "hearth-kinds",
            "hearth-engine",
            "hearth-charts",
            "hearth-server",
            "hearth-simulation",
            "hearth-agent",
            "hearth-agent-client",
            "hearth-backends",
            "hearth-docker",
            "hearth-patience",
        ],
        &["hearth-fake", "hearth-gate"],
    ),
    ("hearth", &["hearth-cli"], &["hearth-meta", "hearth-kinds", "hearth-engine", "hearth-server"]),
];

const BACKEND: &[&str] =
    &["hearth-meta", "hearth-kinds", "hearth-backends", "hearth-patience", "hearth-http"];

const LIBRARIES: &[&str] = &[
    "hearth-api",
    "hearth-meta",
    "hearth-kinds",
    "hearth-engine",
    "hearth-wire",
    "hearth-charts",
    "hearth-backends",
    "hearth-controllers",
    "hearth-docker",
    "hearth-caddy",
    "hearth-domain",
    "hearth-http",
    "hearth-linux",
    "hearth-avahi",
    "hearth-fake",
    "hearth-agent-client",
    "hearth-link",
    "hearth-patience",
];

/// External crates that only some crates may use: those that do I/O, and `anyhow`, whose errors callers cannot match.
const RESTRICTED: &[(&str, &[&str])] = &[
    ("anyhow", &["hearth-agent", "hearth-server", "hearth-simulation", "hearth-cli"]),
    (
        "axum",
        &[
            "hearth-agent",
            "hearth-agent-client",
            "hearth-gate",
            "hearth-receiver",
            "hearth-wire",
            "hearth-server",
            "hearth-simulation",
        ],
    ),
    ("bollard", &["hearth-docker"]),
    (
        "hyper",
        &[
            "hearth-agent",
            "hearth-agent-client",
            "hearth-gate",
            "hearth-docker",
            "hearth-receiver",
            "hearth-server",
            "hearth-cli",
        ],
    ),
    ("notify", &["hearth-server"]),
    ("reqwest", &["hearth-http", "hearth-caddy", "hearth-docker", "hearth-domain", "hearth-server"]),
    (
        "rustix",
        &[
            "hearth-link",
            "hearth-agent",
            "hearth-linux",
            "hearth-trees",
            "hearth-avahi",
            "hearth-docker",
            "hearth-engine",
            "hearth-receiver",
            "hearth-server",
            "hearth-cli",
        ],
    ),
    ("rustls", &["hearth-link", "hearth-http", "hearth-receiver", "hearth-server", "hearth-cli"]),
    ("sqlx", &["hearth-engine"]),
    ("zbus", &["hearth-avahi"]),
    ("tokio-rustls", &["hearth-link", "hearth-receiver", "hearth-server", "hearth-cli"]),
];

/// Crates that only contain data types and pure functions.
const PURE: &[&str] = &["hearth-meta", "hearth-kinds", "hearth-charts", "hearth-api"];
const ASYNC_RUNTIMES: &[&str] = &["async-trait", "futures", "tokio", "tokio-util", "tower"];

#[test]
fn crates_use_only_allowed_crates_of_the_workspace() {
    let mut violations = Vec::new();
    for member in members() {
        let Some((_, normal, in_tests)) =
            DEPENDENCIES.iter().find(|(name, ..)| *name == member.name.as_str())
        else {
            violations.push((member.name.to_string(), "is new; add it to DEPENDENCIES".into()));
            continue;
        };
        for dependency in &member.dependencies {
            let is_member =
                metadata().workspace_packages().iter().any(|other| *other.name == dependency.name);
            let is_allowed = normal.contains(&dependency.name.as_str())
                || dependency.kind == DependencyKind::Development
                    && (["hearth-contracts", features::CRATE].contains(&dependency.name.as_str())
                        || in_tests.contains(&dependency.name.as_str()));
            if is_member && !is_allowed {
                let edge = format!("{} -> {}", member.name, dependency.name);
                violations.push((edge, "is not allowed by DEPENDENCIES".into()));
            }
        }
    }
    assert_none("Crates depend only on crates of lower layers", violations, &[]);
}

#[test]
fn external_crates_are_used_only_where_allowed() {
    let mut violations = Vec::new();
    for member in members() {
        for dependency in &member.dependencies {
            let edge = || format!("{} -> {}", member.name, dependency.name);
            let restriction = RESTRICTED.iter().find(|(name, _)| *name == dependency.name);
            if restriction.is_some_and(|(_, users)| !users.contains(&member.name.as_str()))
                && dependency.kind != DependencyKind::Development
            {
                violations.push((edge(), "is not allowed by RESTRICTED".into()));
            }
            if PURE.contains(&member.name.as_str()) && ASYNC_RUNTIMES.contains(&dependency.name.as_str()) {
                violations.push((edge(), "this crate must stay free of async code".into()));
            }
        }
    }
    assert_none("Only some crates do I/O", violations, &[]);
}

/// All crates but those of the testbed, which may use everything.
fn members() -> Vec<&'static Package> {
    metadata()
        .workspace_packages()
        .into_iter()
        .filter(|member| !["hearth-testbed", features::CRATE].contains(&member.name.as_str()))
        .collect()
}
