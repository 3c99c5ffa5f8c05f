//! The paths that a stranger gets without signing in: the public paths of an app, and the pages for signing in.
//!
//! However an app decodes and normalizes a path that counts as public, the result is still below the public path.
#![no_main]

use std::sync::LazyLock;

use arbitrary::Arbitrary;
use icu_normalizer::ComposingNormalizerBorrowed;
use libfuzzer_sys::fuzz_target;
use percent_encoding::percent_decode;

#[path = "../../../ui-api/server/src/auth/app_sessions/public_paths.rs"]
mod public_paths;
#[allow(dead_code, reason = "this fuzz target only calls `contains`")]
#[path = "../../../ui-api/server/src/http/middleware/sign_in_pages.rs"]
mod sign_in_pages;

const PUBLIC: [&str; 2] = ["/share/", "/api/v1"];
const STARTS: [&str; 8] =
    ["/share/", "/api/v1/", "/share", "/api", "/", "/hearth/v1/", "/hearth/v1/session", "/assets"];
const SYNTAX: &[u8] = b"./\\;%?# \t\0";

/// The characters that Unicode's compatibility form turns into dots and separators.
static LOOKALIKES: LazyLock<Vec<char>> = LazyLock::new(|| {
    let is_syntax = |text: String| text.bytes().all(|byte| b"./\\;".contains(&byte));
    ('\u{80}'..='\u{ffff}').filter(|letter| is_syntax(compatibility_form(&letter.to_string()))).collect()
});

fn compatibility_form(text: &str) -> String {
    ComposingNormalizerBorrowed::new_nfkc().normalize(text).into_owned()
}

fn pick<T: Copy>(list: &[T], index: u8) -> T {
    list[usize::from(index) % list.len()]
}

#[derive(Arbitrary, Debug)]
enum Piece {
    Dot,
    Slash,
    Syntax(u8),
    Byte(u8),
    Lookalike(u8),
    Letter(char),
    /// A character of `SYNTAX` in more bytes of UTF-8 than it needs.
    Overlong(u8, u8),
}

#[derive(Arbitrary, Debug)]
enum Spelling {
    Plain,
    Lowercase,
    Uppercase,
    Twice,
    /// Such as `%%32%65`.
    EscapedDigits,
}

fn spell((piece, spelling): &(Piece, Spelling)) -> String {
    let bytes = match *piece {
        Piece::Dot => vec![b'.'],
        Piece::Slash => vec![b'/'],
        Piece::Syntax(index) => vec![pick(SYNTAX, index)],
        Piece::Byte(byte) => vec![byte],
        Piece::Lookalike(index) => pick(&LOOKALIKES, index).to_string().into(),
        Piece::Letter(letter) => letter.to_string().into(),
        Piece::Overlong(index, length) => {
            let (byte, length) = (pick(SYNTAX, index), pick(&[2, 3, 4, 5, 6], length));
            let mut bytes = vec![0x80; length];
            bytes[0] = 0xff << (8 - length);
            bytes[length - 2] |= byte >> 6;
            bytes[length - 1] |= byte & 0x3f;
            bytes
        }
    };
    let spell_byte = |byte: u8| match spelling {
        // The server reads only headers that consist of these.
        Spelling::Plain if matches!(byte, b'\t' | b' '..=b'~') => char::from(byte).to_string(),
        Spelling::Plain | Spelling::Lowercase => format!("%{byte:02x}"),
        Spelling::Uppercase => format!("%{byte:02X}"),
        Spelling::Twice => format!("%25{byte:02x}"),
        Spelling::EscapedDigits => {
            format!("{byte:02x}").bytes().fold("%".into(), |text, digit| format!("{text}%{digit:02x}"))
        }
    };
    bytes.into_iter().map(spell_byte).collect()
}

/// Reads UTF-8 as old libraries do, which accept overlong sequences.
fn decode_leniently(mut bytes: &[u8]) -> String {
    let mut text = String::new();
    while let Some((&first, rest)) = bytes.split_first() {
        let length = first.leading_ones() as usize;
        let tail = rest.get(..length.saturating_sub(1)).filter(|tail| tail.iter().all(|byte| byte >> 6 == 2));
        let tail = tail.filter(|_| (2..=6).contains(&length)).unwrap_or_default();
        let start = if tail.is_empty() { first } else { first & (0x7f >> length) };
        let code = tail.iter().fold(u32::from(start), |code, byte| code << 6 | u32::from(byte & 0x3f));
        text.extend(char::from_u32(code));
        bytes = &rest[tail.len()..];
    }
    text
}

/// The texts that apps make of a path: decoded up to twice, and with each way to treat what is not ASCII.
fn readings(path: &str) -> Vec<String> {
    let once: Vec<u8> = percent_decode(path.as_bytes()).collect();
    let twice: Vec<u8> = percent_decode(&once).collect();
    let read = |bytes: &[u8]| {
        let valid: String = bytes.utf8_chunks().map(|chunk| chunk.valid()).collect();
        [decode_leniently(bytes), compatibility_form(&valid), valid]
    };
    [path.as_bytes(), &once, &twice].into_iter().flat_map(read).collect()
}

/// Resolves `..` as the most forgiving app would, which ignores control characters, padding and `;parameters`.
fn resolve(path: &str) -> Vec<String> {
    let mut resolved = Vec::new();
    for segment in path.replace(|letter: char| letter.is_ascii_control(), "").split(['/', '\\']) {
        match segment.split([';', '?', '#']).next().unwrap_or_default().trim_matches(' ') {
            "" | "." => {}
            ".." => drop(resolved.pop()),
            name => resolved.push(name.to_owned()),
        }
    }
    resolved
}

/// Of the API, the pages for signing in include only what concerns the visitor's own sessions.
fn check_sign_in_pages(path: &str) {
    let is_expected = match Vec::from_iter(path.split('/'))[..] {
        ["", "" | "open" | "account" | "mark.svg"] | ["", "assets", _, ..] => true,
        ["", "hearth", "v1", "whoami" | "session" | "app-codes"] => true,
        ["", "hearth", "v1", "passkey", "challenge" | "session"] => true,
        ["", "hearth", "v1", "sessions", ..] | ["", "hearth", "oidc", _, ..] => true,
        _ => false,
    };
    assert_eq!(sign_in_pages::contains(path), is_expected, "{path}");
}

fuzz_target!(|input: (u8, Vec<(Piece, Spelling)>)| {
    let uri = pick(&STARTS, input.0).to_owned() + &String::from_iter(input.1.iter().map(spell));
    let path = uri.split('?').next().unwrap_or_default();
    check_sign_in_pages(path);
    if !public_paths::is_public(&PUBLIC.map(String::from), &uri) {
        let is_plain = path.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'/');
        assert!(!is_plain || !path.starts_with(PUBLIC[0]) || path.contains("//"), "{uri} is refused");
        return;
    }
    let of_browsers = url::Url::parse(&format!("http://app{uri}")).expect("any path makes a URL");
    for reading in readings(path).iter().map(String::as_str).chain([of_browsers.path()]) {
        let resolved = resolve(reading);
        let is_inside = PUBLIC.iter().any(|public| resolved.starts_with(&resolve(public)));
        assert!(is_inside, "{uri} counts as public, but an app can read it as {reading:?}");
    }
});
