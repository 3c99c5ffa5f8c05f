//! Service fields that are allowed with some values only, such as namespaces, labels and signals.

use std::collections::BTreeMap;

use hearth_meta::text;

use super::AdmissionReview;
use crate::node::{Node, Value};

pub(super) fn texts(node: Option<&Node>) -> Vec<String> {
    let items = node.and_then(Node::as_list).unwrap_or_default();
    items.iter().filter_map(Node::as_text).map(str::to_owned).collect()
}

pub(super) fn check_restricted_fields(review: &mut AdmissionReview<'_>, name: &str, service: &Node) {
    let path = |field: &str| format!("services.{name}.{field}");
    for (field, allowed, why) in ALLOWED_VALUES {
        if let Some(node) = service.get(field)
            && let Some(text) = node.as_text().filter(|text| !allowed.contains(text))
        {
            review.reject(node, path(field), format!("`{text}` is not allowed: {why}"));
        }
    }
    for (field, why) in FORBIDDEN_FLAGS {
        if let Some(node) = service.get(field)
            && node.as_bool() == Some(true)
        {
            review.reject(node, path(field), format!("is not allowed: {why}"));
        }
    }
    check_security_options(review, name, service);
    check_replicas(review, name, service);
}

/// Fields, their allowed values, and the reason for rejecting others.
const ALLOWED_VALUES: &[(&str, &[&str], &str)] = &[
    ("cgroup", &["private"], "apps cannot use the host's control groups; remove it"),
    (
        "ipc",
        &["private", "none", "shareable"],
        "apps cannot share memory with the host or each other; remove it",
    ),
    ("pid", &[], "apps cannot see processes outside the container; remove it"),
    ("uts", &[], "apps have their own host name; remove it"),
    ("userns_mode", &[], "apps cannot choose their user namespace; remove it"),
];

const FORBIDDEN_FLAGS: &[(&str, &str)] = &[
    (
        "privileged",
        "it would give the app full control of the host; remove it, and request the devices it needs",
    ),
    ("use_api_socket", "apps cannot access the container engine; remove it"),
];

fn check_security_options(review: &mut AdmissionReview<'_>, name: &str, service: &Node) {
    for (index, option) in
        service.get("security_opt").and_then(Node::as_list).unwrap_or_default().iter().enumerate()
    {
        let path = format!("services.{name}.security_opt[{index}]");
        match option.as_text().unwrap_or_default() {
            "no-new-privileges" | "no-new-privileges:true" | "no-new-privileges=true" => {
                review.warn(
                    option,
                    path,
                    text!(AppliesToEveryApp, "has no effect here: it applies to every app"),
                );
            }
            other => {
                let message =
                    format!("`{other}` is not allowed: apps cannot change their security profile; remove it");
                review.reject(option, path, message);
            }
        }
    }
}

fn check_replicas(review: &mut AdmissionReview<'_>, name: &str, service: &Node) {
    let replicas = service.get("deploy").and_then(|deploy| deploy.get("replicas"));
    for (field, node) in [("scale", service.get("scale")), ("deploy.replicas", replicas)] {
        let Some(node) = node else { continue };
        if !matches!(node.value, Value::Int(1)) {
            let path = format!("services.{name}.{field}");
            review.reject(node, path, "each service runs as one container; set it to 1 or remove it");
        }
    }
}

/// The labels of a service. Prefixes that Hearth and Docker Compose use for ownership are rejected.
pub(super) fn labels(
    review: &mut AdmissionReview<'_>,
    name: &str,
    service: &Node,
) -> BTreeMap<String, String> {
    const RESERVED_PREFIXES: [&str; 2] = ["hearth.dev/", "com.docker.compose."];
    let mut out = BTreeMap::new();
    for (key, value) in service.get("labels").and_then(Node::as_map).into_iter().flatten() {
        if RESERVED_PREFIXES.iter().any(|prefix| key.starts_with(prefix)) {
            let message = "is not allowed: this prefix is reserved for Hearth and Docker Compose; remove it";
            review.reject(value, format!("services.{name}.labels.{key}"), message);
        } else {
            out.insert(key.clone(), value.as_text().unwrap_or_default().to_owned());
        }
    }
    out
}

pub(super) fn positive_integer(node: Option<&Node>) -> Option<u64> {
    match node?.value {
        Value::Int(value) | Value::Bytes(value) => u64::try_from(value).ok().filter(|value| *value > 0),
        _ => None,
    }
}

pub(super) fn cpu_millis(node: Option<&Node>) -> Option<u64> {
    match node?.value {
        Value::Float32(value) if value > 0.0 && value < 1.0e6 => {
            Some(((f64::from(value) * 1000.0).round() as u64).max(1))
        }
        _ => None,
    }
}

/// Whether a text is an image reference: a name, and a tag or digest.
pub(super) fn is_image(text: &str) -> bool {
    let (name, digest) = text.split_once('@').map_or((text, None), |(name, digest)| (name, Some(digest)));
    let digest_fits = digest.is_none_or(|digest| {
        let hex = digest.strip_prefix("sha256:");
        hex.is_some_and(|hex| {
            hex.len() == 64 && hex.bytes().all(|b| b.is_ascii_digit() || (b'a'..=b'f').contains(&b))
        })
    });
    let (name, tag) = match name.rsplit_once(':') {
        Some((name, tag)) if !tag.contains('/') => (name, Some(tag)),
        _ => (name, None),
    };
    let is_word = |text: &str| {
        !text.is_empty() && text.bytes().all(|b| b.is_ascii_alphanumeric() || b"._-".contains(&b))
    };
    let tag_fits = tag.is_none_or(|tag| is_word(tag) && tag.len() <= 128 && !tag.starts_with(['.', '-']));
    let parts: Vec<&str> = name.split('/').collect();
    let is_registry = |part: &str| {
        part.bytes().all(|b| b.is_ascii_alphanumeric() || b".-:".contains(&b)) && !part.is_empty()
    };
    let is_repository = |part: &&str| is_word(part) && !part.bytes().any(|b| b.is_ascii_uppercase());
    let name_fits = match parts.as_slice() {
        [first, rest @ ..] if !rest.is_empty() && (first.contains(['.', ':']) || *first == "localhost") => {
            is_registry(first) && rest.iter().all(is_repository)
        }
        parts => parts.iter().all(is_repository),
    };
    // `sha256:...` is an image id, which would match any image on the host.
    digest_fits && tag_fits && name_fits && name != "sha256"
}

/// Whether a text names a signal: `SIGTERM`, `TERM`, `15`.
pub(super) fn is_signal(text: &str) -> bool {
    let number = text.parse::<u8>().is_ok_and(|number| (1..=64).contains(&number));
    let name = text.strip_prefix("SIG").unwrap_or(text);
    let named = name.starts_with(|c: char| c.is_ascii_uppercase())
        && name.bytes().all(|b| b.is_ascii_uppercase() || b.is_ascii_digit() || b"+-".contains(&b));
    number || named
}
