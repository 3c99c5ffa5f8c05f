//! Decides which requests for an app need no sign-in.

use percent_encoding::percent_decode_str;

/// In lower case.
const AMBIGUOUS: [&str; 12] = ["..", "//", "\\", ";", "#", "%2e", "%2f", "%5c", "%3b", "%25", "%0", "%u"];
/// The beginnings of ASCII in more bytes of UTF-8 than it needs, which lenient decoders accept.
const OVERLONG: [&str; 7] = ["%c0", "%c1%8", "%c1%9", "%e0%8", "%f0%8", "%f8%8", "%fc%8"];

/// Whether the path is a public one or below it. Apps normalize paths in different ways, so a path that any of them could
/// read as another one is never public.
pub(super) fn is_public(public_paths: &[String], uri: &str) -> bool {
    let path = uri.split('?').next().unwrap_or_default();
    let lowercase = path.to_ascii_lowercase();
    let mut rests = public_paths.iter().filter_map(|public| path.strip_prefix(public.trim_end_matches('/')));
    rests.any(|rest| rest.is_empty() || rest.starts_with('/'))
        && !AMBIGUOUS.iter().chain(&OVERLONG).any(|part| lowercase.contains(part))
        && !can_decode_to_parent(path)
}

/// Whether `..` can appear in an app that decodes twice, drops what it cannot read, or normalizes Unicode.
fn can_decode_to_parent(path: &str) -> bool {
    let bytes = Vec::from_iter(percent_decode_str(path));
    let valid = bytes.utf8_chunks().flat_map(|chunk| chunk.valid().chars());
    let text = String::from_iter(valid.filter(|letter| !letter.is_control()));
    // These are all characters whose compatibility form is one dot or two. Names of files may contain them.
    let text =
        text.replace(['\u{2024}', '\u{fe52}', '\u{ff0e}'], ".").replace(['\u{2025}', '\u{fe30}'], "..");
    let mut words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '.');
    text.contains('%') || words.any(|word| word == "..")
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
