//! Formats times for people. Messages are stored with RFC 3339 times, because their readers may be in any time zone.

pub use k8s_openapi::jiff::tz::TimeZone;

use crate::Timestamp;

/// Formats a time such as `2026-07-01 14:30 CEST`.
pub fn format(time: Timestamp, zone: &TimeZone) -> String {
    time.to_zoned(zone.clone()).strftime("%Y-%m-%d %H:%M %Z").to_string()
}

/// Formats each RFC 3339 time that follows a word or a parenthesis in a sentence. Values of fields, examples of input and
/// commands in backticks are left unchanged, because users compare or copy them.
pub fn localize(text: &str, zone: &TimeZone) -> String {
    let (mut result, mut previous, mut is_command) = (String::with_capacity(text.len()), "", false);
    for word in text.split_inclusive([' ', '\n', '(']) {
        let follows_word =
            previous.strip_suffix(' ').is_some_and(|it| it != "as" && it.ends_with(char::is_alphabetic));
        let is_in_sentence = !is_command && (follows_word || previous == "(");
        match split_time(word).filter(|_| is_in_sentence) {
            Some((time, rest)) => result.extend([format(time, zone).as_str(), rest]),
            None => result.push_str(word),
        }
        is_command ^= word.matches('`').count() % 2 == 1;
        previous = word;
    }
    result
}

/// Splits a word into a time and the punctuation after it.
fn split_time(word: &str) -> Option<(Timestamp, &str)> {
    let (time, rest) = word.split_at(word.find('Z')? + 1);
    // The escape sequence that ends a color has digits and a letter too.
    let suffix = rest.split('\x1b').next().unwrap_or_default();
    if time.as_bytes().get(10) != Some(&b'T') || suffix.contains(char::is_alphanumeric) {
        return None;
    }
    Some((time.parse().ok()?, rest))
}

#[cfg(test)]
mod tests {
    use super::{TimeZone, localize};

    #[test]
    fn changes_times_only_in_sentences() {
        let berlin = TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap();
        for (template, is_changed) in [
            ("Paused until @", true),
            ("paused until @: see `hearth status` (@).", true),
            ("\x1b[1mPaused until @\x1b[0m", true),
            ("expiresAt: @", false),
            ("run `hearth logs --since @ notes`", false),
            ("enter a time such as @", false),
            ("restored copy @.db", false),
            ("@ a line of a log", false),
        ] {
            let text = template.replace('@', "2026-07-01T22:30:05.25Z");
            let local = template.replace('@', "2026-07-02 00:30 CEST");
            assert_eq!(localize(&text, &berlin), if is_changed { local } else { text });
        }
    }
}
