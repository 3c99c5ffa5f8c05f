//! Sends the small files of a folder in batches.

use std::cell::Cell;
use std::fs::File;
use std::io::{self, Read as _};
use std::os::unix::fs::MetadataExt as _;

use hearth_api::Binary;
use hearth_api::endpoints::files::UploadBatch;
use hearth_api::files::{BatchFile, BatchResult, MAX_BATCH_FILES, parse_app_share};

use super::{Item, split};
use crate::client::{ApiError, Client};
use crate::exit::{Exit, Failure};

const MAX_FILE_BYTES: u64 = 256 << 10;
/// It leaves room for the list within the server's limit.
const MAX_CONTENT_BYTES: u64 = 2 << 20;
/// On a slow disk, a full batch would keep the uploads of others waiting for too long.
const FILES_ON_SLOW_DISK: usize = 16;

pub(super) fn accepts(item: &Item) -> bool {
    item.bytes.is_some_and(|bytes| bytes <= MAX_FILE_BYTES)
        && parse_app_share(&split(&item.target).0).is_none()
}

pub(super) struct Batches<'a> {
    client: &'a Client,
    /// It grows while the server is fast.
    max_files: Cell<usize>,
}

impl<'a> Batches<'a> {
    pub(super) fn new(client: &'a Client) -> Self {
        Self { client, max_files: Cell::new(FILES_ON_SLOW_DISK) }
    }

    /// Divides items into requests. An item that no batch accepts is alone in its request.
    pub(super) fn split<'b, 'i>(&self, mut items: &'b [&'i Item]) -> impl Iterator<Item = &'b [&'i Item]> {
        std::iter::from_fn(move || {
            let mut total = 0;
            let fitting = items.iter().take(self.max_files.get()).take_while(|item| {
                total += item.bytes.unwrap_or_default();
                accepts(item) && total <= MAX_CONTENT_BYTES
            });
            let count = fitting.count().max(1);
            items.split_off(..count)
        })
    }

    /// Returns the result of each item. `None` if the batch can't be read or is refused as a whole, in which case single
    /// uploads show which files are affected.
    pub(super) async fn upload(&self, items: &[&Item]) -> Option<Vec<Result<(), Failure>>> {
        let (share, body) = (split(&items.first()?.target).0, Binary(read_body(items).ok()?));
        let began_at = self.client.now();
        let response = self.client.upload(UploadBatch { share, body }).await;
        let is_fast = self.client.now().duration_since(began_at).as_secs() < 2;
        self.max_files
            .update(|files| if is_fast { (2 * files).min(MAX_BATCH_FILES) } else { FILES_ON_SLOW_DISK });
        match response {
            Ok(results) => Some(results.items.into_iter().map(to_result).collect()),
            Err(Failure { exit: exit @ (Exit::Unreachable | Exit::NotAllowed), message, .. }) => {
                Some(items.iter().map(|_| Err(Failure::new(exit, message.clone()))).collect())
            }
            Err(_) => None,
        }
    }
}

fn read_body(items: &[&Item]) -> io::Result<Vec<u8>> {
    let (mut list, mut contents) = (Vec::new(), Vec::new());
    for item in items {
        let file = File::open(&item.local)?;
        let modified = file.metadata()?.mtime();
        let bytes = file.take(MAX_FILE_BYTES + 1).read_to_end(&mut contents)?;
        if bytes as u64 > MAX_FILE_BYTES {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        list.push(BatchFile { path: split(&item.target).1, bytes, modified });
    }
    Ok([serde_json::to_vec(&list)?, vec![b'\n'], contents].concat())
}

fn to_result(result: BatchResult) -> Result<(), Failure> {
    result.error.map_or(Ok(()), |message| Err(Failure::new(ApiError::exit_for(result.code), message)))
}
