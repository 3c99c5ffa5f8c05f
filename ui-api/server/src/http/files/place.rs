//! Finds the place of a new file, and of a deleted one in the trash, so that none is ever overwritten.

use hearth_api::files::IfExists;
use hearth_backends::files::{FilePath, FileRef, MAX_NAME_BYTES, name_taken};
use hearth_wire::ApiError;

use super::refusal;
use super::share::OpenShare;

/// How Samba begins the name of a second file with the same path in a bin.
const VERSION_PREFIX: &str = "Copy #";
const MAX_NUMBER: u32 = 1000;

/// The path itself if it is free, and otherwise one with the first free name that `numbered` gives.
async fn find_free(
    share: &OpenShare,
    at: &FileRef,
    numbered: impl Fn(u32) -> String,
) -> Result<FilePath, ApiError> {
    let (parent, mut path) = (at.path.parent().unwrap_or_default(), at.path.clone());
    for number in 1..=MAX_NUMBER {
        if share.find(&at.at(path.clone())).await?.is_none() {
            return Ok(path);
        }
        path = parent.join(&numbered(number)).map_err(refusal)?;
    }
    Err(refusal(name_taken(at.path.name())))
}

/// `before` and `after` with as much of `name` between them as fits.
fn fit(before: &str, name: &str, after: &str) -> String {
    let room = MAX_NAME_BYTES.saturating_sub(before.len() + after.len());
    format!("{before}{}{after}", &name[..name.floor_char_boundary(room)])
}

/// Where something new is put. A file that it replaces gives way only once the new one is complete.
pub(super) struct Place {
    /// It is free.
    pub(super) first: FileRef,
    replaced: Option<FileRef>,
}

impl Place {
    pub(super) async fn find(
        share: &OpenShare,
        to: &FileRef,
        if_exists: IfExists,
        is_directory: bool,
    ) -> Result<Self, ApiError> {
        let name = to.path.name();
        let replaced = match (if_exists, share.find(to).await?) {
            (_, None) => return Ok(Self { first: to.clone(), replaced: None }),
            (IfExists::KeepBoth, _) => None,
            (IfExists::Replace, Some(old)) if !old.is_directory && !is_directory => {
                check_replaceable(share)?;
                Some(to.clone())
            }
            _ => return Err(refusal(name_taken(name))),
        };
        let (stem, ending) =
            name.split_at(name.rfind('.').filter(|at| *at > 0 && !is_directory).unwrap_or(name.len()));
        let free =
            find_free(share, to, |number| fit("", stem, &format!(" ({}){ending}", number + 1))).await?;
        Ok(Self { first: to.at(free), replaced })
    }

    /// To be called once the new file is at `first`. Returns its final path.
    pub(super) async fn settle(self, share: &OpenShare) -> Result<FilePath, ApiError> {
        let Some(old) = self.replaced else { return Ok(self.first.path) };
        move_to_trash(share, &old).await?;
        share.backends.file_changes.rename(&self.first, &old.path).await.map_err(refusal)?;
        Ok(old.path)
    }
}

pub(super) fn check_replaceable(share: &OpenShare) -> Result<(), ApiError> {
    let message =
        "this folder has no recycle bin, so nothing is replaced; keep both, or delete the old file first";
    share.has_trash.then_some(()).ok_or_else(|| ApiError::bad_request(message))
}

/// Returns its path in the trash, which is its old one unless that is taken.
pub(super) async fn move_to_trash(share: &OpenShare, at: &FileRef) -> Result<FilePath, ApiError> {
    let (changes, mut path) = (&share.backends.file_changes, FilePath::trash());
    let mut names = at.path.names().peekable();
    while let Some(name) = names.next() {
        let place = at.at(path.join(name).map_err(refusal)?);
        // A file that was deleted earlier may have the name of a directory on the way.
        let is_open = names.peek().is_some() && share.find(&place).await?.is_none_or(|it| it.is_directory);
        let numbered = |number| fit(&format!("{VERSION_PREFIX}{number} of "), name, "");
        path = if is_open { place.path } else { find_free(share, &place, numbered).await? };
    }
    changes.create_directory(&at.at(path.parent().unwrap_or_default())).await.map_err(refusal)?;
    changes.rename(at, &path).await.map_err(refusal)?;
    Ok(path)
}

/// The name of a file before it went to the trash.
pub(super) fn original_name(name: &str) -> &str {
    let parts = name.strip_prefix(VERSION_PREFIX).and_then(|rest| rest.split_once(" of "));
    parts
        .filter(|(number, rest)| number.parse::<u32>().is_ok() && !rest.is_empty())
        .map_or(name, |(_, rest)| rest)
}
