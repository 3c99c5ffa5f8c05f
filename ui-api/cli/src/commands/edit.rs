//! `hearth edit`: edits an object in the user's editor.
//!
//! If the saved text is invalid, the editor opens again with each problem above its line. Changes that others made
//! meanwhile are merged by field. After a failure the text stays in its file.
//!
//! Only comments inside a compose file are kept, since that is stored as text and the YAML around it is generated.

use clap::Args;
use hearth_meta::Problem;
use http::Method;
use serde_json::{Value, json};

use super::backup::WritableFolders;
use super::diff::{change_lines, preview_change};
use super::rollback::undo_hint;
use crate::client::{ApiObject, Client, ClientError, JSON};
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::manifest::Manifest;
use crate::output::{Output, prompt};
use crate::resource::{Target, parse_one};

mod buffer;
mod merge;
mod editor;

use buffer::Buffer;
pub(super) use buffer::editable_fields;
pub(crate) use editor::is_open as is_editor_open;
pub(super) use editor::open as open_editor;

/// Retries of a write while others change the status or other fields.
const MAX_ATTEMPTS: usize = 10;

/// Edit a resource in your editor.
///
/// Shows the changes before applying them. Errors appear as comments above the affected lines.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth edit app/photos\n  hearth edit app/photos --editor 'code --wait'\n  hearth edit app/photos --yes"
)]
pub(super) struct Edit {
    /// App name, or any resource as KIND/NAME.
    #[arg(required = true, value_name = "KIND/NAME", add = complete::objects())]
    object: Vec<String>,
    /// Editor to use [default: $VISUAL, then $EDITOR, then vi].
    #[arg(long, value_name = "COMMAND")]
    editor: Option<String>,
    /// Apply without confirmation.
    #[arg(long)]
    yes: bool,
}

struct EditSession<'a> {
    target: &'a Target,
    client: &'a Client,
    /// The base of the three-way merge: the object when it was opened. After a conflict it has the others' value of that
    /// field, so that saving again overrides it.
    base: Value,
    buffer: Buffer,
}

/// The result of checking the saved text.
enum CheckResult {
    Unchanged,
    Valid {
        /// The merged object to write.
        desired: Value,
        /// The editable fields on the server at the time of the merge.
        theirs: Value,
    },
    Invalid(Vec<Problem>),
}

pub(super) async fn run(args: Edit, client: &Client, out: &Output) -> Outcome {
    let target = parse_one(&args.object, client.namespace())?;
    if target.kind.is_secret {
        let message =
            format!("{target} cannot be edited, because editors can leave copies of the secret on disk");
        return Err(Failure::usage(message).hint("use `hearth apply -f -`"));
    }
    let object = client.get_existing(&target).await?.json;
    let buffer = Buffer::create(&target, &object)?;
    let mut session = EditSession { target: &target, client, base: buffer::editable_fields(&object), buffer };
    match session.run(&args, out).await {
        Ok(exit) => {
            session.buffer.remove();
            Ok(exit)
        }
        Err(failure) => {
            out.message(&format!("your edits are saved in {}", session.buffer.path().display()));
            Err(failure)
        }
    }
}

impl EditSession<'_> {
    async fn run(&mut self, args: &Edit, out: &Output) -> Outcome {
        loop {
            editor::open(args.editor.clone(), self.buffer.path().to_owned()).await?;
            let is_changed = self.buffer.read()?;
            if !is_changed {
                return match self.buffer.problems() {
                    [] => Ok(self.report_unchanged(out)),
                    problems => Err(unresolved(problems)),
                };
            }
            match self.check().await? {
                CheckResult::Unchanged => return Ok(self.report_unchanged(out)),
                CheckResult::Invalid(problems) => {
                    problems.iter().for_each(|problem| out.message(&problem.to_string()));
                    self.buffer.add_problems(problems)?;
                }
                CheckResult::Valid { desired, theirs } => {
                    return self.apply(args, desired, theirs, out).await;
                }
            }
        }
    }

    fn report_unchanged(&self, out: &Output) -> Exit {
        out.record(self.target, "unchanged");
        out.note(&format!("{}: nothing was changed", self.target));
        Exit::Done
    }

    /// Merges the saved text with the current object and validates the result with a dry run.
    async fn check(&mut self) -> Result<CheckResult, Failure> {
        let namespace = self.target.namespace.as_deref().unwrap_or_default();
        let manifest = match Manifest::parse(self.buffer.text(), namespace) {
            Ok(manifest) => manifest,
            Err(problems) => return Ok(CheckResult::Invalid(problems)),
        };
        if manifest.target.path() != self.target.path() {
            let message = format!(
                "cannot be changed while editing {}; use `hearth apply` to create other resources",
                self.target
            );
            return Ok(CheckResult::Invalid(vec![manifest.locate(Problem::new("metadata.name", message))]));
        }
        let current = self.client.get_existing(self.target).await?.json;
        let (mine, theirs) = (buffer::editable_fields(&manifest.value), buffer::editable_fields(&current));
        if self.base == mine {
            return Ok(CheckResult::Unchanged);
        }
        let merged = merge::three_way(&self.base, &mine, &theirs);
        if !merged.conflicts.is_empty() {
            let locate = |conflict: &merge::Conflict| {
                manifest.locate(Problem::new(&conflict.field, conflict.message()))
            };
            let problems = merged.conflicts.iter().map(locate).collect();
            // Saving again confirms the user's value. Other changes are merged again, since the text does not have them.
            self.base = merge::rebase(&self.base, &mine, &theirs);
            return Ok(CheckResult::Invalid(problems));
        }
        let desired = buffer::with_edited_fields(&current, &merged.value);
        let path =
            format!("{}?fieldManager=hearth-edit&fieldValidation=Strict&dryRun=All", self.target.path());
        match self.client.send(Method::PUT, &path, JSON, &desired).await {
            Ok(_) => Ok(CheckResult::Valid { desired, theirs }),
            // Only the status changed since the read; `apply` retries in that case.
            Err(ClientError::Api(api_error)) if api_error.code == 409 => {
                Ok(CheckResult::Valid { desired, theirs })
            }
            Err(ClientError::Api(api_error)) if !api_error.problems.is_empty() => Ok(CheckResult::Invalid(
                api_error.problems.into_iter().map(|problem| manifest.locate(problem)).collect(),
            )),
            Err(ClientError::Api(api_error)) if [400, 422].contains(&api_error.code) => {
                Ok(CheckResult::Invalid(vec![manifest.locate(Problem::new("", api_error.message))]))
            }
            Err(error) => Err(error.into()),
        }
    }

    async fn apply(&self, args: &Edit, mut desired: Value, theirs: Value, out: &Output) -> Outcome {
        let change = preview_change(self.target, &buffer::editable_fields(&desired), self.client).await?;
        change_lines(&change, out).iter().for_each(|line| out.line(line));
        if !args.yes {
            prompt::confirm("this applies the changes", "add --yes to apply without confirmation", out)
                .await?;
        }
        let edited = buffer::editable_fields(&desired);
        for _ in 0..MAX_ATTEMPTS {
            let path = format!("{}?fieldManager=hearth-edit&fieldValidation=Strict", self.target.path());
            match self.client.send(Method::PUT, &path, JSON, &desired).await {
                Err(ClientError::Api(api_error)) if api_error.code == 409 => {}
                result => {
                    let written = ApiObject::from(result?);
                    let generation = written.metadata.generation.unwrap_or(1);
                    out.record_fields(
                        self.target,
                        json!({ "result": "changed", "differences": change.differences }),
                    );
                    out.line(&format!("{} changed (generation {generation})", self.target));
                    if let Some(undo_hint) = undo_hint(self.target, self.client, &desired.into(), &written) {
                        out.note(&undo_hint);
                    }
                    let writable = WritableFolders::of(Some(&ApiObject::from(theirs)), &written);
                    writable.ask_about_backups(args.yes, self.client, out).await;
                    return Ok(Exit::Done);
                }
            }
            let current = self.client.get_existing(self.target).await?.json;
            if buffer::editable_fields(&current) != theirs {
                let message = format!("{} was changed by someone else at the same time", self.target);
                return Err(Failure::new(Exit::Conflict, message).hint("edit it again to merge the changes"));
            }
            desired = buffer::with_edited_fields(&current, &edited);
        }
        Err(Failure::new(
            Exit::Conflict,
            format!("{} changes too often; gave up after {MAX_ATTEMPTS} attempts", self.target),
        ))
    }
}

fn unresolved(problems: &[Problem]) -> Failure {
    let details = problems.iter().map(ToString::to_string).collect();
    let is_conflict = problems.iter().any(|problem| problem.message.code() == Some("ChangedMeanwhile"));
    let exit = if is_conflict { Exit::Conflict } else { Exit::Rejected };
    Failure::new(exit, "the file was saved with unresolved problems; nothing was changed")
        .with_details(details)
}
