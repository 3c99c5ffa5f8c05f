//! Saves a reduced failure as a case of `hearth test` in `scenarios/found`, if the case fails in the same
//! way.

use std::path::{Path, PathBuf};

use hearth_simulation::cases::{Outcome, Suite};
use hearth_simulation::random::Random;
use hearth_simulation::snapshot::Snapshot;
use serde_json::{Map, Value, json};

/// Seeds that are tried for a case. The order of operations before the failure differs from the original run.
const SEEDS: usize = 24;

#[derive(Clone, Debug)]
pub(crate) struct CaseText {
    /// Name of the file.
    pub(crate) file: String,
    pub(crate) name: String,
    /// Seed of the setup.
    pub(crate) seed: u64,
    /// Seed after the setup.
    pub(crate) run_seed: u64,
    /// Steps that lead to the initial state.
    pub(crate) setup: Vec<Value>,
    /// Faults, the last requests and the expected state.
    pub(crate) steps: Vec<Value>,
}

impl CaseText {
    pub(crate) fn text(&self) -> String {
        let mut text = format!(
            "apiVersion: test.hearth.dev/v1\nkind: Case\nname: {}\nseed: {}\nsteps:\n",
            scalar(&self.name),
            self.seed
        );
        let restart = json!({ "restart": { "seed": self.run_seed } });
        for step in self.setup.iter().chain([&restart]).chain(&self.steps) {
            text += &step_text(step);
        }
        text
    }

    /// The case with a seed with which it fails in the same way as the original run.
    fn with_failing_seed(&self, message: &str) -> Option<Self> {
        let mut random = Random::new(self.run_seed);
        let seeds = std::iter::once(self.run_seed).chain(std::iter::repeat_with(|| random.next()));
        let expected = FailureKind::of(message);
        seeds.take(SEEDS).map(|run_seed| Self { run_seed, ..self.clone() }).find(|case| {
            failure_of(&case.text()).is_some_and(|message| FailureKind::of(&message) == expected)
        })
    }

    pub(crate) fn save(&self, message: &str, folder: &Path) -> Option<PathBuf> {
        let Some(case) = self.with_failing_seed(message) else {
            println!(
                "not saved, because this case does not fail in the same way with {SEEDS} seeds:\n{}",
                self.text()
            );
            return None;
        };
        let path = folder.join(format!("{}.yaml", self.file));
        let saved = std::fs::create_dir_all(folder).and_then(|()| std::fs::write(&path, case.text()));
        match saved {
            Ok(()) => println!("saved as {}", path.display()),
            Err(error) => println!("{} cannot be written ({error}):\n{}", path.display(), case.text()),
        }
        Some(path)
    }
}

/// The folder of saved failures.
pub(crate) fn found_folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios/found")
}

/// Whether the object is valid. Steps with invalid objects need `rejected`.
pub(crate) fn is_valid(object: &Value) -> bool {
    let steps = [json!({ "apply": [object] })];
    let case = CaseText {
        file: String::new(),
        name: "one".into(),
        seed: 1,
        run_seed: 1,
        setup: steps.into(),
        steps: vec![],
    };
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("case.yaml");
    std::fs::write(&path, case.text()).unwrap();
    Suite::read(&path).is_ok()
}

/// Runs a case file with a single case and returns the message of its failure.
fn failure_of(text: &str) -> Option<String> {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("case.yaml");
    std::fs::write(&path, text).unwrap();
    let suite = Suite::read(&path).unwrap_or_else(|error| panic!("{error:?}\n{text}"));
    let case = &suite.files[0].cases[0];
    hearth_simulation::cases::run(&path, case, None, &[], hearth_cli::answer_why)
        .into_iter()
        .find_map(|Outcome { failure, .. }| failure)
        .map(|failure| failure.message)
}

/// Exit code and output of `hearth test`.
pub(crate) fn hearth_test(path: &Path) -> (u8, String) {
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    let (out, captured) = hearth_cli::output::Output::captured(None);
    let words = ["hearth", "test", &path.display().to_string()].map(Into::into).to_vec();
    let exit = runtime.block_on(hearth_cli::run_captured(words, &out));
    (exit.code(), format!("{}{}", captured.stdout(), captured.stderr()))
}

/// What failed. The messages of a test and of a case differ in details.
#[derive(Debug, PartialEq)]
enum FailureKind {
    NotSettled,
    FinalState,
    InvalidCase,
    /// An invariant, by the first words of its message without numbers.
    Invariant(String),
}

impl FailureKind {
    fn of(message: &str) -> Self {
        let first = message.lines().next().unwrap_or_default();
        let first = first
            .strip_prefix("seed ")
            .and_then(|rest| rest.split_once(": "))
            .map_or(first, |(_, rest)| rest);
        let contains = |parts: &[&str]| parts.iter().any(|part| first.contains(part));
        if contains(&["does not settle", "without a pause"]) {
            return Self::NotSettled;
        }
        if contains(&["never occurs", "does not exist", "there is no "]) {
            return Self::InvalidCase;
        }
        if contains(&["reports Ready", "reports missing data", "is removed w", "run for the same object"]) {
            let words = first.split_whitespace().filter(|word| !word.contains(|c: char| c.is_ascii_digit()));
            return Self::Invariant(words.take(6).collect::<Vec<_>>().join(" "));
        }
        Self::FinalState
    }
}

/// A step in YAML, with a line for each item of `apply`, `assert`, `assertMachine` and `faults`.
fn step_text(step: &Value) -> String {
    let Some((action, value)) = step.as_object().and_then(|step| step.iter().next()) else {
        return format!("  - {}\n", flow(step));
    };
    if let Some(faults) = value["faults"].as_array() {
        let faults: Vec<String> = faults.iter().map(|fault| format!("        - {}\n", flow(fault))).collect();
        let operations = &value["operations"];
        return format!("  - {action}:\n      operations: {operations}\n      faults:\n{}", faults.concat());
    }
    let content = match (action.as_str(), value) {
        ("apply", Value::Array(items)) => {
            items.iter().map(|item| format!("      - {}\n", flow(item))).collect::<String>()
        }
        ("assert" | "assertMachine", Value::Object(fields)) => {
            fields.iter().map(|(name, value)| format!("      {}: {}\n", scalar(name), flow(value))).collect()
        }
        (bare, Value::Object(fields)) if fields.is_empty() => return format!("  - {bare}\n"),
        _ => format!(" {}\n", flow(value)),
    };
    let modifiers: String = step
        .as_object()
        .into_iter()
        .flatten()
        .skip(1)
        .map(|(name, value)| format!("    {name}: {}\n", flow(value)))
        .collect();
    let line_break = if content.starts_with("      ") { "\n" } else { "" };
    format!("  - {action}:{line_break}{content}{modifiers}")
}

/// YAML in flow style.
fn flow(value: &Value) -> String {
    match value {
        Value::Object(fields) if fields.is_empty() => "{}".into(),
        Value::Object(fields) => {
            let fields: Vec<String> =
                fields.iter().map(|(name, value)| format!("{}: {}", scalar(name), flow(value))).collect();
            format!("{{ {} }}", fields.join(", "))
        }
        Value::Array(items) => format!("[{}]", items.iter().map(flow).collect::<Vec<_>>().join(", ")),
        Value::String(text) => scalar(text),
        other => other.to_string(),
    }
}

/// Plain text if YAML reads it as a string, else quoted.
fn scalar(text: &str) -> String {
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || "-_./ $".contains(letter);
    let is_word = text.starts_with(|first: char| first.is_ascii_alphabetic() || first == '$')
        && !["true", "false", "null", "yes", "no", "on", "off", "y", "n"]
            .contains(&text.to_lowercase().as_str());
    if is_word && text.chars().all(is_plain) && text.trim() == text {
        return text.to_owned();
    }
    Value::from(text).to_string()
}

/// Steps that assert this final state. What exists in other known states but not in this one must be absent.
pub(crate) fn final_assertions(state: &Snapshot, known: &[&Snapshot]) -> Vec<Value> {
    let (mut objects, mut containers, mut networks) = (Map::new(), Map::new(), Map::new());
    let all = known.iter().flat_map(|snapshot| snapshot.keys()).chain(state.keys());
    for key in all {
        let Some((kind, name)) = key.split_once(' ') else { continue };
        let value = state.get(key);
        let absent = json!({ "absent": true });
        if let Some(name) = name.strip_prefix("household/")
            && value.is_none_or(|object| !object["status"]["summary"].is_null())
        {
            let expected =
                value.map(|object| json!({ "status": { "summary": object["status"]["summary"] } }));
            // Their names contain a hash, so other versions have other names.
            if kind != "Image" && kind != "Revision" {
                objects.insert(format!("{}/{name}", kind.to_lowercase()), expected.unwrap_or(absent));
            }
        } else if let Some(name) = name.strip_prefix("hearth_household_")
            && !name.ends_with("others")
        {
            match kind {
                "containers" => {
                    let expected = value.map(|container| {
                        let state = container["run"]["status"].as_str().unwrap_or_default();
                        json!({
                            "image": container["image_reference"], "env": container["settings"]["env"],
                            "running": state.eq_ignore_ascii_case("running"),
                        })
                    });
                    containers.insert(name.to_owned(), expected.unwrap_or(absent));
                }
                "networks" => drop(networks.insert(name.to_owned(), value.map_or(absent, |_| json!({})))),
                _ => {}
            }
        }
    }
    vec![
        json!({ "assert": objects }),
        json!({ "assertMachine": { "containers": containers, "networks": networks } }),
    ]
}
