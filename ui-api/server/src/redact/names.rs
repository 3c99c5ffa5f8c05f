//! What the name of a setting and the form of a value reveal. Each list is a text of words.

use std::sync::LazyLock;

use regex::Regex;

/// A word with one of these endings names a credential, as in `PGPASSWORD` and `authtoken`.
const CREDENTIAL_ENDINGS: &str = "password passwords passwd passphrase passcode pwd secret token tokens credential \
    credentials psk apikey authkey accesskey secretkey privatekey privkey presharedkey sharedkey masterkey licensekey \
    encryptionkey appkey rootpw bindpw adminpw requirepass masterauth basicauth dbpass adminpass rootpass userpass \
    smtppass storepass keypass sshpass";
const CREDENTIAL_WORDS: &str = "pass pw psw pin salt pepper dsn";
/// These name a credential only at the end of a name: `AUTH_MODE` is none.
const LAST_CREDENTIAL_WORDS: &str = "auth authorization cookie signature community rocommunity rwcommunity";
/// A name that ends with one of these describes a credential, or says where it is stored.
const DESCRIPTIVE_WORDS: &str = "file path dir directory url uri endpoint host port name ref id ttl lifetime expiry \
    expiration timeout length size policy method mode type algorithm encryption header provider enabled authentication \
    login reset env script user username command days minutes seconds";
const PLAIN_KEY_WORDS: &str = "public pub primary foreign sort cache routing partition host";
/// Directives of web servers.
const PLAIN_NAMES: &str = "proxy_pass fastcgi_pass uwsgi_pass grpc_pass";
/// Support bundles also remove the value of any name that contains one of these.
const SUSPICIOUS_PARTS: &str = "pass pwd secret token credential auth cookie salt signature pepper dsn";
const HARMLESS_NAMES: &str = "author authority authors secrets compass passed unauthorized";
/// Long random values with such a name are public.
const IDENTIFIER_WORDS: &str =
    "id uid uuid digest sha hash checksum fingerprint public pub pubkey publickey commit version image etag";
/// Such a URL is all that is needed to use it.
const HOOK_WORDS: &str = "hook hooks webhook webhooks push ping pings heartbeat healthcheck healthchecks ntfy notify \
    invite token secret key";
const SWITCHES: &str =
    "true false yes no on off null none nil ~ = - generate required optional enabled disabled";

/// A variable, command, function call or template that stands for the value, or a value that was already removed.
static REFERENCE: LazyLock<Regex> = LazyLock::new(|| {
    regex(
        r#"\A(?:(?:Bearer|Basic|Token) )?(?:\$+\{[A-Za-z_][A-Za-z0-9_]*(?::?\?[^}\n]*|:?-)?\}|\$+(?:[A-Z_][A-Z0-9_]*|[a-z]+_[a-z_]+)|\$\$[a-z]+|\$+\([^\n]*|%s|[a-z]+\.[A-Za-z0-9_]+\([^\n]*|\{\{[^\n]*\}\}|!(?:secret|env_var) [A-Za-z0-9_]+|\((?:redacted|secret)\)?)+(?:\z|[\s;&,"'\]}<\\])"#,
    )
});
/// Booleans, numbers, durations, sizes, time zones, locales, paths, words and hosts.
static HARMLESS: LazyLock<Regex> = LazyLock::new(|| {
    regex(
        r"(?i)^(?:\d{1,6}|\d+(?:\.\d+)?(?:ms|s|m|h|d|[kmgt]i?b?)|[a-z]+(?:/[a-z_]+){1,2}|[a-z]{2}_[a-z]{2}(?:\.utf-?8)?|/[\w./-]*|[a-z][a-z-]*(?:\.[a-z-]+)*(?::\d{1,5})?|\d{1,3}(?:\.\d{1,3}){3}(?::\d{1,5}|/\d{1,2})?)$",
    )
});

pub(super) fn regex(pattern: &str) -> Regex {
    Regex::new(pattern).expect("every pattern is a constant that tests compile")
}

pub(super) fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|known| known.eq_ignore_ascii_case(word))
}

/// The words of `DB_PW2` or `adminPin` in lower case, without trailing digits.
fn words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    for (previous, letter) in std::iter::once(' ').chain(name.chars()).zip(name.chars()) {
        if letter.is_ascii_uppercase() && (previous.is_ascii_lowercase() || previous.is_ascii_digit()) {
            spaced.push(' ');
        }
        spaced.push(if letter.is_ascii_alphanumeric() { letter.to_ascii_lowercase() } else { ' ' });
    }
    let words = spaced.split(' ').map(|word| word.trim_end_matches(|it: char| it.is_ascii_digit()));
    words.filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

fn has_word(name: &str, list: &str) -> bool {
    words(name).iter().any(|word| is_in(list, word))
}

/// Whether a setting with this name holds a credential.
pub(super) fn is_credential_name(name: &str) -> bool {
    let words = words(name);
    let Some((last, others)) = words.split_last() else { return false };
    let is_credential = |word: &String| {
        is_in(CREDENTIAL_WORDS, word) || CREDENTIAL_ENDINGS.split(' ').any(|ending| word.ends_with(ending))
    };
    let is_key = is_in("key keys", last) && others.last().is_some_and(|kind| !is_in(PLAIN_KEY_WORDS, kind));
    let is_topic = last == "topic" && others.iter().any(|word| word == "ntfy");
    (is_key || is_topic || is_in(LAST_CREDENTIAL_WORDS, last) || words.iter().any(is_credential))
        && !is_in(DESCRIPTIVE_WORDS, last)
        && !words.iter().any(|word| is_in("max min", word))
        && !PLAIN_NAMES.split(' ').any(|plain| plain == name)
}

/// Whether a setting with this name might hold a credential.
pub(super) fn is_suspicious_name(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    SUSPICIOUS_PARTS.split(' ').any(|part| lower.contains(part)) && !is_in(HARMLESS_NAMES, name)
        || is_credential_name(name)
}

/// Whether the name of a setting, a host or a path segment announces a URL with a token.
pub(super) fn is_hook_name(name: &str) -> bool {
    has_word(name, HOOK_WORDS)
}

pub(super) fn is_variable_name(name: &str) -> bool {
    name.len() > 1
        && name.starts_with(|it: char| it.is_ascii_uppercase())
        && name.bytes().all(|it| it.is_ascii_uppercase() || it.is_ascii_digit() || it == b'_')
}

/// Whether the text begins with something that only stands for a value, such as `${NAME}`.
pub(super) fn is_reference(text: &str) -> bool {
    REFERENCE.is_match(text)
}

/// Whether the value is one URL. Its parts are checked separately, so that its host remains readable.
pub(super) fn is_url(value: &str) -> bool {
    let is_scheme = |scheme: &str| {
        scheme.bytes().all(|it| it.is_ascii_lowercase() || it.is_ascii_digit() || b"+:".contains(&it))
    };
    value.split_once("://").is_some_and(|(scheme, rest)| {
        is_scheme(scheme) && !rest.contains(|it: char| it.is_whitespace() || "\"'<>`\\;".contains(it))
    })
}

/// Whether a value is certainly no secret, unless its name says so.
pub(super) fn is_harmless(value: &str) -> bool {
    let value = value.trim();
    HARMLESS.is_match(value) && !looks_random(value)
        || is_reference(value) && !value.contains([' ', ';', '&', ','])
}

/// Whether a value is no credential, even if its name says so: a switch, a small number, a path, a URL or a reference.
pub(super) fn is_placeholder(value: &str) -> bool {
    let first = value.trim().split([' ', ';']).next().unwrap_or_default();
    let is_number = first.len() <= 3 && first.bytes().all(|it| it.is_ascii_digit()) && first == value.trim();
    let is_path = first.trim_start_matches('.').strip_prefix('/').is_some_and(|path| {
        (path.contains('/') || first.starts_with('.')) && is_harmless(&format!("/{path}"))
    });
    is_in(SWITCHES, first)
        || is_in("ssh-ed25519 ssh-rsa", first)
        || is_number
        || is_path
        || is_url(value.trim())
        || is_reference(value.trim())
}

/// Whether a setting holds a credential, by its name or because its value is a generated key.
pub(super) fn is_credential(name: &str, value: &str) -> bool {
    is_credential_name(name) && !is_placeholder(value) || is_generated_key(name, value)
}

/// Whether the value is a generated key, although its name does not say so.
pub(super) fn is_generated_key(name: &str, value: &str) -> bool {
    if value.len() < 8 || !value.bytes().all(is_token_byte) || !looks_random(value) {
        return false;
    }
    let has = |class: fn(&u8) -> bool| value.as_bytes().iter().any(class);
    let is_mixed = has(u8::is_ascii_uppercase) && has(u8::is_ascii_lowercase) && has(u8::is_ascii_digit);
    // Hearth and Docker name many things by hexadecimal IDs, but not in environment variables.
    let is_hexadecimal = is_variable_name(name) && value.bytes().all(|it| it.is_ascii_hexdigit());
    let has_long_part = value.split(['/', '_', '-']).any(|part| part.len() >= 16);
    is_in("key", name) && !is_object_name(value)
        || (is_mixed || is_hexadecimal)
            && value.len() >= 20
            && has_long_part
            && !has_word(name, IDENTIFIER_WORDS)
}

pub(super) fn is_token_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || b"+/=_-".contains(&byte)
}

/// Whether it has the form of names such as `notes-db-3f1c9a`.
pub(super) fn is_object_name(value: &str) -> bool {
    value.split_once('-').is_some_and(|(first, _)| first.bytes().all(|it| it.is_ascii_lowercase()))
        && !value.bytes().any(|it| it.is_ascii_uppercase())
}

/// Whether a part of the text looks like a token, as opposed to a word or a version.
pub(super) fn looks_random(text: &str) -> bool {
    text.split(['.', '/']).any(|part| {
        let count = |class: fn(&u8) -> bool| part.bytes().filter(class).count();
        let (digits, upper, lower) =
            (count(u8::is_ascii_digit), count(u8::is_ascii_uppercase), count(u8::is_ascii_lowercase));
        let has_digits = digits >= 3 && upper + lower > 0 || digits > 0 && upper > 1;
        let has_capitals = upper >= 4 && (lower > 0 || upper >= 12);
        part.len() >= 8 && (has_digits || has_capitals) || part.split(['-', '_']).any(|word| word.len() >= 20)
    })
}
