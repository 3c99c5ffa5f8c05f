//! Finds settings that point to a service that the app no longer has, such as a database URL after the database's service
//! was renamed. The simulation runs no images, so it would not notice that the client cannot connect.

use std::collections::BTreeSet;

use hearth_engine::Object;
use hearth_kinds::container::EnvPart;
use hearth_kinds::{App, AppSpec, Container, ContainerSpec};
use hearth_meta::problem::nearest;

use super::{State, service_of};

/// The endings of names and options whose value is a hostname.
const HOST_SETTINGS: [&str; 11] =
    ["host", "hosts", "hostname", "server", "servers", "addr", "address", "endpoint", "url", "uri", "-h"];

/// The hostnames on an app's network.
#[derive(Default)]
struct Hostnames {
    provided: BTreeSet<String>,
    /// Each setting, such as `DB_HOST of service web`, with a hostname in it.
    used: BTreeSet<(String, String)>,
}

impl Hostnames {
    fn of(state: &State, app: &Object) -> Self {
        let mut names = Self::default();
        let Some(spec) = app.spec_of::<App>() else { return names };
        names.provided.extend(spec.databases.iter().map(|database| database.name.clone()));
        for object in state.containers_of(app) {
            let (Some(container), service) = (object.spec_of::<Container>(), service_of(object)) else {
                continue;
            };
            let aliases = container.networks.iter().flat_map(|network| &network.aliases);
            names.provided.extend(aliases.chain(&container.hostname).cloned().chain([service.to_owned()]));
            for (setting, text) in list_settings(container, spec) {
                let setting = format!("{setting} of service {service}");
                names
                    .used
                    .extend(find_hosts(&text).into_iter().map(|host| (setting.clone(), host.to_owned())));
            }
        }
        names
    }
}

pub(super) fn find_dangling(
    (before, old): (&State, &Object),
    (after, new): (&State, &Object),
) -> Vec<String> {
    let (old, new) = (Hostnames::of(before, old), Hostnames::of(after, new));
    let describe = |(setting, host): &(String, String)| {
        if old.provided.contains(host) {
            return Some(format!("no longer has a service {host}, but {setting} still points to it"));
        }
        let is_new = old.used.iter().all(|(_, other)| other != host);
        let had_service =
            old.used.iter().any(|(other, host)| other == setting && old.provided.contains(host));
        let has_service =
            new.used.iter().any(|(other, host)| other == setting && new.provided.contains(host));
        let is_typo = nearest(host, new.provided.iter().map(String::as_str)).is_some();
        (is_new && (is_typo || had_service && !has_service))
            .then(|| format!("has no service {host}, but {setting} points to it"))
    };
    new.used.iter().filter(|(_, host)| !new.provided.contains(host)).filter_map(describe).collect()
}

/// The name and text of each variable, command and mounted file. A secret value is a `*` in the text.
fn list_settings(container: &ContainerSpec, app: &AppSpec) -> Vec<(String, String)> {
    let join =
        |parts: &[EnvPart]| String::from_iter(parts.iter().map(|part| part.text.as_deref().unwrap_or("*")));
    let mut settings = Vec::new();
    for variable in &container.env {
        let value = variable.value.clone().or_else(|| Some(join(&variable.value_from.as_ref()?.parts)));
        settings.push((variable.name.clone(), format!("{}={}", variable.name, value.unwrap_or_default())));
    }
    let words = container.entrypoint.iter().chain(&container.command).flatten();
    settings.push(("the command".to_owned(), Vec::from_iter(words.map(String::as_str)).join(" ")));
    for file in &container.files {
        let source = file.of_app.as_ref().and_then(|own| app.files.iter().find(|it| it.path == own.path));
        let text = source.map_or_else(|| join(&file.parts), |source| source.content.clone());
        settings.push((format!("the file {}", file.path), text));
    }
    settings
}

/// The words without a dot that a text uses as hostnames. Other words may equal a service's name by chance, as in
/// `DB_TYPE=postgres`.
fn find_hosts(text: &str) -> BTreeSet<&str> {
    let is_part_of_word = |letter: char| letter.is_ascii_alphanumeric() || "-_.".contains(letter);
    let (mut hosts, mut previous, mut end) = (BTreeSet::new(), "", 0);
    while let Some(gap) = text[end..].find(is_part_of_word) {
        let (separator, rest) = text[end..].split_at(gap);
        let (word, after) = rest.split_at(rest.find(|letter| !is_part_of_word(letter)).unwrap_or(rest.len()));
        let authority = after.split(|letter: char| letter.is_whitespace() || "/,\"'".contains(letter)).next();
        let is_scheme_or_user = after.starts_with("://")
            || after.starts_with('(')
            || authority.is_some_and(|rest| rest.contains('@'));
        let has_port =
            after.strip_prefix(':').is_some_and(|port| port.starts_with(|it: char| it.is_ascii_digit()));
        let is_value = separator.chars().all(|letter| " =:\"'".contains(letter))
            && HOST_SETTINGS.iter().any(|ending| previous.to_ascii_lowercase().ends_with(ending));
        let is_host = separator.ends_with("://") || separator.ends_with('@') || has_port || is_value;
        let is_name = word.starts_with(|it: char| it.is_ascii_alphabetic())
            && !word.contains('.')
            && word != "localhost";
        if is_host && is_name && !is_scheme_or_user {
            hosts.insert(word);
        }
        (previous, end) = (word, end + gap + word.len());
    }
    hosts
}

#[cfg(test)]
mod tests {
    #[test]
    fn finds_only_words_that_are_used_as_hostnames() {
        for (text, expected) in [
            ("DATABASE_URL=postgres://miniflux:*@db/miniflux?sslmode=disable", "db"),
            ("URL=postgres://postgres:1234@db:5432", "db"),
            ("PAPERLESS_DBHOST=db", "db"),
            ("DSN=user:*@tcp(db:3306)/wiki", "db"),
            ("DSN=host=db user=wiki", "db"),
            ("BROKERS=a:9092,b:9092", "a b"),
            ("pg_dump -h db wiki", "db"),
            ("redis:\n  host: \"cache\"\nproxy_pass http://web;", "cache web"),
            ("DB_TYPE=postgres", ""),
            ("POSTGRES_DB=db", ""),
            ("SMTP_HOST=mail.example.org", ""),
            ("BASE_URL=http://localhost:80/ü", ""),
        ] {
            assert_eq!(Vec::from_iter(super::find_hosts(text)).join(" "), expected, "{text}");
        }
    }
}
