//! Keeps the uploads to a share link within its limits.
//!
//! Three things count toward a link's limits: the finished files in its status, the full size of each running upload, and the
//! bytes that paused uploads have left on the disk. Paused uploads are found by their filenames, so they still count after
//! a restart.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use axum::http::StatusCode;
use hearth_backends::BackendError;
use hearth_backends::files::{FileInfo, FilePath, FileRef};
use hearth_kinds::ShareLink;
use hearth_meta::{Text, Timestamp, text};
use hearth_wire::ApiError;

use super::visits::Visit;
use crate::auth::limits::rate_limited;
use crate::files::links::Refusal;
use crate::http::files::progress;
use crate::http::files::share::OpenShare;

/// Empty files use up a disk too.
const MAX_FILES: u64 = 10_000;
const MAX_PAUSED_PER_LINK: usize = 100;
const MAX_RUNNING_PER_LINK: usize = 4;
pub(super) const MAX_RUNNING: usize = 16;
/// After this long, a paused upload gives its space back to the link. The agent deletes it after a week in any case.
const ABANDONED_AFTER_SECONDS: i64 = 24 * 3600;
const RETRY: Duration = Duration::from_secs(5);

#[derive(Default)]
pub(super) struct Quotas {
    /// The full size of each running upload, by the name of its partial file.
    running: Mutex<HashMap<String, u64>>,
    /// Held while an upload is admitted, so that no paused upload resumes while it is counted or deleted.
    admission: tokio::sync::Mutex<()>,
}

/// The part of a link's limits that one request holds until this is dropped.
pub(super) struct Reservation {
    quotas: Arc<Quotas>,
    name: String,
}

/// The start of the names of a link's partial files.
pub(super) fn prefix(visit: &Visit) -> String {
    format!("link-{}-", visit.link.uid())
}

fn link_full(message: Text) -> ApiError {
    ApiError::new(StatusCode::PAYLOAD_TOO_LARGE, "LinkFull", message)
}

impl Quotas {
    fn running(&self) -> MutexGuard<'_, HashMap<String, u64>> {
        self.running.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Admits a request that writes to `part`, for a file of `bytes` in total.
    pub(super) async fn reserve(
        self: &Arc<Self>,
        (share, visit): (&OpenShare, &Visit),
        part: &FileRef,
        bytes: u64,
    ) -> Result<Reservation, ApiError> {
        let (name, prefix, _turn) = (part.path.name(), prefix(visit), self.admission.lock().await);
        let mut running = self.running().clone();
        // Read after the reservations: an upload gives up its reservation only after the status has counted it.
        let link = share.store().by_uid(visit.link.uid()).ok_or(Refusal::Revoked)?;
        let status = link.status_of::<ShareLink>().cloned().unwrap_or_default();
        let is_server_busy = running.len() >= MAX_RUNNING;
        running.retain(|other, _| other.starts_with(&prefix));
        if is_server_busy || running.len() >= MAX_RUNNING_PER_LINK || running.contains_key(name) {
            return Err(rate_limited(text!(LinkTooManyUploads, "too many uploads are in progress"), RETRY));
        }
        let is_paused =
            |other: &str| other.starts_with(&prefix) && other != name && !running.contains_key(other);
        let paused = list_paused(share, part, is_paused).await.map_err(|_| Refusal::Unavailable)?;
        let sizes = running.values().chain(paused.iter().map(|file| &file.bytes));
        let total =
            sizes.fold(status.received_bytes.saturating_add(bytes), |sum, size| sum.saturating_add(*size));
        let files = status.received_files + (running.len() + paused.len()) as u64;
        if total > visit.spec.max_bytes.unwrap_or_default() || files >= MAX_FILES {
            return Err(link_full(text!(
                LinkUploadLimitReached,
                "this file exceeds the link's upload limit; ask for a new link"
            )));
        }
        if paused.len() >= MAX_PAUSED_PER_LINK {
            return Err(link_full(text!(
                LinkTooManyPausedUploads,
                "this link has too many unfinished uploads; try again tomorrow, or ask for a new link"
            )));
        }
        self.running().insert(name.to_owned(), bytes);
        Ok(Reservation { quotas: self.clone(), name: name.to_owned() })
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        self.quotas.running().remove(&self.name);
    }
}

/// Lists the paused uploads next to `part`, and deletes those that were abandoned.
async fn list_paused(
    share: &OpenShare,
    part: &FileRef,
    is_paused: impl Fn(&str) -> bool,
) -> Result<Vec<FileInfo>, BackendError> {
    let directory = part.at(FilePath::uploads());
    let age = |file: &FileInfo| {
        Timestamp::from_second(file.modified).map_or(0, |time| share.store().age_of(time).as_secs())
    };
    let listing = crate::files::list_all(share.backends.files.as_ref(), &directory, usize::MAX).await?;
    let mut files = listing.unwrap_or_default().entries;
    files.retain(|it| !progress::is_record(&it.name) && is_paused(&it.name));
    let (abandoned, paused): (Vec<_>, Vec<_>) =
        files.into_iter().partition(|file| age(file) > ABANDONED_AFTER_SECONDS);
    for file in abandoned {
        discard(share, &directory.at(directory.path.join(&file.name)?)).await?;
    }
    Ok(paused)
}

/// Deletes a partial file and the record of its progress.
pub(super) async fn discard(share: &OpenShare, part: &FileRef) -> Result<(), BackendError> {
    progress::remove(share, part).await?;
    share.backends.file_changes.remove(part).await
}
