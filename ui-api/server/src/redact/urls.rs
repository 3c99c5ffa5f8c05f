//! Finds credentials in URLs: in the user information, the path, the query and the fragment.
//!
//! A token in a path has no name, so a support bundle keeps a path only if it is known to be harmless.

use std::ops::Range;
use std::sync::LazyLock;

use regex::Regex;

use super::Level;
use super::names::{self, is_in, regex};
use super::settings::is_name_char;

const WEB_SCHEMES: &str = "http https ws wss rtsp rtsps rtmp rtmps srt";
/// Their paths name a database, a bucket or a file. Any other scheme, such as `discord`, may have a token as its host.
const RESOURCE_SCHEMES: &str = "tcp udp tls ssl unix file ftp ftps sftp ssh git smb nfs postgres postgresql mysql mariadb \
    mongodb redis rediss valkey amqp amqps mqtt mqtts nats ldap ldaps smtp smtps imap imaps s3 sqlite sqlserver grpc \
    socks5 dns docker oci memcached";
const PLAIN_SEGMENTS: &str = "api v1 v2 v3 health healthz healthcheck live livez ready readyz alive ping status metrics \
    login admin web app index.html index.php status.php directory webhook webhooks hook hooks push notify token callback \
    auth oauth oauth2 oidc .well-known openid-configuration server version info";
const SECRET_PARAMETERS: &str = "key k code sig signature ticket session sid t";

/// Paths of the APIs of Hearth, Docker and image registries. They contain IDs and digests, but no credentials.
static OWN_PATH: LazyLock<Regex> = LazyLock::new(|| {
    regex(
        r"\A/(?:hearth/(?:v1|oidc)\b|apis/[a-z0-9.]+\.[a-z]+/|api/v1/(?:namespaces|nodes)\b|v1\.[0-9]+/(?:containers|images|networks)/|v2/.+/(?:manifests|blobs|tags)/)",
    )
});
static REQUIRED: LazyLock<Regex> = LazyLock::new(|| regex(r"\$\{([A-Za-z0-9_]+:?\?[^}\n]*)\}"));
/// The target of a request in an access log.
static REQUEST: LazyLock<Regex> = LazyLock::new(|| {
    regex(
        r#"(?:(?:GET|HEAD|POST|PUT|PATCH|DELETE) +"?|(?:uri|url|path|URI|URL|Path)"?[:=] ?"?)(/[^\s"'<>\\]+)"#,
    )
});
/// The path after the host of a well-known service, also without a scheme.
static SERVICE: LazyLock<Regex> = LazyLock::new(|| {
    regex(r#"(?:hooks\.slack\.com|hc-ping\.com|ntfy\.sh|discord(?:app)?\.com/api/webhooks)/([^\s"'<>\\$(]+)"#)
});

/// The ranges of credentials in all URLs of a text. `name` is the setting that has this text as its value.
pub(super) fn find(text: &str, name: &str, level: Level) -> Vec<Range<usize>> {
    if !text.contains('/') {
        return Vec::new();
    }
    // The `?` of `${NAME:?message}` starts no query.
    let text = &*REQUIRED
        .replace_all(text, |found: &regex::Captures<'_>| format!("${{{}}}", "X".repeat(found[1].len())));
    let is_scheme_char = |it: char| it.is_ascii_alphanumeric() || "+.".contains(it);
    let starts: Vec<(usize, usize)> = text
        .match_indices("://")
        .map(|(at, _)| (text[..at].trim_end_matches(is_scheme_char).len(), at))
        .collect();
    let mut found = Vec::new();
    for (index, &(start, colon)) in starts.iter().enumerate() {
        let rest = &text[colon + 3..starts.get(index + 1).map_or(text.len(), |(next, _)| *next)];
        let rest =
            rest.split(|it: char| it.is_whitespace() || "\"'<>`\\".contains(it)).next().unwrap_or_default();
        let rest = rest.trim_end_matches(|it| ".,;:)]".contains(it) || it == '}' && !rest.contains('{'));
        let is_hook = names::is_hook_name(name) || follows_hook_name(&text[..start]);
        let url = Url { scheme: &text[start..colon], rest, is_hook, level };
        found.extend(url.find_credentials().into_iter().map(|range| shift(range, colon + 3)));
    }
    found.extend(SERVICE.captures_iter(text).filter_map(|it| Some(it.get(1)?.range())));
    // A setting such as `WEBHOOK_PATH`.
    if text.starts_with('/') && names::is_hook_name(name) && names::looks_random(text) {
        found.extend(find_in_target(text, true));
    }
    found
}

/// The ranges of possible tokens in the requests of an access log. Many of them are only IDs.
pub(super) fn find_in_requests(text: &str) -> Vec<Range<usize>> {
    let targets = text.contains('/').then(|| REQUEST.captures_iter(text)).into_iter().flatten();
    let is_request = |found: &regex::Captures<'_>| {
        !found[0].to_lowercase().starts_with("path") || found[1].split('/').any(names::is_hook_name)
    };
    let targets = targets.filter(is_request).filter_map(|found| found.get(1));
    targets
        .flat_map(|it| {
            find_in_target(it.as_str(), false).into_iter().map(move |range| shift(range, it.start()))
        })
        .collect()
}

fn shift(range: Range<usize>, offset: usize) -> Range<usize> {
    range.start + offset..range.end + offset
}

/// As in `PING_URL=…`, or in the field `url` below `webhook`.
fn follows_hook_name(before: &str) -> bool {
    let is_assigned = before.trim_end_matches([' ', '"', '\'']).ends_with([':', '=', '>']);
    let mut names = before.rsplit(|it| !is_name_char(it)).filter(|name| !name.trim_matches('-').is_empty());
    let Some(name) = names.next().filter(|name| is_assigned || name.starts_with('-')) else { return false };
    names::is_hook_name(name) || is_in("url", name) && names.next().is_some_and(names::is_hook_name)
}

/// All ranges are positions in `rest`, which follows `://`.
struct Url<'a> {
    scheme: &'a str,
    rest: &'a str,
    is_hook: bool,
    level: Level,
}

impl Url<'_> {
    fn find_credentials(&self) -> Vec<Range<usize>> {
        let host_start = self.user_end().map_or(0, |at| at + 1);
        let host_end =
            self.rest[host_start..].find(['/', '?', '#']).map_or(self.rest.len(), |at| host_start + at);
        let (host, target) = (&self.rest[host_start..host_end], &self.rest[host_end..]);
        let has_scheme = |list: &str| self.scheme.split('+').any(|part| is_in(list, part));
        let (is_web, is_resource) = (has_scheme(WEB_SCHEMES), has_scheme(RESOURCE_SCHEMES));
        // The apps of phones have schemes such as `app.example`.
        let is_ordinary =
            is_web || is_resource || host.is_empty() || self.scheme.contains(['.']) || self.scheme.is_empty();
        if !is_ordinary && !has_port(host) {
            let is_reference = self.rest.split(['/', '@', ':']).any(names::is_reference)
                && !names::looks_random(&without_references(self.rest));
            return Vec::from_iter((!is_reference).then_some(0..self.rest.len()));
        }
        let mut found = self.find_in_user(host_start.saturating_sub(1), is_web);
        let path_length = target.find(['?', '#']).unwrap_or(target.len());
        let is_hook = self.is_hook || !is_ordinary || names::is_hook_name(host);
        let mut in_target = find_in_target(target, is_hook);
        if is_resource {
            in_target.retain(|range| range.start >= path_length);
        } else if self.level == Level::Strict && !is_public_host(host) {
            let path = &target[..path_length];
            let is_kept = OWN_PATH.is_match(path) || path.split('/').all(is_plain_segment);
            let start = if is_kept { path_length } else { 0 };
            in_target.extend((start + 1 < target.len()).then_some(start + 1..target.len()));
        }
        found.extend(in_target.into_iter().map(|range| shift(range, host_end)));
        found
    }

    /// The position of the `@` after the user information. Passwords often contain an unescaped `@`, `/` or `#`.
    fn user_end(&self) -> Option<usize> {
        let authority = self.rest.split(['/', '?', '#']).next().unwrap_or_default();
        let host = authority.rsplit('@').next().unwrap_or_default();
        let is_cut_short =
            host.contains(':') && !has_port(host) && !host.starts_with('[') && !host.contains('$');
        if is_cut_short { self.rest.rfind('@') } else { authority.rfind('@') }
    }

    fn find_in_user(&self, end: usize, is_web: bool) -> Vec<Range<usize>> {
        let is_literal = |text: &str| !text.is_empty() && !names::is_reference(text);
        let user_info = &self.rest[..end];
        // The colon of `${USER:-name}` separates nothing.
        let name_end = if user_info.starts_with("${") { user_info.find('}').unwrap_or_default() } else { 0 };
        let colon = user_info[name_end..].find(':').map(|at| name_end + at);
        let (user, password) = colon.map_or((user_info, ""), |at| (&user_info[..at], &user_info[at + 1..]));
        if is_literal(password) {
            return vec![0..end, end - password.len()..end];
        }
        let is_token =
            self.level == Level::Strict || is_web && password.is_empty() || names::looks_random(user);
        Vec::from_iter((is_literal(user) && is_token && !user.starts_with('$')).then_some(0..user.len()))
    }
}

fn has_port(host: &str) -> bool {
    let port = host.rsplit_once(':').and_then(|(_, port)| port.split([';', ',']).next());
    port.is_some_and(|port| port.parse::<u16>().is_ok())
}

/// Hearth's dashboard, and documentation.
fn is_public_host(host: &str) -> bool {
    host.starts_with("hearth.") || host.starts_with("docs.") || host == "github.com"
}

fn is_plain_segment(segment: &str) -> bool {
    segment.is_empty() || is_in(PLAIN_SEGMENTS, segment) || names::is_reference(segment)
}

fn without_references(text: &str) -> String {
    let mut parts = text.split('$');
    let first = parts.next().unwrap_or_default();
    let is_of_name = |it: char| it.is_ascii_uppercase() || it.is_ascii_digit() || "{_}".contains(it);
    parts.fold(first.to_owned(), |all, part| all + "/" + part.trim_start_matches(is_of_name))
}

/// The ranges of tokens in a path with its query and fragment.
fn find_in_target(target: &str, is_hook: bool) -> Vec<Range<usize>> {
    let (path, parameters) = target.split_at(target.find(['?', '#']).unwrap_or(target.len()));
    let mut found = Vec::new();
    if !OWN_PATH.is_match(path) {
        // If a variable supplies the token, the other segments are only the address of the service.
        let is_literal = !path.contains('$');
        let (mut at, mut is_hook) = (0, is_hook);
        for segment in path.split('/') {
            if names::looks_random(&without_references(segment))
                || is_hook && is_literal && !is_plain_segment(segment)
            {
                found.push(at..path.len());
                break;
            }
            is_hook |= names::is_hook_name(segment);
            at += segment.len() + 1;
        }
    }
    let mut end = path.len();
    for parameter in parameters.split_inclusive(['?', '#', '&']) {
        let value_end = end + parameter.trim_end_matches(['?', '#', '&']).len();
        let (name, value) = target[end..value_end].split_once('=').unwrap_or(("", &target[end..value_end]));
        let is_named = (is_in(SECRET_PARAMETERS, name) || names::is_credential_name(name))
            && !names::is_placeholder(value);
        let is_token = names::looks_random(&without_references(value)) && !OWN_PATH.is_match(path);
        found.extend((is_named || is_token).then_some(value_end - value.len()..value_end));
        end += parameter.len();
    }
    found
}
