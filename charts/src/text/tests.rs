use super::{clean, decode, read};

const CLEAN: &str = "a:\n  - \"Größe\"\n";

#[test]
fn decodes_encodings_and_line_ends_alike() {
    let utf16 =
        |text: &str, unit: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(unit).collect::<Vec<u8>>();
    let marked = format!("\u{feff}{}", CLEAN.replace('\n', "\r\n"));
    for bytes in [
        marked.clone().into_bytes(),
        CLEAN.replace('\n', "\r").into_bytes(),
        utf16(&marked, u16::to_le_bytes),
        utf16(&marked, u16::to_be_bytes),
        utf16(CLEAN, u16::to_le_bytes),
        utf16(CLEAN, u16::to_be_bytes),
    ] {
        assert_eq!(decode(&bytes).as_deref(), Ok(CLEAN), "{bytes:?}");
    }
}

#[test]
fn other_encodings_are_only_accepted_in_comments() {
    assert!(decode(b"# f\xfcr\nA=1 # f\xfcr\n").unwrap().contains("\nA=1 #"));
    for bytes in [&b"A=1\nB=f\xfcr"[..], b"A=1\nB='a #\xfc'", b"A=1\nB=\0"] {
        assert_eq!(decode(bytes).unwrap_err().line, 2, "{bytes:?}");
    }
    assert!(decode(b"{\\rtf1 a: b}").unwrap_err().message.contains("plain text"));
}

#[test]
fn stops_reading_a_stream_at_the_limit() {
    assert!(read(std::io::repeat(b'#')).unwrap_err().to_string().contains("at most 1 MiB"));
}

#[test]
fn removes_fence_and_joins_halves_of_characters() {
    assert_eq!(clean(&format!("```yaml\n{CLEAN}```\n")), Ok(format!("\n{CLEAN}\n")));
    let json = r#"{"a": "\ud83d\ude00 \\ud83d\u00e4\u00e4\""}"#;
    assert_eq!(clean(json).unwrap(), json.replace(r"\ud83d\ude00", "😀"));
}

#[test]
fn names_the_cause_and_line_of_pasted_text() {
    for (line, cause) in [
        ("\u{a0}\u{a0}b: c", "no-break spaces"),
        ("b:\u{a0}c", "no-break spaces"),
        ("B=c\u{a0}", "no-break spaces"),
        ("command: serve\u{a0}--all", "no-break spaces"),
        ("command: serve –all", "dash"),
        ("  – 80:80", "dash"),
        ("  - “80:80”", "curly quotes"),
        ("b: [‘c’, d]", "curly quotes"),
        ("B=„c“", "curly quotes"),
        ("b: c\u{200b}d", "invisible"),
        ("  - &quot;80:80&quot;", "HTML"),
        ("B=f\u{fffd}r", "UTF-8"),
    ] {
        let error = clean(&format!("a:\n{line}\n")).unwrap_err();
        assert!(error.line == 2 && error.message.contains(cause), "{line}: {error}");
    }
    assert!(clean("<!DOCTYPE html>\n<p>a: b").unwrap_err().message.contains("web page"));
    assert_eq!(clean("```\na: b\n```\nThen run it.").unwrap_err().line, 4);
}

#[test]
fn keeps_typography_where_it_is_text() {
    let text = "# “a”\u{a0}\nb: \"\u{a0}“c”\"\nd: Anna’s 5\u{a0}km – run\ne: |\n  \u{a0}– “f”\n  ```\ng: h\n";
    assert_eq!(clean(text).as_deref(), Ok(text));
}
