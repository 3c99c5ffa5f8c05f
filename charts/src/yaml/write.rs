//! Writes objects as YAML.

use serde_json::Value;
use serde_saphyr::{ser_options, to_string_with_options};

/// The value as a YAML document. Multi-line strings become literal blocks (`|`). Strings that a YAML 1.1 parser such
/// as kubectl's would read as a number, date or boolean are quoted.
#[must_use]
pub fn to_string(value: &Value) -> String {
    // Without this limit, long single-line strings become folded blocks (`>`), which are hard to edit.
    let write = |quote_all: bool| {
        let options = ser_options! { folded_wrap_chars: usize::MAX, quote_all: quote_all };
        to_string_with_options(value, options).expect("every JSON value can be written as YAML")
    };
    // Without straight quotes, a value such as “a” would be refused as pasted text.
    let plain = write(has_block_with_leading_tab(value));
    if plain.is_ascii() || crate::text::clean(&plain).is_ok() { plain } else { write(true) }
}

/// Compose and kubectl take a tab at the start of a block for its indentation, and refuse the whole file.
fn has_block_with_leading_tab(value: &Value) -> bool {
    match value {
        Value::String(text) => text.contains('\n') && text.trim_start_matches('\n').starts_with('\t'),
        Value::Array(items) => items.iter().any(has_block_with_leading_tab),
        Value::Object(fields) => fields.values().any(has_block_with_leading_tab),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::to_string;
    use crate::yaml::parse_manifests;

    fn assert_round_trip(value: &Value) {
        let text = to_string(value);
        let documents = parse_manifests("x", &text).unwrap_or_else(|error| panic!("{error:?}\n{text}"));
        assert_eq!(&documents[0].value, value, "\n{text}");
    }

    #[test]
    fn strings_round_trip() {
        let texts = [
            "",
            " lead",
            "trail ",
            "yes",
            "No",
            "null",
            "~",
            "0755",
            "1e3",
            "0x1f",
            "1:30",
            "2026-01-01",
            "a: b",
            "a #b",
            "- a",
            "*x",
            "&x",
            "!x",
            "%x",
            "a\nb",
            "a\n\nb\n\n\n",
            "\na",
            "  a\nb",
            "a\n  b\n\tc\n",
            "\u{0}x",
            "é ✓",
            "\"q\"",
            "a\\b",
            "x:",
            "{a}",
            "[a]",
            "a, b",
            "10.89.4.0/24",
            "<<",
            "=",
            ".5",
        ];
        for text in texts {
            assert_round_trip(&json!({ "text": text, "list": [text, { "k": text, "z": 1 }] }));
            assert_round_trip(&json!({ "a": 1, text: "key" }));
        }
        for text in ["“a”", "– it's\u{a0}", "a\u{200b}b"] {
            assert_round_trip(&json!({ "text": text, "list": [text], "block": "a\nb\n" }));
        }
        assert_round_trip(
            &json!({ "empty": {}, "none": [], "null": null, "n": [1, 2.5, true, [1, "a"], {}] }),
        );
    }

    #[test]
    fn text_that_begins_with_a_tab_is_no_block() {
        for text in ["\ta\nb", "\n\ta\n"] {
            let value = json!({ "command": [text] });
            assert!(!to_string(&value).contains('\t'), "{text:?}");
            assert_round_trip(&value);
        }
    }

    #[test]
    fn writes_blocks_and_quotes_only_ambiguous_strings() {
        let long = "word ".repeat(30) + "end";
        let object = json!({
            "kind": "App",
            "spec": {
                "compose": "services:\n  web: {}\n",
                "description": long,
                "enabled": "yes",
                "values": [{ "name": "TZ", "value": "Europe/Paris" }],
            },
        });
        let expected = format!(
            "kind: App\nspec:\n  compose: |\n    services:\n      web: {{}}\n  description: {long}\n  \
             enabled: \"yes\"\n  values:\n  - name: TZ\n    value: Europe/Paris\n"
        );
        assert_eq!(to_string(&object), expected);
    }
}
