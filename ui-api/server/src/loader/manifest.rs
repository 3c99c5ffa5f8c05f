//! One declared object, and where its fields are in the files.

use std::collections::BTreeMap;
use std::sync::Arc;

use hearth_charts::yaml::Document;
use hearth_meta::{Position, Problem};
use serde_json::Value;

/// An object as a file declares it.
#[derive(Clone)]
pub struct Manifest {
    pub file: String,
    pub value: Value,
    /// Whether this is an encrypted Secret whose values were replaced with placeholders.
    pub is_placeholder: bool,
    /// Whether its file is encrypted, and was decrypted for loading.
    pub(super) is_decrypted: bool,
    document: Arc<Document>,
    /// The object's path in the document: empty, or `items[N]` in a `List`.
    path: String,
    /// The files that were copied into an App, by their name in the App.
    pub(super) copied_files: BTreeMap<String, String>,
}

impl Manifest {
    /// The object that a document is.
    pub fn new(file: &str, document: Document) -> Self {
        let value = document.value.clone();
        Self::at(file, Arc::new(document), String::new(), value)
    }

    fn at(file: &str, document: Arc<Document>, path: String, value: Value) -> Self {
        Self {
            file: file.to_owned(),
            value,
            is_placeholder: false,
            is_decrypted: false,
            document,
            path,
            copied_files: BTreeMap::new(),
        }
    }

    /// The objects of a document: the document itself, or the items of a `List`.
    pub(super) fn split(file: &str, document: Document) -> Vec<Self> {
        let value = &document.value;
        if value["apiVersion"] != "v1" || value["kind"] != "List" || !value["items"].is_array() {
            return vec![Self::new(file, document)];
        }
        let document = Arc::new(document);
        let items = document.value["items"].as_array().into_iter().flatten().enumerate();
        items
            .map(|(index, item)| Self::at(file, document.clone(), format!("items[{index}]"), item.clone()))
            .collect()
    }

    /// The whole document as it is in the file, with the ciphertext of an encrypted Secret.
    pub fn as_written(&self) -> &Value {
        &self.document.value
    }

    /// The line on which the object starts.
    pub fn line(&self) -> Option<usize> {
        self.document.position(&self.path).map(|position| position.line)
    }

    /// Adds the file and line to a problem of this object.
    pub fn locate(&self, problem: Problem) -> Problem {
        if let Some(located) = self.locate_in_copied_file(&problem) {
            return located;
        }
        let field = match (self.path.as_str(), problem.field.as_str()) {
            ("", field) | (field, "") => field.to_owned(),
            (parent, field) => format!("{parent}.{field}"),
        };
        match self.document.position(&field) {
            Some(position) => problem.at(&self.file, position),
            None => Problem { file: Some(self.file.clone()), ..problem },
        }
    }

    /// The API reports a problem in a Compose file as `spec.compose`, with `FILE:LINE:COLUMN: ` before the message.
    fn locate_in_copied_file(&self, problem: &Problem) -> Option<Problem> {
        if problem.field != "spec.compose" {
            return None;
        }
        let message = problem.message.to_string();
        let (place, message) = message.split_once(": ")?;
        let mut parts = place.rsplitn(3, ':');
        let (column, line) = (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?);
        let file = self.copied_files.get(parts.next()?)?;
        Some(Problem::new("", message.to_owned()).at(file, Position { line, column }))
    }
}
