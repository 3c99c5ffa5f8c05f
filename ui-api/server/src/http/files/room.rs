//! Decides whether a disk has room for an upload.
//!
//! An upload that is admitted reserves the bytes that it still has to write. Otherwise, several uploads that fit only one by
//! one would all start, and fill the disk before any of them is complete.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use hearth_backends::files::{FilePath, FileRef};

use super::share::OpenShare;

/// An upload keeps its reservation for this long between two pieces.
const PAUSE_LIMIT: Duration = Duration::from_secs(30);

/// The reservations of all uploads. Clones share them.
#[derive(Clone, Default)]
pub(super) struct Reservations(Arc<Mutex<HashMap<UploadKey, Entry>>>);

/// The UID of the Share or App, and the name of the partial file.
type UploadKey = (String, String);

struct Entry {
    device: Option<u64>,
    bytes: u64,
    /// On the monotonic clock; absent while a request is writing.
    expires_at: Option<Duration>,
}

/// Dropping it frees the room, unless the upload was paused.
pub(super) struct Reservation {
    all: Reservations,
    key: UploadKey,
}

/// One upload, and what its disk can take.
pub(super) struct Room<'a> {
    pub(super) share: &'a OpenShare,
    pub(super) part: &'a FileRef,
    /// The size of the whole file.
    pub(super) bytes: u64,
}

impl Room<'_> {
    fn key(&self) -> UploadKey {
        (self.share.uid().to_owned(), self.part.path.name().to_owned())
    }

    async fn find_device(&self) -> Option<u64> {
        let top = self.share.identify(&self.part.at(FilePath::default())).await;
        top.ok().flatten().map(|id| id.device)
    }

    /// A file must neither fill the disk for all others nor cause a purge of the recycle bins. If the room is unknown, the
    /// writing decides.
    pub(super) async fn is_lacking(&self, reserved: u64) -> bool {
        let files = &self.share.backends.files;
        let Ok(space) = files.shared_space(self.part).await else { return false };
        if !space.risks_purge(self.bytes.saturating_add(reserved)) {
            return false;
        }
        let Ok(part) = files.inspect(self.part).await else { return false };
        let rest = self.bytes.saturating_sub(part.map_or(0, |it| it.bytes));
        let needed = rest.saturating_add(reserved);
        rest > 0
            && (needed > space.free_bytes
                || space.risks_purge(needed) && files.has_deleted_files(self.part).await == Ok(true))
    }
}

impl Reservations {
    fn lock(&self) -> MutexGuard<'_, HashMap<UploadKey, Entry>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether the upload would be refused now.
    pub(super) async fn lacks_room(&self, room: &Room<'_>) -> bool {
        let device = room.find_device().await;
        let reserved = reserved_by_others(&mut self.lock(), room, device);
        room.is_lacking(reserved).await
    }

    /// Admits a request that continues an upload at `offset`, unless the rest does not fit beside the other uploads.
    pub(super) async fn reserve(&self, room: &Room<'_>, offset: u64) -> Option<Reservation> {
        let device = room.find_device().await;
        loop {
            let reserved = reserved_by_others(&mut self.lock(), room, device);
            if room.is_lacking(reserved).await {
                self.release(room);
                return None;
            }
            let mut entries = self.lock();
            // Another upload may have been admitted while the disk was measured.
            if reserved_by_others(&mut entries, room, device) <= reserved {
                let bytes = room.bytes.saturating_sub(offset);
                entries.insert(room.key(), Entry { device, bytes, expires_at: None });
                return Some(Reservation { all: self.clone(), key: room.key() });
            }
        }
    }

    pub(super) fn release(&self, room: &Room<'_>) {
        self.lock().remove(&room.key());
    }
}

/// The bytes that the upload must leave to others. An upload that has been admitted leaves none.
fn reserved_by_others(entries: &mut HashMap<UploadKey, Entry>, room: &Room<'_>, device: Option<u64>) -> u64 {
    let now = room.share.store().clock().elapsed();
    entries.retain(|_, entry| entry.expires_at.is_none_or(|end| now < end));
    if entries.contains_key(&room.key()) {
        return 0;
    }
    let on_disk = entries.values().filter(|entry| entry.device == device);
    on_disk.fold(0, |sum, entry| sum.saturating_add(entry.bytes))
}

impl Reservation {
    pub(super) fn shrink_to(&self, bytes: u64) {
        if let Some(entry) = self.all.lock().get_mut(&self.key) {
            entry.bytes = bytes;
        }
    }

    /// Keeps the room for the upload's next piece. `now` is on the monotonic clock.
    pub(super) fn pause(self, now: Duration) {
        if let Some(entry) = self.all.lock().get_mut(&self.key) {
            entry.expires_at = Some(now + PAUSE_LIMIT);
        }
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        let mut entries = self.all.lock();
        if entries.get(&self.key).is_some_and(|entry| entry.expires_at.is_none()) {
            entries.remove(&self.key);
        }
    }
}
