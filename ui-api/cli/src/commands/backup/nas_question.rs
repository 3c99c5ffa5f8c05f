//! Asks whether to back up a NAS folder, after a command has given an app or a user write access to it.
//!
//! The question follows the write, so it delays nothing. Without an answer, the folder's rating stays `Undecided`.

use std::collections::BTreeSet;

use hearth_api::safety::Rating;
use hearth_engine::Object;
use hearth_kinds::backup::Item;
use hearth_kinds::folder_writers::{written_by_app, written_by_share};
use hearth_kinds::paths::split_path;
use hearth_kinds::{App, Folder, Share};

use super::include::{describe_choices, save_choice};
use super::load_safety;
use crate::client::Client;
use crate::exit::Failure;
use crate::output::{Output, prompt};

/// The names of the Folders that a command may have made writable.
#[derive(Default)]
pub(in crate::commands) struct WritableFolders(BTreeSet<String>);

impl WritableFolders {
    /// `before` is `None` if the object was created.
    pub(in crate::commands) fn of(before: Option<&Object>, after: &Object) -> Self {
        let mut folders = Self::default();
        folders.add(before, after);
        folders
    }

    pub(in crate::commands) fn add(&mut self, before: Option<&Object>, after: &Object) {
        let known = before.map(list_writable).unwrap_or_default();
        self.0.extend(list_writable(after).difference(&known).map(|name| (*name).to_owned()));
    }

    /// Prompts on a terminal unless `is_unattended`, and otherwise prints the commands that decide. The change itself is
    /// saved already, so a failure here doesn't fail the command.
    pub(in crate::commands) async fn ask_about_backups(
        self,
        is_unattended: bool,
        client: &Client,
        out: &Output,
    ) {
        if self.0.is_empty() {
            return;
        }
        // Only admins can read the ratings.
        let Ok(safety) = Box::pin(load_safety(client)).await else { return };
        for undecided in safety.items.iter().filter(|item| item.rating == Rating::Undecided) {
            let item = &undecided.item;
            let Ok(Item::Folder { namespace, name }) = item.parse() else { continue };
            if !self.0.contains(&name) {
                continue;
            }
            out.message(&format!("{item} is on a NAS, and files that are saved there are not backed up"));
            let can_ask = !is_unattended && prompt::is_interactive(out);
            let answer = if can_ask { read_choice(out).await.ok().flatten() } else { None };
            if let Some(is_included) = answer {
                match save_choice(&namespace, &name, is_included, client, out).await {
                    Ok(()) => continue,
                    Err(failure) => out.message(&format!("cannot save your choice: {}", failure.message)),
                }
            }
            out.message(&format!("  {}", describe_choices(item)));
        }
    }
}

/// A Folder on a Disk counts too, because the app that writes to it may have been created first.
fn list_writable(object: &Object) -> BTreeSet<&str> {
    let of_app = object.spec_of::<App>().into_iter().flat_map(written_by_app);
    let of_share = object.spec_of::<Share>().and_then(written_by_share);
    let disk = object.spec_of::<Folder>().and_then(|spec| split_path(spec.path.as_deref()?));
    of_app.chain(of_share).chain(disk.map(|_| object.name())).collect()
}

/// `None` postpones the decision. Neither choice is the default, because the folder may hold terabytes or the only copy.
async fn read_choice(out: &Output) -> Result<Option<bool>, Failure> {
    loop {
        out.message(
            "Back up the whole folder, including its existing files? [y/n, or Enter to decide later]",
        );
        match prompt::read_line().await?.trim().to_lowercase().as_str() {
            "" => return Ok(None),
            "y" | "yes" => return Ok(Some(true)),
            "n" | "no" => return Ok(Some(false)),
            _ => {}
        }
    }
}
