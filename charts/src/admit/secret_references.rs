//! Secrets stay references, which are only allowed in environment variables and in the content of configs.

use super::{AdmissionReview, DATA_FOLDER, Package, Value};
use crate::errors::ValidationErrors;
use crate::node::{FieldPath, Location, Node, Value as Tree};
use crate::secret;

/// Rejects files and values with the characters that delimit placeholders, so that nobody can forge one.
pub(super) fn reject_forged_placeholders(package: &Package<'_>) -> Result<(), ValidationErrors> {
    let mut errors = ValidationErrors::default();
    let message = "has characters that no text may contain (U+FDD0, U+FDD1); remove them";
    for (name, bytes) in package.files {
        if std::str::from_utf8(bytes).is_ok_and(secret::has_placeholder) {
            errors.add_at(Location::default(), "", format!("the file {name} {message}"));
        }
    }
    for (name, value) in package.values {
        let marked = matches!(value, Value::Plain(text) if secret::has_placeholder(text));
        if marked || secret::has_placeholder(name) {
            errors.add_at(
                Location::default(),
                format!("values.{}", secret::with_variable_names(name)),
                message,
            );
        }
    }
    errors.into_result()
}

/// Rejects secrets outside environment variables and configs, and the data folder outside volume sources.
pub(super) fn check(review: &mut AdmissionReview<'_>, model: &Node) {
    visit(review, model, &mut FieldPath::default(), &mut Vec::new());
}

fn visit<'a>(
    review: &mut AdmissionReview<'_>,
    node: &'a Node,
    path: &mut FieldPath,
    keys: &mut Vec<&'a str>,
) {
    match &node.value {
        Tree::Text(text) => {
            let in_environment =
                matches!(keys.as_slice(), ["services", _, "environment", _] | ["configs", _, "content"]);
            if secret::has_placeholder(text) && !in_environment {
                let message = "a secret can only be the value of an environment variable or the content of a config; put it there";
                review.reject(node, path.to_string(), message);
            }
            let is_source = matches!(keys.as_slice(), ["services", _, "volumes", "source"]);
            let resolved = matches!(
                keys.as_slice(),
                ["configs" | "secrets", _, "file"]
                    | ["services", _, "build", ..]
                    | ["services", _, "develop", ..]
            );
            if text.contains(DATA_FOLDER) && !is_source && !resolved {
                review.reject(node, path.to_string(), "DATA_DIR can only be the source of a volume");
            }
        }
        Tree::List(items) => {
            for (index, item) in items.iter().enumerate() {
                path.enter_item(index);
                visit(review, item, path, keys);
                path.leave();
            }
        }
        Tree::Map(entries) => {
            for (key, value) in entries {
                // Top-level extensions only hold fragments for merging.
                if keys.is_empty() && key.starts_with("x-") {
                    continue;
                }
                // A key can come from a variable too: `- ${SECRET}=x`.
                if secret::has_placeholder(key) {
                    let message = "a secret cannot be part of a name; write the name out";
                    review.reject(value, path.child(&secret::with_variable_names(key)), message);
                }
                path.enter(key);
                keys.push(key);
                visit(review, value, path, keys);
                keys.pop();
                path.leave();
            }
        }
        _ => {}
    }
}
