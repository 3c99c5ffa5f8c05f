//! Compares our models of random compose files with the output of Docker Compose.
//!
//! - `$HEARTH_COMPOSE_PROGRAM`: the Docker Compose program.
//! - `$HEARTH_FUZZ_COUNT`: number of files, 300 by default.
//! - `$HEARTH_FUZZ_SEED`: the printed seed of an earlier run, to repeat it.
//! - `$HEARTH_FUZZ_KEEP`: a folder for files with differences.
//! - `$HEARTH_FUZZ_KIND`: only `layered`, `generated` or `mutated` files.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::Mutex;

use hearth_charts::compose::{ConfigRequest, config};
use serde_json::Value;

use crate::corpus::{Case, cases};
use crate::oracle::difference;

pub(crate) mod random;
mod generate;
mod layered;
mod mutate;

use random::Random;

/// Files by name. `compose.yml` comes first, then `override.yml` and `third.yml` if they exist.
pub(crate) type Project = BTreeMap<String, String>;

fn setting(name: &str) -> Option<u64> {
    std::env::var(name).ok()?.parse().ok()
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_matches_docker_compose_for_generated_files() {
    let program = std::env::var_os("HEARTH_COMPOSE_PROGRAM").expect("HEARTH_COMPOSE_PROGRAM is set");
    let clock =
        || std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).map_or(1, |t| t.as_secs());
    let seed = setting("HEARTH_FUZZ_SEED").unwrap_or_else(clock);
    let count = setting("HEARTH_FUZZ_COUNT").unwrap_or(300);
    println!("seed {seed}, {count} files");
    let (published, _) = cases();
    let differences = Mutex::new(Vec::new());
    let same: Mutex<(u64, BTreeMap<String, u64>)> = Mutex::default();
    std::thread::scope(|scope| {
        for thread in 0..2 {
            let (published, differences, same, program) =
                (&published, &differences, &same, Path::new(&program));
            scope.spawn(move || {
                let folder = tempfile::tempdir().expect("a temporary folder");
                for number in (thread..count).step_by(2) {
                    let project = project_for(seed, number, published);
                    match compare(&project, folder.path(), program) {
                        Ok(refusal) => {
                            let mut same = same.lock().expect("no thread panics with it");
                            match refusal {
                                None => same.0 += 1,
                                Some(why) => *same.1.entry(without_names(&why)).or_default() += 1,
                            }
                        }
                        Err(message) => {
                            keep(number, &project, &message);
                            differences
                                .lock()
                                .expect("no thread panics with it")
                                .push(format!("#{number}: {message}"));
                        }
                    }
                }
            });
        }
    });
    let (accepted, refusals) = same.into_inner().expect("all threads ended");
    let refused: u64 = refusals.values().sum();
    let mut often: Vec<(&String, &u64)> = refusals.iter().collect();
    often.sort_by_key(|(_, count)| std::cmp::Reverse(**count));
    // Shows whether the generated files are rejected for the intended reasons.
    often.iter().take(12).for_each(|(why, count)| println!("{count:6} refused: {why}"));
    let differences = differences.into_inner().expect("all threads ended");
    println!("agreed on {accepted} models and {refused} refusals, {} differ", differences.len());
    let shown = differences.iter().take(40).cloned().collect::<Vec<_>>().join("\n");
    assert!(differences.is_empty(), "seed {seed}: {} of {count} differ:\n{shown}", differences.len());
}

/// Compares all compose files under `$HEARTH_COMPARE_FOLDER`, for test data that is not part of this project.
#[test]
#[ignore = "needs files that are not part of this project"]
fn matches_docker_compose_for_files_of_a_folder() {
    let [program, root] =
        ["HEARTH_COMPOSE_PROGRAM", "HEARTH_COMPARE_FOLDER"].map(|name| std::env::var_os(name).expect(name));
    let folder = tempfile::tempdir().expect("a temporary folder");
    let (mut same, mut differences, mut folders) = (0, Vec::new(), vec![Path::new(&root).to_owned()]);
    while let Some(next) = folders.pop() {
        let entries: Vec<_> =
            fs::read_dir(&next).into_iter().flatten().flatten().map(|entry| entry.path()).collect();
        folders.extend(entries.iter().filter(|path| path.is_dir()).cloned());
        let mut other_files = Project::new();
        read_folder(&next, "", &mut other_files);
        for file in
            entries.iter().filter(|path| path.extension().is_some_and(|end| end == "yml" || end == "yaml"))
        {
            let Ok(text) = fs::read_to_string(file) else { continue };
            let mut project = other_files.clone();
            project.remove("override.yml");
            project.insert("compose.yml".to_owned(), text);
            match compare(&project, folder.path(), Path::new(&program)) {
                Ok(_) => same += 1,
                Err(message) => differences.push(format!("{}: {message}", file.display())),
            }
        }
    }
    println!("agreed on {same}, {} differ", differences.len());
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

fn read_folder(folder: &Path, prefix: &str, into: &mut Project) {
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let name = format!("{prefix}{}", entry.file_name().to_string_lossy());
        if entry.path().is_dir() && prefix.len() < 60 {
            read_folder(&entry.path(), &format!("{name}/"), into);
        } else if let Ok(text) = fs::read_to_string(entry.path()) {
            into.insert(name, text);
        }
    }
}

fn project_for(seed: u64, number: u64, published: &[Case]) -> Project {
    let mut random = Random::new(seed.wrapping_mul(1_000_003).wrapping_add(number));
    let without_names = match std::env::var("HEARTH_FUZZ_KIND").as_deref() {
        Ok("layered") => 0,
        Ok("generated") => 50,
        Ok("mutated") => 99,
        _ => random.below(100),
    };
    if without_names < 30 {
        layered::project(&mut random)
    } else if published.is_empty() || without_names < 60 {
        generate::project(&mut random)
    } else {
        let case = &published[random.below(published.len())];
        let text = mutate::mutate(&mut random, &case.text);
        Project::from([("compose.yml".to_owned(), text)])
    }
}

/// An error message without names and numbers.
fn without_names(message: &str) -> String {
    let words = message.split_whitespace().filter(|word| word.chars().all(|c| c.is_ascii_alphabetic()));
    words.take(8).collect::<Vec<_>>().join(" ")
}

/// Returns `None` if both accept the file, the message if both reject it, and a difference as an error.
fn compare(project: &Project, folder: &Path, program: &Path) -> Result<Option<String>, String> {
    let mut difference = String::new();
    // Docker Compose iterates over maps in random order, so its result can change from run to run.
    for _ in 0..4 {
        match compare_once(project, folder, program) {
            Ok(same) => return Ok(same),
            Err(message) => difference = message,
        }
    }
    Err(difference)
}

fn compare_once(project: &Project, folder: &Path, program: &Path) -> Result<Option<String>, String> {
    let expected = docker_compose(project, folder, program)?.map(with_provider_types);
    match (hearth_config(project, folder), expected) {
        (Ok(actual), Ok(expected)) => match difference("", &actual, &expected) {
            None => Ok(None),
            Some(difference) => Err(difference),
        },
        (Err(_), Err(message)) => Ok(Some(message)),
        (Ok(_), Err(message)) if is_intended(&message) => Ok(Some(message)),
        (Ok(_), Err(message)) => Err(format!("only Docker Compose rejects it: {message}")),
        (Err(message), Ok(_)) => Err(format!("only Hearth rejects it: {message}")),
    }
}

/// In JSON alone, Docker Compose calls the `type` of a provider `driver`.
fn with_provider_types(mut model: Value) -> Value {
    let services = model.get_mut("services").and_then(Value::as_object_mut).into_iter().flatten();
    for provider in services.filter_map(|(_, service)| service.get_mut("provider")?.as_object_mut()) {
        if let Some(name) = provider.remove("driver") {
            provider.insert("type".into(), name);
        }
    }
    model
}

/// The message if Docker Compose crashed or did not end.
const CRASHED: &str = "crashed";

/// Whether a difference is intended. The module doc of `compose` has the reasons.
fn is_intended(message: &str) -> bool {
    message == CRASHED
        || message.contains("#extensions")
        || message.contains("mapping key \"<<\" already defined")
}

fn names(project: &Project) -> Vec<String> {
    ["compose.yml", "override.yml", "third.yml"]
        .iter()
        .filter(|name| project.contains_key(**name))
        .map(ToString::to_string)
        .collect()
}

fn hearth_config(project: &Project, folder: &Path) -> Result<Value, String> {
    let files: BTreeMap<String, Vec<u8>> =
        project.iter().map(|(name, text)| (name.clone(), text.as_bytes().to_vec())).collect();
    let folder = folder.to_string_lossy();
    let outcome = config(ConfigRequest {
        files: &files,
        names: &names(project),
        folder: &folder,
        home: None,
        project: Some("app"),
        environment: BTreeMap::from([
            ("PWD".to_owned(), folder.to_string()),
            ("SET".to_owned(), "value".to_owned()),
            ("EMPTY".to_owned(), String::new()),
        ]),
        env_files: &[],
        profiles: &["prod".to_owned()],
    });
    outcome.map_err(|problems| problems.iter().map(ToString::to_string).collect::<Vec<_>>().join(" | "))
}

#[expect(clippy::disallowed_methods, reason = "runs Docker Compose for comparison")]
fn docker_compose(project: &Project, folder: &Path, program: &Path) -> Result<Result<Value, String>, String> {
    for entry in fs::read_dir(folder).map_err(|error| error.to_string())?.flatten() {
        let path = entry.path();
        let removed = if path.is_dir() { fs::remove_dir_all(&path) } else { fs::remove_file(&path) };
        removed.map_err(|error| error.to_string())?;
    }
    for (name, text) in project {
        let path = folder.join(name);
        fs::create_dir_all(path.parent().unwrap_or(folder)).map_err(|error| error.to_string())?;
        fs::write(&path, text).map_err(|error| error.to_string())?;
    }
    // It never ends for some files.
    let mut command = Command::new("timeout");
    command
        .arg("5")
        .arg(program)
        .args(["-p", "app", "--profile", "prod", "--project-directory"])
        .arg(folder)
        .current_dir(folder);
    for name in names(project) {
        command.arg("-f").arg(folder.join(name));
    }
    command.args(["config", "--format", "json"]);
    command.env_clear().env("SET", "value").env("EMPTY", "").env("PWD", folder);
    let output = command.output().map_err(|error| format!("{}: {error}", program.display()))?;
    if !output.status.success() {
        let stderr = String::from_utf8_lossy(&output.stderr);
        let crashed = stderr.contains("goroutine ") || output.status.code() == Some(124);
        let last = stderr.lines().rfind(|line| !line.trim().is_empty()).unwrap_or_default();
        return Ok(Err(if crashed { CRASHED.to_owned() } else { last.to_owned() }));
    }
    serde_json::from_slice(&output.stdout)
        .map(Ok)
        .map_err(|error| format!("the output of Docker Compose is not JSON: {error}"))
}

fn keep(number: u64, project: &Project, message: &str) {
    let Some(folder) = std::env::var_os("HEARTH_FUZZ_KEEP") else { return };
    let folder = Path::new(&folder).join(number.to_string());
    for (name, text) in project {
        let path = folder.join(name);
        let written =
            fs::create_dir_all(path.parent().unwrap_or(&folder)).and_then(|()| fs::write(&path, text));
        if let Err(error) = written {
            println!("cannot keep {}: {error}", path.display());
        }
    }
    drop(fs::write(folder.join("difference.txt"), message));
}
