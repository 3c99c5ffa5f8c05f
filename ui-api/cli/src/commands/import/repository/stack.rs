//! Loads one stack as `docker compose config` does, with its override file, included files and env files.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use hearth_charts::admit::{COMPOSE_NAMES, OVERRIDE_NAMES};
use hearth_charts::compose::{self, ConfigRequest, Files};
use hearth_charts::{text, yaml};
use hearth_meta::Problem;
use serde_json::Value;

use super::discover::ComposeFile;
use super::groups::Member;
use super::model::{Sources, entries, items, services_mut};
use super::report::Findings;
use super::secrets::is_credential_name;
use super::tree::{Tree, file_name, is_yaml};
use super::unset::{self, StandIns};
use super::variables::{self, Origin, Values, Variables};

#[derive(Default)]
pub(super) struct Stack {
    pub(super) path: PathBuf,
    /// The path of the Compose file within the tree.
    pub(super) file: String,
    pub(super) directory: PathBuf,
    /// The project as Compose prints it, with `$$` for each dollar sign. It is null if `error` is set.
    pub(super) model: Value,
    pub(super) error: Option<String>,
    pub(super) values: Values,
    /// The other Compose files that it merges, includes or extends.
    pub(super) other_files: BTreeSet<PathBuf>,
    pub(super) has_includes: bool,
    /// Whether a file with its settings is missing or was not merged. That file may restrict access.
    pub(super) is_incomplete: bool,
    pub(super) sources: Sources,
    pub(super) members: Vec<Member>,
    pub(super) findings: Findings,
}

impl Stack {
    pub(super) fn load(tree: &Tree, file: &ComposeFile, explicit: &Values) -> Self {
        let directory = file.path.parent().unwrap_or(tree.root()).to_owned();
        let mut stack =
            Self { path: file.path.clone(), file: tree.display(&file.path), directory, ..Self::default() };
        stack.error = stack.read(tree, explicit).err();
        for variant in file.variants.iter().filter(|variant| !stack.other_files.contains(*variant)) {
            stack.is_incomplete = true;
            stack.findings.decide(format!(
                "{} was not merged; if you deploy it, list both files in COMPOSE_FILE in .env",
                tree.display(variant)
            ));
        }
        stack
    }

    fn read(&mut self, tree: &Tree, explicit: &Values) -> Result<(), String> {
        let Variables { values, origins, problems } = Variables::load(tree, &self.directory, explicit)?;
        self.is_incomplete = !problems.is_empty();
        problems.into_iter().for_each(|problem| self.findings.decide(problem));
        self.values = values;
        let profiles = self.values.get("COMPOSE_PROFILES").map_or("", String::as_str).split(',');
        let profiles = Vec::from_iter(profiles.filter(|name| !name.is_empty()).map(str::to_owned));
        let (mut model, mut record) = self.configure(tree, &profiles);
        if model.as_ref().is_ok_and(|model| entries(&model["services"]).count() == 0)
            && !record.optional.is_empty()
        {
            (model, record) = self.configure(tree, &["*".to_owned()]);
            self.findings.decide(
                "no profile is active, so all profiles are used; choose some with COMPOSE_PROFILES in .env",
            );
        }
        (self.other_files, self.has_includes) = (record.files, record.has_includes);
        self.other_files.remove(&self.path);
        self.is_incomplete |= record.lacks_file;
        record.decisions.into_iter().for_each(|decision| self.findings.decide(decision));
        self.model = model.map_err(|problems| describe_problems(tree, &self.directory, &problems))?;
        for service in
            record.optional.iter().filter(|name| self.model["services"].get(name.as_str()).is_none())
        {
            self.findings
                .note(format!("The service {service} is left out, because its profile is not active."));
        }
        self.report_origins(&origins, &record.used);
        Ok(())
    }

    fn configure(&self, tree: &Tree, profiles: &[String]) -> (Result<Value, Vec<Problem>>, Record) {
        let reader = Reader { tree, stack: self, record: RefCell::default() };
        let home = self.values.get("HOME").cloned().unwrap_or_else(|| format!("/{}", unset::marker("HOME")));
        let folder = self.directory.to_string_lossy();
        let is_nameless = !file_name(&folder).contains(|it: char| it.is_ascii_alphanumeric());
        let project = self.values.get("COMPOSE_PROJECT_NAME").map(String::as_str).filter(|it| !it.is_empty());
        let model = compose::config(ConfigRequest {
            files: &reader,
            names: &self.compose_files(),
            folder: &folder,
            home: Some(&home),
            project: project.or(is_nameless.then_some("app")),
            environment: self.values.clone(),
            env_files: &[],
            profiles,
        });
        (model, reader.record.into_inner())
    }

    fn compose_files(&self) -> Vec<String> {
        let own = file_name(&self.file);
        let listed = self.values.get("COMPOSE_FILE").map_or("", String::as_str).split(':');
        let listed = Vec::from_iter(listed.map(|name| name.trim_start_matches("./").to_owned()));
        if listed.first().is_some_and(|first| first == own) {
            return listed;
        }
        let exists = |name: &&str| {
            COMPOSE_NAMES.contains(&own) && self.directory.join(name).symlink_metadata().is_ok()
        };
        [own].into_iter().chain(OVERRIDE_NAMES.into_iter().find(exists)).map(str::to_owned).collect()
    }

    fn report_origins(&mut self, origins: &BTreeMap<String, Origin>, used: &BTreeSet<String>) {
        let mut names: BTreeMap<&Origin, Vec<&str>> = BTreeMap::new();
        for (name, origin) in origins.iter().filter(|(name, _)| used.contains(*name)) {
            if self.values.get(name) != Some(&unset::marker(name)) {
                names.entry(origin).or_default().push(name);
            }
        }
        for (origin, names) in names {
            let names = names.join(", ");
            match origin {
                Origin::Example(file) => {
                    self.findings.decide(format!("check the example values from {file}: {names}"))
                }
                Origin::Parent(file) => {
                    self.findings.note(format!("These values come from {file}: {names}."))
                }
            }
        }
    }
}

fn describe_problems(tree: &Tree, directory: &Path, problems: &[Problem]) -> String {
    let describe = |problem: &Problem| match (&problem.file, problem.position) {
        (Some(file), Some(at)) if !is_yaml(file) => {
            variables::describe_invalid(&tree.display(&directory.join(file)), at.line)
        }
        _ => problem.to_string().replace(&format!("{}/", tree.root().display()), ""),
    };
    Vec::from_iter(problems.iter().take(3).map(describe)).join("; ")
}

/// What was observed while the files of a stack were read.
#[derive(Default)]
struct Record {
    files: BTreeSet<PathBuf>,
    has_includes: bool,
    /// The services that have a profile.
    optional: BTreeSet<String>,
    /// The file names in `env_file` that Compose requires.
    env_files: BTreeSet<String>,
    lacks_file: bool,
    used: BTreeSet<String>,
    decisions: Vec<String>,
}

/// Gives the Compose loader the files of the tree.
struct Reader<'a> {
    tree: &'a Tree,
    stack: &'a Stack,
    record: RefCell<Record>,
}

impl Files for Reader<'_> {
    fn read(&self, name: &str) -> Result<Option<String>, String> {
        // The stack's variables include this file. Services refer to it by its absolute path.
        if name == ".env" {
            return Ok(None);
        }
        let path = self.stack.directory.join(name);
        match self.tree.read(&path)? {
            Some(content) if is_yaml(name) => self.prepare(&path, &content).map(Some),
            Some(content) if content.contains("ENC[") || content.contains("op://") => {
                let values =
                    variables::evaluate(&self.tree.display(&path), &content, &self.stack.values, false)?;
                Ok(Some(variables::to_env_file(&values)))
            }
            Some(content) => Ok(Some(content)),
            None if is_yaml(name)
                && (self.tree.is_foreign_link(&path) || !path.starts_with(self.tree.root())) =>
            {
                Err(format!("{name} is outside the directory, so it is not read; copy it into the directory"))
            }
            None => Ok(self.replace_env_file(&path)),
        }
    }

    /// The tree enforces its own boundary, which is wider than the stack's directory.
    fn is_explicit(&self, _path: &str) -> bool {
        true
    }
}

impl Reader<'_> {
    /// Returns a Compose file without unset variables. A file that has none keeps its text, and so its line numbers.
    fn prepare(&self, path: &Path, content: &str) -> Result<String, String> {
        let mut record = self.record.borrow_mut();
        record
            .files
            .insert(self.tree.resolve(path).filter(|_| path != self.stack.path).unwrap_or(path.to_owned()));
        let content =
            text::clean(content).map_err(|error| format!("{}: {error}", self.tree.display(path)))?;
        let Ok(documents) = yaml::parse_documents("", &content) else { return Ok(content) };
        // An included file also gets the variables of its own directory.
        let other = path.parent().filter(|directory| *directory != self.stack.directory);
        let nearby = other.and_then(|directory| self.tree.read(&directory.join(".env")).ok()?);
        let mut values = variables::evaluate("", &nearby.unwrap_or_default(), &self.stack.values, false)
            .unwrap_or_default();
        values.extend(self.stack.values.clone());
        let (mut texts, mut is_changed) = (Vec::new(), false);
        for document in documents {
            record.add_document(&document.value);
            let mut filled = document.value.clone();
            self.remove_missing_bases(path, &mut filled, &mut record);
            let Record { used, decisions, .. } = &mut *record;
            StandIns { values: &values, used, decisions }.fill_document(&mut filled);
            is_changed |=
                entries(&document.value).any(|(key, it)| !key.starts_with("x-") && filled[key] != *it);
            texts.push(yaml::to_string(&filled));
        }
        // Writing the file again would lose these tags, and keep the ports that they remove.
        if is_changed && (content.contains("!reset") || content.contains("!override")) {
            return Err(format!(
                "{} uses variables that have no value; set them in .env",
                self.tree.display(path)
            ));
        }
        Ok(if is_changed { texts.join("---\n") } else { content })
    }

    /// A base file may be generated at deployment, like an env file. A service with an image of its own can do without it.
    fn remove_missing_bases(&self, path: &Path, document: &mut Value, record: &mut Record) {
        for (name, service) in services_mut(document) {
            let Some(file) = service["extends"]["file"].as_str().map(str::to_owned) else { continue };
            let is_missing = !file.contains('$') && path.with_file_name(&file).symlink_metadata().is_err();
            if is_missing
                && service["image"].is_string()
                && let Some(fields) = service.as_object_mut()
            {
                fields.remove("extends");
                record.lacks_file = true;
                record
                    .decisions
                    .push(format!("{file} does not exist, so {name} lacks the settings that it extends"));
            }
        }
    }

    /// Returns the values of an example, or no values, in place of a required env file that is missing.
    fn replace_env_file(&self, path: &Path) -> Option<String> {
        let (mut record, name) = (self.record.borrow_mut(), path.file_name()?.to_str()?);
        if !record.env_files.contains(name) && !unset::has_marker(name) {
            return None;
        }
        record.lacks_file = true;
        let inside = path.parent().and_then(|directory| self.tree.resolve(directory)).map(|it| it.join(name));
        let example = inside.into_iter().chain([self.stack.directory.join(name)]).find_map(|path| {
            let example = variables::find_example(&path)?;
            let (content, file) = (self.tree.read(&example).ok()??, self.tree.display(&example));
            Some((variables::evaluate(&file, &content, &self.stack.values, true).ok()?, file))
        });
        let missing = self.tree.display(path);
        let Some((mut values, file)) = example else {
            record
                .decisions
                .push(format!("{missing} is not in the directory, so the app lacks its settings"));
            return Some(String::new());
        };
        record
            .decisions
            .push(format!("{missing} is not in the directory; check the example values from {file}"));
        for (name, value) in values.iter_mut().filter(|(name, it)| it.is_empty() && is_credential_name(name))
        {
            *value = self.stack.values.get(name).cloned().unwrap_or_else(|| unset::marker(name));
        }
        Some(variables::to_env_file(&values))
    }
}

impl Record {
    fn add_document(&mut self, document: &Value) {
        self.has_includes |= !document["include"].is_null();
        for (name, service) in entries(&document["services"]) {
            self.optional.extend(items(&service["profiles"]).next().map(|_| name.clone()));
            let files = items(&service["env_file"]).chain([&service["env_file"]]);
            let required = files.filter(|file| file["required"] != false);
            let paths = required.filter_map(|file| file.as_str().or(file["path"].as_str()));
            // The name may be the default of a variable, as in `${ENV_FILE:-.env}`.
            let names =
                paths.map(|path| file_name(path.rsplit(":-").next().unwrap_or(path)).trim_end_matches('}'));
            self.env_files.extend(names.map(str::to_owned));
        }
    }
}
