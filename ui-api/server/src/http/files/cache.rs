//! [`Cache`]: what was made of people's files, and can be made again.
//!
//! Each value is kept in one of a fixed number of files, chosen by the hash of its key. So they need neither a list nor a
//! clean-up. A file begins with the checksum of key and value, so one that is half written counts as absent.

use std::io::Write as _;
use std::path::PathBuf;

use hearth_engine::private_file;
use sha2::{Digest, Sha256};

/// The files among which a value may be. With one, the photos of a large folder would keep displacing each other.
const CHOICES: usize = 4;
const CHECKSUM_BYTES: usize = 32;

#[derive(Clone)]
pub(super) struct Cache {
    directory: PathBuf,
    slots: u16,
}

impl Cache {
    pub(super) fn new(directory: PathBuf, slots: u16) -> Self {
        Self { directory, slots }
    }

    pub(super) async fn find(&self, key: &str) -> Option<Vec<u8>> {
        let (slots, key) = (self.slots_of(key), key.to_owned());
        let find = move || slots.iter().find_map(|slot| read(slot, &key));
        tokio::task::spawn_blocking(find).await.ok().flatten()
    }

    /// Replaces the key's former value, or else the oldest. Without room on the disk, the value is made again next time.
    pub(super) async fn save(&self, key: &str, value: &[u8]) {
        let (slots, directory) = (self.slots_of(key), self.directory.clone());
        let (key, value) = (key.to_owned(), value.to_vec());
        let save = move || {
            let written_at = |slot: &&PathBuf| slot.metadata().and_then(|it| it.modified()).ok();
            let own = slots.iter().find(|slot| read(slot, &key).is_some());
            let slot = own.or_else(|| slots.iter().min_by_key(written_at)).unwrap_or(&slots[0]);
            std::fs::create_dir_all(directory)?;
            let mut file = private_file::open(slot)?;
            file.set_len(0)?;
            file.write_all(&checksum(&key, &value))?;
            file.write_all(&value)
        };
        drop(tokio::task::spawn_blocking(save).await);
    }

    fn slots_of(&self, key: &str) -> [PathBuf; CHOICES] {
        let hash = Sha256::digest(key);
        std::array::from_fn(|choice| {
            let number = u16::from_be_bytes([hash[2 * choice], hash[2 * choice + 1]]);
            self.directory.join((number % self.slots).to_string())
        })
    }
}

fn checksum(key: &str, value: &[u8]) -> [u8; CHECKSUM_BYTES] {
    Sha256::new().chain_update(Sha256::digest(key)).chain_update(value).finalize().into()
}

fn read(slot: &std::path::Path, key: &str) -> Option<Vec<u8>> {
    let content = std::fs::read(slot).ok()?;
    let (sum, value) = content.split_at_checked(CHECKSUM_BYTES)?;
    (sum == checksum(key, value)).then(|| value.to_vec())
}

#[cfg(test)]
mod tests {
    #[tokio::test]
    async fn displaced_or_torn_value_is_absent() {
        let folder = tempfile::tempdir().unwrap();
        let cache = super::Cache::new(folder.path().to_owned(), 1);
        cache.save("first", b"a longer value").await;
        cache.save("second", b"value").await;
        assert_eq!((cache.find("first").await, cache.find("second").await), (None, Some(b"value".to_vec())));
        let slot = folder.path().join("0");
        let content = std::fs::read(&slot).unwrap();
        std::fs::write(&slot, &content[..content.len() - 1]).unwrap();
        assert_eq!(cache.find("second").await, None);
    }
}
