//! Values that only fit the author's machine, and that no earlier stage has replaced or named.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;

use super::addresses::{is_local_name, names_of, unknown_server};
use super::options::{Address, Origin, Service, Setting};
use crate::compose::secret;
use crate::import::literals::{self, examples};
use crate::import::variables::names::{self, ends_with_word, has_word};
use crate::import::{Conversion, images};

pub(super) fn review(conversion: &mut Conversion<'_>, services: &[Service<'_>]) {
    let Conversion { report, main, .. } = conversion;
    let known: BTreeSet<String> = services.iter().flat_map(|it| names_of(it.name, it.node)).collect();
    let entries = || report.notable.iter().chain(&report.warnings);
    let named: BTreeSet<String> = entries().map(|entry| entry.field.clone()).collect();
    let mut reasons: BTreeSet<String> = entries().map(|entry| entry.reason.clone()).collect();
    for service in services {
        let mut reported = BTreeSet::new();
        let is_new =
            |setting: &&Setting| setting.origin != Origin::Variable || !named.contains(&setting.field);
        for setting in service.settings.iter().filter(is_new) {
            // The other findings quote a part of the value.
            let is_public = !is_credential_name(&setting.name) || setting.value.contains("://");
            let findings = [
                credential(setting, &known),
                example(setting),
                other_server(setting, &known).filter(|_| is_public),
                loopback(service, setting).filter(|_| is_public && !main.uses_host_network),
            ];
            let first = findings.into_iter().enumerate().find_map(|(kind, reason)| Some((kind, reason?)));
            if let Some((kind, reason)) = first
                && reported.insert((kind, &setting.field))
                && reasons.insert(reason.clone())
            {
                report.change(&setting.field, reason);
            }
        }
    }
}

/// Wider than [`names::is_secret`], which decides what is replaced.
fn is_credential_name(name: &str) -> bool {
    let name = name.trim_end_matches(|c: char| c.is_ascii_digit() || c == '_');
    names::is_secret(name)
        || ends_with_word(name, "PIN PSK CLAIM PASSCODE PASSWORDS SECRETS REQUIREPASS DBPASS ROOTPW")
        || (has_word(name, "PASSWORD PASS") && ends_with_word(name, "HASH SHA MD BCRYPT"))
}

fn credential(Setting { origin, name, value, .. }: &Setting, known: &BTreeSet<String>) -> Option<String> {
    let is_literal =
        |text: &str| text.len() > 2 && !text.contains(['$', '{', '%']) && !secret::has_placeholder(text);
    let address = Address::parse(value);
    // The password of one of the app's services is named there.
    let is_in_url = is_literal(address.password) && address.user != "mailto" && !known.contains(address.host);
    let is_login = has_word(name, "AUTH USER USERS ACCOUNT")
        && value
            .split_once([':', ';'])
            .is_some_and(|(_, rest)| is_literal(rest) && examples::is_password(rest));
    let is_hash =
        ["$2a$", "$2b$", "$2y$", "$apr1$", "$argon2", "$6$"].iter().any(|mark| value.contains(mark));
    let is_other = has_word(name, "PUBLIC PROXY FASTCGI UWSGI GRPC")
        || (*origin == Origin::File && ends_with_word(name, "KEY KEYS"));
    let is_plain = is_credential_name(name)
        && is_literal(value)
        && !is_other
        && literals::is_credential("PASSWORD", value)
        && !literals::is_credential(name, value);
    let subject = if is_plain || *origin == Origin::Variable { format!("`{name}`") } else { "it".to_owned() };
    (is_in_url || is_login || is_hash || is_plain).then(|| {
        format!("{subject} has a password or key that stays readable; if it is published, write your own")
    })
}

fn example(Setting { origin, name, value, .. }: &Setting) -> Option<String> {
    const MARKS: [&str; 9] = [
        "yourdomain",
        "your-domain",
        "your.domain",
        "mydomain",
        "your@",
        "/path/to/",
        "x.x.x",
        "xxxxx",
        "*****",
    ];
    let lower = value.to_lowercase();
    let is_example = MARKS.iter().any(|mark| lower.contains(mark))
        || Address::parse(value).host == "1.2.3.4"
        || (*origin == Origin::Command && examples::is_blank(value))
        || name.ends_with("EXAMPLE_COM");
    let subject = if name.is_empty() { "an argument".to_owned() } else { format!("`{name}`") };
    is_example.then(|| format!("{subject} is only an example; put your own in the file"))
}

fn names_server(name: &str) -> bool {
    ends_with_word(
        name,
        "SERVER SERVERS HOST HOSTS DBHOST ADDR ADDRESS URL ENDPOINT BROKER BROKERS CONNECT UPSTREAM",
    )
}

fn other_server(Setting { origin, name, value, .. }: &Setting, known: &BTreeSet<String>) -> Option<String> {
    let Address { scheme, host, port, path, .. } = Address::parse(value);
    if has_word(name, "CORS ORIGINS ALLOWED TRUSTED NO IMAGE USER") {
        return None;
    }
    if let Ok(address) = host.parse::<Ipv4Addr>() {
        // Apps choose the other private networks for themselves, as VPNs do.
        let is_of_home = matches!(address.octets(), [192, 168, ..]) && path != "16";
        return (is_of_home || address.is_private() && (port.is_some() || !scheme.is_empty()))
            .then(|| format!("it names `{host}`; if that is of the author's network, write your own"));
    }
    let is_named = *origin != Origin::File && names_server(name);
    let is_address = match port {
        Some(_) => !scheme.is_empty() || names_server(name) || name.ends_with("PROXY"),
        None => is_named && scheme.is_empty() && names::is_of_database(host),
    };
    let is_unknown = is_local_name(host) && host != "localhost" && !known.contains(&host.to_lowercase());
    (is_address && is_unknown).then(|| unknown_server(host))
}

fn loopback(service: &Service<'_>, Setting { origin, name, value, .. }: &Setting) -> Option<String> {
    let address = Address::parse(value);
    if has_word(name, "ADVERTISE ADVERTISED") && (value.contains("localhost") || value.contains("127.0.0.1"))
    {
        return Some("it sends clients to `localhost`; for other devices, write the app's name".to_owned());
    }
    if !address.is_loopback() && !address.host.ends_with(".localhost") || secret::has_placeholder(value) {
        return None;
    }
    let is_of_image = name.strip_suffix("_URL").is_some_and(|it| has_word(images::name(service.node), it));
    let is_own =
        names::is_public_address(name) || has_word(name, "DOMAIN FQDN CALLBACK REDIRECT") || is_of_image;
    if is_own && !names::is_external(name) && !value.contains('*') {
        return Some(format!(
            "`{name}` only fits a browser on the machine; replace its host by `${{HEARTH_APP_HOST}}`"
        ));
    }
    let is_client =
        names::is_of_database(name) && images::database(service.node).is_none() || has_word(name, "SERVER");
    let is_alone = service.node.get("network_mode").is_none();
    (*origin != Origin::File && is_client && is_alone && names_server(name) && address.scheme.is_empty())
        .then(|| {
            format!(
                "`{name}` is the container itself; if it should lead to another server, write its address"
            )
        })
}
