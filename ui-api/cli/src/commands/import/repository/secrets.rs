//! Takes the credentials out of a stack, so that the repository has only references to a Secret.
//!
//! The importer moves variables with a telling name. This module adds what the redactor of `hearth export` recognizes, and
//! every other place where one of those values occurs. It moves a whole value, argument or file, because a text with one
//! credential may have another that cannot be recognized.

use std::collections::{BTreeMap, BTreeSet};

use hearth_charts::package::{PackageSpec, QuestionType};
use hearth_server::redact::{REDACTED, Redactor};
use serde_json::{Value, json};

use super::Obstacle;
use super::claims::unique;
use super::model::{entries, escape, services_mut, text, unescape, visit_texts};
use super::report::Findings;
use super::stack::Stack;
use super::tree::file_name;
use super::unset;

/// Shorter values occur in other texts by chance.
const MIN_LENGTH: usize = 6;
/// Stands for a value when only the text around it is judged.
const EXAMPLE_PASSWORD: &str = "hunter2";
const COMMAND_FIELDS: [&str; 3] = ["/command", "/entrypoint", "/healthcheck/test"];

/// The keys of a Secret. A value is `None` if the tree doesn't have it.
pub(super) type SecretValues = BTreeMap<String, Option<String>>;

pub(super) fn is_credential_name(name: &str) -> bool {
    redact(&mut Redactor::for_credentials(), name, EXAMPLE_PASSWORD) == REDACTED
}

fn redact(redactor: &mut Redactor, name: &str, value: &str) -> String {
    text(&redactor.value(&json!({ "name": name, "value": value }))["value"]).to_owned()
}

/// The variable that stands for a credential while the importer converts a command.
fn command_variable(index: usize) -> String {
    format!("COMMAND_{}_PASSWORD", index + 1)
}

pub(super) struct Secrets {
    redactor: Redactor,
    known: BTreeSet<String>,
    /// The texts that were taken out of commands, each with its service.
    arguments: Vec<(String, String)>,
    pub(super) values: SecretValues,
    /// Unset variables in fields that cannot refer to a Secret.
    pub(super) empty: BTreeSet<String>,
}

impl Secrets {
    pub(super) fn new(stack: &Stack) -> Self {
        let services = || entries(&stack.model["services"]);
        let environment = services().flat_map(|(_, service)| entries(&service["environment"]));
        let variables = environment.map(|(name, value)| (name, unescape(value)));
        let (mut redactor, mut known) = (Redactor::for_credentials(), BTreeSet::new());
        for (name, value) in variables.chain(stack.values.iter().map(|(name, value)| (name, value.clone()))) {
            // A password such as `postgres` would hide every mention of its service.
            let is_a_name =
                services().any(|(name, it)| *name == value || text(&it["image"]).contains(&value));
            let is_telling = value.len() >= MIN_LENGTH && !is_a_name && !unset::has_marker(&value);
            if is_telling
                && name.rsplit('.').next() != Some("PWD")
                && redact(&mut redactor, name, &value) == REDACTED
            {
                known.insert(value);
            }
        }
        known.iter().for_each(|value| redactor.add_secret(value));
        Self { redactor, known, arguments: Vec::new(), values: SecretValues::new(), empty: BTreeSet::new() }
    }

    fn is_secret(&mut self, name: &str, value: &str) -> bool {
        self.known.iter().any(|known| value.contains(known))
            || redact(&mut self.redactor, name, value) != value
    }

    /// `paths` are the file's source and target.
    pub(super) fn is_secret_file(&mut self, paths: &[&str], content: &str) -> bool {
        let has_secret_path = paths.iter().any(|path| {
            let (path, name) = (path.to_lowercase(), file_name(path));
            path.contains("secret")
                || name.starts_with('.')
                || name.ends_with(".key")
                || name.contains("passw")
        });
        // A file with a single word has no setting whose name could reveal a credential.
        let is_bare_value = content.split_whitespace().count() == 1 && content.trim().len() >= MIN_LENGTH;
        let file = json!({ "path": paths.last(), "content": content });
        !content.trim().is_empty()
            && (has_secret_path
                || is_bare_value
                || self.known.iter().any(|known| content.contains(known))
                || self.redactor.value(&file)["content"] != file["content"])
    }

    /// Returns a message without the credentials that it may quote.
    pub(super) fn without_known(&self, message: &str) -> String {
        self.redactor.without_known_secrets(message)
    }

    /// Replaces the credentials in commands with variables, which the importer then passes through the environment.
    pub(super) fn take_from_commands(&mut self, model: &mut Value) {
        for (service, fields) in services_mut(model) {
            for pointer in COMMAND_FIELDS {
                let Some(Value::Array(words)) = fields.pointer_mut(pointer) else { continue };
                let with_secret = self.find_secret_words(words, |name| format!("${{{name}}}"));
                let with_secret_variable = self.find_secret_words(words, |_| EXAMPLE_PASSWORD.to_owned());
                for (index, word) in words.iter_mut().enumerate() {
                    let mut take = |original: String| {
                        self.arguments.push((service.clone(), original));
                        format!("${{{}}}", command_variable(self.arguments.len() - 1))
                    };
                    let converted = if with_secret[index] {
                        take(text(word).to_owned())
                    } else {
                        unset::replace_markers(text(word), |name| {
                            let is_secret = with_secret_variable[index] || is_credential_name(name);
                            if is_secret { take(unset::marker(name)) } else { unset::marker(name) }
                        })
                    };
                    *word = converted.into();
                }
            }
        }
    }

    fn find_secret_words(&mut self, words: &[Value], stand_in: impl Fn(&str) -> String) -> Vec<bool> {
        let words =
            Vec::from_iter(words.iter().map(|word| unset::replace_markers(&unescape(word), &stand_in)));
        let clean = self.redactor.value(&json!(words));
        let is_secret = |(index, word): (usize, &String)| {
            clean[index] != word.as_str() || self.known.iter().any(|known| word.contains(known))
        };
        words.iter().enumerate().map(is_secret).collect()
    }

    /// Collects the values that the importer has moved, and moves the remaining credentials of the converted file.
    pub(super) fn take_from_compose(
        &mut self,
        compose: &mut Value,
        package: &PackageSpec,
        findings: &mut Findings,
    ) -> Result<(), Obstacle> {
        let mut replacements = BTreeMap::new();
        for question in &package.questions {
            let argument = (0..self.arguments.len()).find(|index| command_variable(*index) == question.name);
            match argument {
                Some(index) if question.r#type != QuestionType::Password => {
                    return Err(Obstacle::Undecided(format!(
                        "the command of {} has a credential; pass it as an environment variable, or set `entrypoint`",
                        self.arguments[index].0
                    )));
                }
                Some(_) => {}
                None if unset::has_marker(&question.default) => {
                    replacements.insert(format!("${{{}}}", question.name), escape(&question.default));
                }
                None => drop(self.values.insert(question.name.clone(), Some(question.default.clone()))),
            }
        }
        for (index, (service, original)) in std::mem::take(&mut self.arguments).into_iter().enumerate() {
            let template = self.add_references(&original);
            let hidden = self.hide_literals(&format!("{service}_ARGUMENT"), &template);
            replacements.insert(format!("${{{}}}", command_variable(index)), hidden);
        }
        visit_texts(compose, &mut |text| {
            if let Some(replacement) = replacements.get(text.as_str()) {
                text.clone_from(replacement);
            }
        });
        for (name, service) in services_mut(compose) {
            self.clean_service(name, service, findings)?;
        }
        for (name, config) in compose.get_mut("configs").and_then(Value::as_object_mut).into_iter().flatten()
        {
            self.clean_setting(name, &mut config["content"]);
        }
        // The importer leaves out some services, such as an updater.
        let converted = compose.to_string();
        let is_used = |name: &str| converted.contains(&format!("${{{name}}}"));
        self.values.retain(|name, value| is_used(name) && (value.is_some() || !self.empty.contains(name)));
        Ok(())
    }

    fn clean_service(
        &mut self,
        service: &str,
        fields: &mut Value,
        findings: &mut Findings,
    ) -> Result<(), Obstacle> {
        for (field, value) in fields.as_object_mut().into_iter().flatten() {
            match (field.as_str(), value) {
                ("environment", Value::Object(variables)) => {
                    variables.iter_mut().for_each(|(name, value)| self.clean_setting(name, value));
                }
                ("labels", Value::Object(labels)) => labels.retain(|name, value| {
                    let is_unknown = unset::has_marker(name) || unset::has_marker(text(value));
                    let is_left_out = is_unknown || self.is_secret(name, &unescape(value));
                    if is_left_out {
                        let why = if is_unknown { "an unset variable" } else { "a credential" };
                        findings.note(format!(
                            "The label {name} of {service} is left out, because it has {why}."
                        ));
                    }
                    !is_left_out
                }),
                ("command" | "entrypoint" | "healthcheck", value) => visit_texts(value, &mut |text| {
                    *text = unset::replace_markers(text, |name| {
                        self.empty.extend((!unset::is_provided(name)).then(|| name.to_owned()));
                        format!("${{{name}}}")
                    });
                }),
                (_, value) if unset::has_marker(&value.to_string()) => {
                    return Err(describe_unset(service, field, &value.to_string()));
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn clean_setting(&mut self, name: &str, value: &mut Value) {
        let Value::String(template) = value else { return };
        *template = self.add_references(template);
        if self.is_secret(name, &template.replace("$$", "$")) {
            *template = self.hide_literals(name, template);
        }
    }

    /// Turns markers into references to keys that the user has to provide.
    fn add_references(&mut self, template: &str) -> String {
        unset::replace_markers(template, |name| {
            let key =
                unique(name, "_", |key| key == "DATA_DIR" || matches!(self.values.get(key), Some(Some(_))));
            if !unset::is_provided(&key) {
                self.values.insert(key.clone(), None);
            }
            format!("${{{key}}}")
        })
    }

    /// Moves all text around the variables of a template into the Secret.
    fn hide_literals(&mut self, name: &str, template: &str) -> String {
        let (mut hidden, mut at) = (String::new(), 0);
        let ranges = unset::find_references(template).into_iter().map(|it| it.range);
        for range in ranges.chain(std::iter::once(template.len()..template.len())) {
            if range.start > at {
                let key = self.add_value(name, template[at..range.start].replace("$$", "$"));
                hidden.push_str(&format!("${{{key}}}"));
            }
            hidden.push_str(&template[range.clone()]);
            at = range.end;
        }
        hidden
    }

    fn add_value(&mut self, name: &str, value: String) -> String {
        if let Some((key, _)) = self.values.iter().find(|(_, known)| known.as_ref() == Some(&value)) {
            return key.clone();
        }
        let stem = name.to_uppercase().replace(|it: char| !it.is_ascii_alphanumeric(), "_");
        let stem = if stem.starts_with(char::is_alphabetic) { stem } else { format!("X{stem}") };
        let key = unique(&stem, "_", |key| {
            self.values.contains_key(key) || key == "DATA_DIR" || unset::is_provided(key)
        });
        self.values.insert(key.clone(), Some(value));
        key
    }
}

/// The obstacle of a field that the conversion needs, and whose text has a marker.
pub(super) fn describe_unset(service: &str, field: &str, marked: &str) -> Obstacle {
    let mut names = BTreeSet::new();
    unset::replace_markers(marked, |name| {
        names.insert(name.to_owned());
        String::new()
    });
    let names = Vec::from_iter(names).join(", ");
    Obstacle::Undecided(format!(
        "services.{service}.{field} needs {names}; set it in .env, or pass --env-file"
    ))
}
