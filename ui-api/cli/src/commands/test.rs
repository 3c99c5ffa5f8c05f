//! `hearth test`: runs the test cases of a folder on a simulated machine, for packagers and CI.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use hearth_charts::package::PACKAGE_FILE;
use hearth_simulation::cases::{self, CaseFile, Check, Outcome, Suite, SuiteError};

use super::why::answer_why;
use crate::exit::{Exit, Failure, Outcome as CommandOutcome};
use crate::output::{Output, caret, text_diff};

mod change;
mod junit;
mod markdown;
mod report;

/// Test apps on a simulated machine.
///
/// Runs all test cases in a directory against a simulated server, in virtual time. Does not need Docker, a running
/// server or root. If there are no cases, it applies all manifests, waits until they are ready, and checks that
/// applying them again changes nothing.
#[derive(Debug, Args)]
#[command(before_help = "Examples:\n  \
 hearth test photos/                       run its cases, or apply its manifests\n  \
 hearth test . --base ../main --strict     preview a pull request\n  \
 hearth test photos/ --check crash-anywhere --check idempotent\n  \
 hearth test photos/ --junit report.xml --filter restart\n  \
 hearth test photos/cases.yaml -o story    print everything that happened")]
pub(super) struct Test {
    /// Directory with test cases and manifests, or a single case file.
    #[arg(value_name = "DIR")]
    dir: PathBuf,
    /// Also simulate the change from this earlier checkout, and report its effects.
    #[arg(long, value_name = "DIR")]
    base: Option<PathBuf>,
    /// Treat likely mistakes as errors. With --base, also fail on risks to data, wider access and new warnings, unless
    /// the change accepts them in the file .hearth-accept.
    #[arg(long)]
    strict: bool,
    /// Run this extra check on every case; can be repeated.
    #[arg(long, value_enum, value_name = "CHECK")]
    check: Vec<CheckArg>,
    /// Random seed for ordering concurrent operations [default: each case's own seed].
    #[arg(long, value_name = "NUMBER")]
    seed: Option<u64>,
    /// Run only cases whose name contains this text.
    #[arg(long, value_name = "TEXT")]
    filter: Option<String>,
    /// Also write the result as JUnit XML.
    #[arg(long, value_name = "FILE")]
    junit: Option<PathBuf>,
    /// Also write the result as Markdown, for a pull request.
    #[arg(long, value_name = "FILE")]
    markdown: Option<PathBuf>,
    /// Record each resource's states and all changes to the machine in FILE.out next to each case file. Later runs are
    /// compared with this record.
    #[arg(long, conflicts_with_all = ["seed", "filter"])]
    accept: bool,
    /// Output format: text, story (a full timeline) or json.
    #[arg(short, long, value_enum, default_value_t, value_name = "FORMAT")]
    output: Format,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum CheckArg {
    /// Applying all objects again changes nothing.
    Idempotent,
    /// A crash at any moment after the last edit leads to the same result.
    CrashAnywhere,
    /// A restart during the case leads to the same result.
    Restart,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum Format {
    #[default]
    Text,
    Story,
    Json,
}

/// Fails if any file is invalid, before anything runs.
pub(super) fn run(args: &Test, out: &Output) -> CommandOutcome {
    let base = args.base.as_deref().map(|base| change::Base::read(base, &args.dir)).transpose()?;
    let declaring_files = base.as_ref().map(|base| base.declaring_files(&args.dir)).unwrap_or_default();
    let (mut suite, mut warnings) = match read_suite(args, declaring_files) {
        Ok(read) => read,
        Err(error) => {
            if let Some(path) = &args.junit {
                write(path, &junit::invalid_suite(&args.dir, &error))?;
            }
            if let Some(path) = &args.markdown {
                write(path, &markdown::invalid_suite(&error))?;
            }
            return Err(suggest_package_test(suite_failure(error), &args.dir));
        }
    };
    warnings.iter().for_each(|warning| out.message(&format!("warning: {warning}")));
    if let Some(text) = &args.filter {
        suite.files.iter_mut().for_each(|file| file.cases.retain(|case| case.name.contains(text.as_str())));
        suite.files.retain(|file| !file.cases.is_empty());
        if suite.files.is_empty() {
            return Err(Failure::usage(format!(
                "no case in {} has a name that contains {text:?}",
                args.dir.display()
            )));
        }
    }
    let mut outcomes = run_cases(args, &suite, out)?;
    add_warnings(outcomes.iter().flat_map(|it| &it.warnings).map(ToString::to_string), &mut warnings, out);
    let mut findings = None;
    if let Some(base) = &base {
        let (outcome, found) = base.preview(args, &suite.objects);
        print(args, &outcome, out);
        if args.output != Format::Json {
            found.iter().flat_map(|found| change::lines(found)).for_each(|line| out.line(&line));
        }
        add_warnings(found.iter().flat_map(|found| base.describe_unused(found)), &mut warnings, out);
        if suite.files.iter().all(|file| file.path != outcome.file) {
            suite.files.push(CaseFile { path: outcome.file.clone(), cases: Vec::new() });
        }
        outcomes.push(outcome);
        findings = found;
    }
    if let Some(path) = &args.junit {
        let text = junit::report(&suite.files, &outcomes, |outcome| repeat_command(args, outcome));
        write(path, &text)?;
    }
    if let Some(path) = &args.markdown {
        write(path, &markdown::report(&outcomes, findings.as_deref(), &warnings))?;
    }
    if args.output == Format::Json {
        let mut document = report::json(&outcomes);
        if let Some(findings) = &findings {
            document["effects"] = change::json(findings);
        }
        if !warnings.is_empty() {
            document["warnings"] = warnings.into();
        }
        out.json(&document);
        out.note(&report::totals(&outcomes));
    } else {
        out.line(&report::totals(&outcomes));
    }
    Ok(exit_of(&outcomes))
}

/// Prints and keeps the warnings that are not known yet.
fn add_warnings(found: impl Iterator<Item = String>, warnings: &mut Vec<String>, out: &Output) {
    for warning in found {
        if !warnings.contains(&warning) {
            out.message(&format!("warning: {warning}"));
            warnings.push(warning);
        }
    }
}

/// Returns the suite and its warnings. With `--strict`, likely mistakes make it invalid.
fn read_suite(args: &Test, declaring_files: BTreeSet<String>) -> Result<(Suite, Vec<String>), SuiteError> {
    let suite = Suite::read_after(&args.dir, declaring_files)?;
    let mistakes = suite.objects.lint();
    if args.strict && !mistakes.is_empty() {
        return Err(SuiteError::Invalid(mistakes, suite.texts));
    }
    let mut warnings: Vec<String> = suite.warnings.iter().chain(&mistakes).map(ToString::to_string).collect();
    warnings.extend(cases::warnings::on_acceptance(&suite.objects).iter().map(ToString::to_string));
    // Cases create the Secrets that they need.
    if suite.is_without_cases || args.base.is_some() {
        warnings.extend(cases::missing_secrets(&suite.objects).keys().map(|key| {
            let name = cases::change::display_name(key);
            format!(
                "{name} is not in these files and must exist on the server; the test uses placeholder values"
            )
        }));
    }
    Ok((suite, warnings))
}

fn run_cases(args: &Test, suite: &Suite, out: &Output) -> Result<Vec<Outcome>, Failure> {
    let checks = checks(args, suite);
    let mut outcomes = Vec::new();
    for file in &suite.files {
        let mut records = Vec::new();
        for case in &file.cases {
            let results = cases::run(&file.path, case, args.seed, &checks, answer_why);
            for outcome in &results {
                print(args, outcome, out);
            }
            if let Some(outcome) = results.first() {
                let lines: String = outcome.record.iter().map(|line| format!("{line}\n")).collect();
                records.push(format!("# {}\n{lines}", case.name));
            }
            outcomes.extend(results);
        }
        // The record covers all cases of a file, with their own seeds.
        if args.seed.is_none() && args.filter.is_none() {
            outcomes.extend(compare_record(args, &file.path, &records.join("\n"), out)?);
        }
    }
    Ok(outcomes)
}

fn exit_of(outcomes: &[Outcome]) -> Exit {
    if outcomes.iter().all(|outcome| outcome.failure.is_none()) { Exit::Done } else { Exit::Differs }
}

/// Runs the cases in a thread of their own, because each starts a runtime and the caller may be in one.
pub(super) fn run_on_thread(args: &Test, out: &Output) -> CommandOutcome {
    on_thread(|| run(args, out))
}

/// For `hearth package test`: applies the objects of each package on a machine of its own.
pub(super) fn run_packages(packages: &[(PathBuf, Vec<serde_json::Value>)], out: &Output) -> CommandOutcome {
    on_thread(|| {
        let mut outcomes = Vec::new();
        for (folder, objects) in packages {
            let manifests: Vec<String> = objects.iter().map(hearth_charts::yaml::to_string).collect();
            let case = cases::suite::package_case(folder, &manifests.join("---\n")).map_err(suite_failure)?;
            let command = format!("hearth package test {}", quoted(&folder.display().to_string()));
            for outcome in cases::run(folder, &case, None, &[], answer_why) {
                report::lines(&outcome, &command).iter().for_each(|line| out.line(line));
                outcomes.push(outcome);
            }
        }
        out.add_fields(report::json(&outcomes));
        out.line(&report::totals(&outcomes));
        Ok(exit_of(&outcomes))
    })
}

fn on_thread(run: impl FnOnce() -> CommandOutcome + Send) -> CommandOutcome {
    let done = std::thread::scope(|scope| scope.spawn(run).join());
    done.unwrap_or_else(|_| Err(Failure::new(Exit::Bug, "the cases were interrupted by an internal error")))
}

fn checks(args: &Test, suite: &Suite) -> Vec<Check> {
    let mut checks: Vec<Check> = args
        .check
        .iter()
        .map(|check| match check {
            CheckArg::Idempotent => Check::Idempotent,
            CheckArg::CrashAnywhere => Check::CrashAnywhere,
            CheckArg::Restart => Check::Restart,
        })
        .collect();
    if suite.is_without_cases {
        checks.push(Check::Idempotent);
    }
    checks.sort();
    checks.dedup();
    checks
}

fn print(args: &Test, outcome: &Outcome, out: &Output) {
    let lines = report::lines(outcome, &repeat_command(args, outcome));
    match args.output {
        Format::Json => {}
        Format::Text => lines.iter().for_each(|line| out.line(line)),
        Format::Story => {
            let (first, rest) = lines.split_first().expect("every outcome has a line");
            out.line(first);
            outcome.timeline.iter().for_each(|line| out.line(&format!("      {line}")));
            rest.iter().for_each(|line| out.line(line));
        }
    }
}

/// Compares the summaries of all objects and the writes to the machine with the record next to the case file,
/// or saves them there.
fn compare_record(args: &Test, file: &Path, current: &str, out: &Output) -> Result<Option<Outcome>, Failure> {
    let path = cases::suite::record_path(file);
    if file.is_dir() {
        return Ok(None);
    }
    if args.accept {
        if std::fs::read_to_string(&path).ok().as_deref() != Some(current) {
            write(&path, current)?;
            out.note(&format!("Updated {}", path.display()));
        }
        return Ok(None);
    }
    let mut outcome = Outcome::of_record(file, &path);
    match std::fs::read_to_string(&path) {
        Ok(record) if record == current => {}
        Ok(record) => {
            let lines = text_diff::changed_lines(&record, current);
            outcome.fail(&path, format!("the result differs from the record:\n{}", lines.join("\n")));
        }
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
        Err(error) => outcome.fail(&path, format!("the record cannot be read: {error}")),
    }
    print(args, &outcome, out);
    Ok(Some(outcome))
}

/// The command that repeats a case, or accepts a changed record.
fn repeat_command(args: &Test, outcome: &Outcome) -> String {
    let mut words = vec!["hearth test".to_owned()];
    if outcome.is_record {
        // Only this file, because the records of others may be outdated too.
        words.push(quoted(&outcome.file.display().to_string()));
        words.push("--accept".into());
        return words.join(" ");
    }
    words.push(quoted(&args.dir.display().to_string()));
    if let Some(base) = args.base.as_ref().filter(|_| outcome.case == change::CASE) {
        words.push(format!("--base {} --seed {}", quoted(&base.display().to_string()), outcome.seed));
        words.extend(args.strict.then(|| "--strict".to_owned()));
        return words.join(" ");
    }
    let (name, check) = match outcome.check {
        Some(check) => (outcome.case.as_str(), Some(check)),
        None => (outcome.name.as_str(), None),
    };
    // With `=`, because the name may begin with a hyphen.
    words.push(format!("--filter={}", in_quotes(name)));
    words.push(format!("--seed {}", outcome.seed));
    words.extend(check.map(|check| format!("--check {}", check.word())));
    words.join(" ")
}

/// Quotes a path for the shell if necessary, and prevents that it is taken for an option.
fn quoted(path: &str) -> String {
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || "/._-+:@%=,".contains(letter);
    let path = if path.starts_with('-') { format!("./{path}") } else { path.to_owned() };
    if !path.is_empty() && path.chars().all(is_plain) { path } else { in_quotes(&path) }
}

fn in_quotes(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\\''"))
}

fn write(path: &Path, text: &str) -> Result<(), Failure> {
    std::fs::write(path, text).map_err(|error| {
        Failure::new(Exit::Rejected, format!("{} cannot be written: {error}", path.display()))
    })
}

/// The folder that `hearth import` writes is a package, which has no objects to apply.
fn suggest_package_test(failure: Failure, dir: &Path) -> Failure {
    if !dir.join(PACKAGE_FILE).is_file() {
        return failure;
    }
    failure.hint(format!(
        "this is a package; test it with `hearth package test {}`",
        quoted(&dir.display().to_string())
    ))
}

fn suite_failure(error: SuiteError) -> Failure {
    match error {
        SuiteError::Unreadable(path, error) => {
            let exit =
                if error.kind() == std::io::ErrorKind::NotFound { Exit::NotFound } else { Exit::Rejected };
            Failure::new(exit, format!("{} cannot be read: {error}", path.display()))
        }
        SuiteError::Empty(path) => {
            Failure::new(Exit::Rejected, format!("{} contains no test cases or manifests", path.display()))
                .hint("add an app manifest or a test case; see `hearth test --help`")
        }
        SuiteError::Invalid(mut problems, texts) => {
            problems.sort_by(|a, b| (&a.file, a.position).cmp(&(&b.file, b.position)));
            let text = |problem: &hearth_meta::Problem| {
                problem.file.as_ref().and_then(|file| texts.get(file)).map_or("", String::as_str)
            };
            let details = problems.iter().flat_map(|problem| caret::show(problem, text(problem))).collect();
            Failure::new(Exit::Rejected, caret::count(&problems, "nothing was run")).with_details(details)
        }
    }
}
