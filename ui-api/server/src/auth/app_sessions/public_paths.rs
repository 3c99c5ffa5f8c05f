//! Decides which requests for an app need no sign-in.

use percent_encoding::percent_decode_str;

/// The beginnings of ASCII in more bytes of UTF-8 than it needs, which lenient decoders accept.
const OVERLONG: [&str; 7] = ["%c0", "%c1%8", "%c1%9", "%e0%8", "%f0%8", "%f8%8", "%fc%8"];

/// Whether the path is a public one or below it. Apps normalize paths in different ways, so a path that any of them could
/// read as one outside is never public.
pub(super) fn is_public(public_paths: &[String], uri: &str) -> bool {
    let path = uri.split('?').next().unwrap_or_default();
    let lowercase = path.to_ascii_lowercase();
    let mut rests = public_paths.iter().filter_map(|public| path.strip_prefix(public.trim_end_matches('/')));
    rests.any(|rest| rest.is_empty() || rest.starts_with('/'))
        && !path.contains('#')
        && !OVERLONG.iter().any(|part| lowercase.contains(part))
        && !can_lead_out(&decode(path))
}

/// The path in an app that drops what it cannot read, and normalizes Unicode.
fn decode(path: &str) -> String {
    let bytes = Vec::from_iter(percent_decode_str(path));
    let text = String::from_iter(bytes.utf8_chunks().map(|chunk| chunk.valid()));
    // These are all characters whose compatibility form is one dot or two. Names of files may contain them.
    let text =
        text.replace(['\u{2024}', '\u{fe52}', '\u{ff0e}'], ".").replace(['\u{2025}', '\u{fe30}'], "..");
    // Downloaded files often have this in their name.
    text.replace("%20", " ")
}

fn can_lead_out(decoded: &str) -> bool {
    // Apps end a segment at many signs, such as `;` and a space, but at no letter or digit.
    let mut words = decoded.split(|letter: char| !letter.is_alphanumeric() && letter != '.');
    words.any(|word| word == "..")
        // An app that removes `../` from `..././` makes a new one.
        || decoded.contains("/.../")
        || decoded.contains("//")
        || decoded.contains(|letter: char| letter == '\\' || letter.is_control())
        || decoded.split('%').skip(1).any(can_be_escape)
}

/// Whether an app that decodes twice could read the text after a `%` as an escape, such as `2e` or `u002e`.
fn can_be_escape(text: &str) -> bool {
    // Unicode has other forms of the digits.
    let digits = text.strip_prefix(['u', 'U']).unwrap_or(text).chars().take(2);
    digits.filter(|digit| digit.is_ascii_hexdigit() || !digit.is_ascii()).count() == 2
}

#[cfg(test)]
mod tests {
    use super::is_public;

    #[test]
    fn public_path_cannot_lead_to_another() {
        let public = ["/share/".to_owned()];
        for uri in ["/share", "/share/a%20b.jpg", "/share?back=../a"] {
            assert!(is_public(&public, uri), "{uri}");
        }
        let tricks = r"/ /shared /SHARE /a?/share //share /a/../share /share/../a /share/%2E%2e/a /share/..;/a
                       /share/%252e%252e/a /share/a\b /share/.%09./a /share%2fa /share/%c0%ae%c0%ae/a";
        for uri in tricks.split_whitespace() {
            assert!(!is_public(&public, uri), "{uri}");
        }
    }

    #[test]
    fn ordinary_names_are_public() {
        let is_open = |name: &str| is_public(&["/api".to_owned()], &format!("/api/{name}"));
        let names = "wait...txt main...main a..b wait.. ..data Wait%20...%20what 50%25.txt 100%25 50%25discount \
                     release%2F1 a;b a%3Bb no%231 what%3F a%2520b.pdf a%2Etxt .hidden";
        for name in names.split_whitespace() {
            assert!(is_open(name), "{name}");
        }
        let tricks = ".. a%2F..%2F..%2Fb %2e. ..%3Bb ..%23 ..%3F ..%20 ..%2520 ..%00b ..%5Cb ..%255Cb ..%252Fb %2Fb \
                      a//b ..././b %u002e%u002e %25u002e. %25%ff2e. %25%EF%BC%92e. a#b";
        for name in tricks.split_whitespace() {
            assert!(!is_open(name), "{name}");
        }
    }

    #[test]
    fn decoding_cannot_lead_out_of_a_public_path() {
        let is_open = |name: &str| is_public(&["/share".to_owned()], &format!("/share/{name}/a"));
        // Names in UTF-8 and in Latin-1, some with characters that resemble dots.
        for name in [
            "K%C3%A4se.jpg",
            "K%E4se.jpg",
            "%C1gnes",
            "1%EF%BC%8Ejpg",
            "a%EF%B8%B0b",
            "%E2%80%A6",
            "%E0%A4%95",
        ] {
            assert!(is_open(name), "{name}");
        }
        let tricks = "%e2%80%a5 %EF%BC%8E%EF%BC%8E .%e2%80%a4%20 a%ef%bc%8f%ef%b8%b0 .%ff. .%1f. .%7f. .\t.
                      %e0%80%ae%e0%80%ae .%f0%80%80%ae %%32%65%%32%65";
        let accepted =
            Vec::from_iter(tricks.split([' ', '\n']).filter(|name| !name.is_empty() && is_open(name)));
        assert_eq!(accepted, [""; 0]);
    }
}
