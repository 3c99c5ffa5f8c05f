//! The variables of a stack, from the `.env` files in its directory and in those above it.
//!
//! Repositories usually ignore `.env` and commit an example instead. An example is used where the real file is missing,
//! but never for a credential, because its passwords are public.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use hearth_charts::compose::{self, ConfigRequest};
use hearth_charts::text;

use super::model::{entries, unescape};
use super::secrets::is_credential_name;
use super::tree::{Tree, list_names};
use super::unset;
use crate::exit::{Exit, Failure};

const ENV_FILE: &str = ".env";
/// The words that turn the name of an env file into that of its example.
const EXAMPLE_WORDS: [&str; 8] =
    ["example", "sample", "template", "tmpl", "tpl", "dist", "default", "defaults"];

pub(super) type Values = BTreeMap<String, String>;

/// An env file that Compose would not read by itself.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Origin {
    Example(String),
    Parent(String),
}

#[derive(Default)]
pub(super) struct Variables {
    pub(super) values: Values,
    pub(super) origins: BTreeMap<String, Origin>,
    /// Why an env file that exists was not used.
    pub(super) problems: Vec<String>,
}

/// Reads the files of `--env-file`.
pub(super) fn read_explicit(paths: &[PathBuf]) -> Result<Values, Failure> {
    let mut values = Values::new();
    for path in paths {
        let name = path.display().to_string();
        let content = text::read_file(path)
            .map_err(|error| Failure::new(Exit::NotFound, format!("cannot read {name}: {error}")))?;
        let own =
            evaluate(&name, &content, &values, false).map_err(|why| Failure::new(Exit::Rejected, why))?;
        values.extend(own);
    }
    Ok(values)
}

impl Variables {
    /// A later source wins: examples, then `.env` files from the root down to the directory, then `explicit`.
    pub(super) fn load(tree: &Tree, directory: &Path, explicit: &Values) -> Result<Self, String> {
        let mut directories =
            Vec::from_iter(directory.ancestors().take_while(|it| it.starts_with(tree.root())));
        directories.reverse();
        let paths = || directories.iter().map(|directory| directory.join(ENV_FILE));
        let examples = paths().filter(|path| !path.is_file()).filter_map(|path| find_example(&path));
        let mut variables = Self { values: explicit.clone(), ..Self::default() };
        for (path, is_example) in examples.map(|it| (it, true)).chain(paths().map(|it| (it, false))) {
            let name = tree.display(&path);
            if tree.is_foreign_link(&path) && explicit.is_empty() {
                let problem =
                    format!("{name} is a symlink that leads out of the directory; pass it with --env-file");
                variables.problems.push(problem);
            }
            let is_own = path.parent() == Some(directory);
            let read = tree.read(&path).map(Option::unwrap_or_default);
            let values =
                match read.and_then(|content| evaluate(&name, &content, &variables.values, is_example)) {
                    Ok(values) => values,
                    Err(problem) if is_own && !is_example => return Err(problem),
                    Err(problem) => {
                        variables.problems.push(problem);
                        continue;
                    }
                };
            let origin = if is_example {
                Some(Origin::Example(name))
            } else {
                (!is_own).then_some(Origin::Parent(name))
            };
            for (name, value) in values {
                let is_foreign = !is_own && name.starts_with("COMPOSE_");
                if explicit.contains_key(&name) || is_foreign || is_example && value.is_empty() {
                    continue;
                }
                variables.origins.remove(&name);
                variables.origins.extend(origin.clone().map(|origin| (name.clone(), origin)));
                variables.values.insert(name, value);
            }
        }
        variables.values.entry("PWD".to_owned()).or_insert_with(|| directory.to_string_lossy().into_owned());
        Ok(variables)
    }
}

/// Returns the example for an env file, such as `.env.example` or `sample.env` for `.env`.
pub(super) fn find_example(path: &Path) -> Option<PathBuf> {
    fn words(name: &str) -> BTreeSet<&str> {
        name.split(['.', '-', '_']).filter(|word| !word.is_empty()).collect()
    }
    let (directory, own) = (path.parent()?, words(path.file_name()?.to_str()?));
    let is_example = |name: &String| {
        let all = words(name);
        all.is_superset(&own)
            && all.len() == own.len() + 1
            && all.difference(&own).all(|it| EXAMPLE_WORDS.contains(it))
    };
    let names = list_names(directory).ok()?.into_iter().filter(is_example);
    names.map(|name| directory.join(name)).find(|path| path.is_file())
}

/// Returns the variables of an env file, with a marker in place of each value that the file doesn't really have.
pub(super) fn evaluate(
    file: &str,
    content: &str,
    known: &Values,
    is_example: bool,
) -> Result<Values, String> {
    if content.is_empty() {
        return Ok(Values::new());
    }
    let references = unset::find_references(content).into_iter().filter(|it| !it.has_default);
    let mut outer = Values::from_iter(references.map(|it| (it.name.to_owned(), unset::marker(it.name))));
    outer.extend(known.clone());
    let mut withheld = Values::new();
    for (name, value) in parse(file, content, &outer)? {
        outer.remove(&name);
        // 1Password and SOPS replace these values at deployment.
        let is_indirect = value.starts_with("op://") || value.starts_with("ENC[");
        let is_blank = value.contains("{{") || value.starts_with('<') && value.ends_with('>');
        if is_indirect || is_example && !value.is_empty() && (is_blank || is_credential_name(&name)) {
            withheld.insert(name.clone(), known.get(&name).cloned().unwrap_or_else(|| unset::marker(&name)));
        }
    }
    outer.extend(withheld.clone());
    let mut values = parse(file, content, &outer)?;
    // Compose takes the comment in `NAME= # explanation` for the value.
    values.values_mut().filter(|value| is_example && value.starts_with('#')).for_each(String::clear);
    values.extend(withheld);
    Ok(values)
}

fn parse(file: &str, content: &str, outer: &Values) -> Result<Values, String> {
    let names = ["compose.yaml".to_owned()];
    let files = BTreeMap::from([
        (names[0].clone(), b"services: { app: { image: app, env_file: values } }".to_vec()),
        ("values".to_owned(), format!("{content}\n").into_bytes()),
    ]);
    let request =
        ConfigRequest { environment: outer.clone(), ..ConfigRequest::for_app(&files, &names, "/env") };
    let model = compose::config(request).map_err(|problems| {
        describe_invalid(file, problems.first().and_then(|it| it.position).map_or(1, |at| at.line))
    })?;
    Ok(entries(&model["services"]["app"]["environment"])
        .map(|(name, it)| (name.clone(), unescape(it)))
        .collect())
}

/// The parser's own message would quote the line, which may have a password.
pub(super) fn describe_invalid(file: &str, line: usize) -> String {
    format!("line {line} of {file} is invalid; write it as NAME=value, and close its quotes")
}

/// Writes variables as an env file.
pub(super) fn to_env_file(values: &Values) -> String {
    let line = |(name, value): (&String, &String)| {
        format!("{name}=\"{}\"\n", value.replace('\\', "\\\\").replace('"', "\\\"").replace('$', "$$"))
    };
    values.iter().map(line).collect()
}
