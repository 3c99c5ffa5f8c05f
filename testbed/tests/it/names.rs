//! Rules for names and wording: plain nouns and standard English, see `BANNED_WORDS`.

use std::collections::BTreeMap;

use crate::repository::{File, assert_none, files, rust_files};

/// File names that do not describe their content.
const VAGUE_FILE_NAMES: &[&str] = &[
    "base",
    "common",
    "core",
    "handler",
    "handlers",
    "helper",
    "helpers",
    "impl",
    "manager",
    "misc",
    "mod",
    "processor",
    "shared",
    "stuff",
    "util",
    "utils",
];

/// Vague endings of type names. `Service` is allowed, because apps consist of services.
const VAGUE_TYPE_ENDINGS: &[&str] =
    &["Common", "Handler", "Helper", "Helpers", "Impl", "Manager", "Processor", "Util", "Utils"];

/// Pronouns and participles that do not say what a type is.
const VAGUE_TYPES: &[&str] =
    &["Asked", "Given", "Gone", "Found", "Hands", "Said", "Seen", "Told", "What", "Wanted"];

/// Vague verbs at the start of function names.
const VAGUE_VERBS: &[&str] = &["do_", "handle_", "perform_", "process_"];

/// Words and phrases that readers would not understand without a glossary, and what to write instead. They apply to
/// identifiers, comments and strings; `what_stands` and `WhatStands` count as "what stands".
const BANNED_WORDS: &[(&str, &str)] = &[
    ("anew", "again"),
    ("beneath", "under, below"),
    ("blind", "unavailable"),
    ("go by", "follow, use"),
    ("goes by", "follows, uses"),
    ("hands", "backends"),
    ("happening", "event"),
    ("happenings", "events"),
    ("mend", "repair, fix"),
    ("mended", "repaired, fixed"),
    ("mends", "repairs, fixes"),
    ("of ours", "of Hearth"),
    ("poke", "request a reconcile"),
    ("poked", "requested a reconcile"),
    ("pokes", "requests a reconcile"),
    ("pretend", "fake, simulate"),
    ("pretends", "fakes, simulates"),
    ("say go", "approve"),
    ("says go", "approves"),
    ("told", "reported, recorded"),
    ("what stands", "what exists"),
    ("whoever", "name the subject"),
    ("wish", "desired state, spec"),
    ("wished", "desired"),
    ("wishes", "desired state, specs"),
    ("world", "simulation"),
];

const MAX_IDENTIFIER_LENGTH: usize = 60;

/// Files that keep a vague name, and why.
const FILE_EXCEPTIONS: &[(&str, &str)] = &[
    ("resources/kinds/src/core.rs", "Kubernetes calls the API group of Namespace, Event and Secret `core`"),
    ("agent/backends/linux/src/base.rs", "it only groups the modules that all others of its crate stand on"),
];

/// Types and functions that keep a vague name, and why.
const DECLARATION_EXCEPTIONS: &[(&str, &str)] =
    &[("engine/wire/src/managed_fields.rs FieldManager", "Kubernetes calls it a field manager")];

/// Uses of banned words that are correct, as `file: word`, and why.
const WORD_EXCEPTIONS: &[(&str, &str)] = &[
    ("agent/backends/trees/src/live.rs: beneath", "`openat2` calls its flag `BENEATH`"),
    ("agent/backends/linux/src/base/bin_covers.rs: beneath", "`openat2` calls its flag `BENEATH`"),
    ("agent/backends/trees/src/deletion.rs: beneath", "`openat2` calls its flag `BENEATH`"),
    ("charts/src/admit/mounted_files.rs: world", "mode 0444 is called world-readable"),
];

#[test]
fn file_names_describe_their_content() {
    let violations = files()
        .iter()
        .filter(|file| VAGUE_FILE_NAMES.contains(&file.stem().to_lowercase().as_str()))
        .map(|file| (file.path.clone(), "rename it after its content".into()))
        .collect();
    assert_none("File names are plain nouns", violations, FILE_EXCEPTIONS);
}

#[test]
fn type_and_function_names_are_specific() {
    let mut violations = Vec::new();
    for file in rust_files() {
        for (number, line) in (1..).zip(file.text.lines()) {
            let subject = |name: &str| format!("{} {name}", file.path);
            if let Some(name) = declared_name(line, &["struct ", "enum ", "trait ", "type ", "union "])
                && (VAGUE_TYPES.contains(&name)
                    || VAGUE_TYPE_ENDINGS.iter().any(|ending| name.ends_with(ending)))
            {
                violations.push((subject(name), format!("line {number}: vague type name")));
            }
            if let Some(name) = declared_name(line, &["fn "])
                && VAGUE_VERBS.iter().any(|verb| name.starts_with(verb))
            {
                violations.push((subject(name), format!("line {number}: vague verb")));
            }
        }
    }
    assert_none("Names of types and functions are specific", violations, DECLARATION_EXCEPTIONS);
}

/// The name that is declared on this line, if any.
fn declared_name<'line>(line: &'line str, keywords: &[&str]) -> Option<&'line str> {
    let start = keywords.iter().find_map(|keyword| {
        let start = line.find(keyword)?;
        let before = line[..start].trim_start();
        let is_declaration = before
            .split_whitespace()
            .all(|word| word.starts_with("pub") || ["async", "const", "unsafe"].contains(&word));
        is_declaration.then_some(start + keyword.len())
    })?;
    let rest = &line[start..];
    let end = rest.find(|letter: char| !letter.is_alphanumeric() && letter != '_').unwrap_or(rest.len());
    Some(&rest[..end])
}

#[test]
fn finds_names_only_in_declarations() {
    assert_eq!(declared_name("pub(crate) struct RouteManager<T> {", &["struct "]), Some("RouteManager"));
    assert_eq!(declared_name("    pub async fn handle_it() {", &["fn "]), Some("handle_it"));
    assert_eq!(declared_name("let text = \"a struct Manager\";", &["struct "]), None);
}

#[test]
fn wording_is_standard_english() {
    let violations = files()
        .iter()
        .filter(|file| file.is_rust() && !file.is_generated() || file.name() == "README.md")
        // This file contains the list itself.
        .filter(|file| !file.path.ends_with("tests/it/names.rs"))
        .flat_map(banned_words)
        .collect();
    assert_none("Code and documentation use the words of the field", violations, WORD_EXCEPTIONS);
}

/// Each banned word of a file, with its lines.
fn banned_words(file: &File) -> Vec<(String, String)> {
    let mut lines: BTreeMap<usize, Vec<String>> = BTreeMap::new();
    let patterns = Vec::from_iter(BANNED_WORDS.iter().map(|(banned, _)| format!(" {banned} ")));
    for (number, line) in (1..).zip(file.text.lines()) {
        let words = words(line);
        for (index, pattern) in patterns.iter().enumerate() {
            if words.contains(pattern) {
                lines.entry(index).or_default().push(number.to_string());
            }
        }
    }
    lines
        .into_iter()
        .map(|(index, lines)| {
            let (banned, instead) = BANNED_WORDS[index];
            (format!("{}: {banned}", file.path), format!("write \"{instead}\" (lines {})", lines.join(", ")))
        })
        .collect()
}

/// The words of a line in lower case, separated and surrounded by spaces. Identifiers are split into their words.
fn words(line: &str) -> String {
    let mut words = String::from(" ");
    let mut previous = ' ';
    for letter in line.chars() {
        if !letter.is_alphabetic() || letter.is_uppercase() && previous.is_lowercase() {
            words.push(' ');
        }
        if letter.is_alphabetic() {
            words.extend(letter.to_lowercase());
        }
        previous = letter;
    }
    words.push(' ');
    words.split_whitespace().fold(String::from(" "), |text, word| text + word + " ")
}

#[test]
fn splits_identifiers_into_words() {
    assert_eq!(words("let what_stands = WhatStands::new(2);"), " let what stands what stands new ");
}

#[test]
fn identifiers_are_short() {
    let mut violations = Vec::new();
    for file in rust_files() {
        for (number, line) in (1..).zip(file.text.lines()) {
            for name in line.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_') {
                let is_identifier =
                    name.contains('_') && !name.contains(|letter: char| letter.is_ascii_uppercase());
                if is_identifier && name.len() > MAX_IDENTIFIER_LENGTH {
                    violations.push((format!("{}:{number}", file.path), format!("{name} is too long")));
                }
            }
        }
    }
    assert_none("Identifiers have at most 60 characters; a comment can say more", violations, &[]);
}
