//! Sorts and paginates directory listings for the web file manager.
//!
//! Directories come first, and names are in natural order, so that `img2` precedes `img10`. A page continues after the
//! position of the previous page's last entry, so entries that appear or disappear meanwhile shift no others.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::FileInfo;

/// Numbers in names are padded with zeros to this width for sorting.
const NUMBER_WIDTH: usize = 12;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Order {
    #[default]
    Name,
    Modified,
    Size,
    /// By the time at which a photo or video was taken. Only Hearth's server process knows those times, so the file
    /// backend treats this as `Modified`.
    Taken,
}

/// A place in a sorted listing. It stays valid when its entry is removed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    is_directory: bool,
    /// The entry's time or size, depending on the order.
    number: i64,
    name: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Page {
    /// The previous page's [`Listing::next`].
    pub after: Option<Position>,
    /// The number of further entries to skip.
    pub offset: usize,
    /// At most [`Page::MAX_ENTRIES`] are returned.
    pub limit: usize,
    pub order: Order,
    pub is_descending: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing {
    pub entries: Vec<FileInfo>,
    pub total: usize,
    /// The number of links, special files and names that are not UTF-8.
    pub skipped: usize,
    /// Where the next page begins. `None` on the last page.
    pub next: Option<Position>,
}

impl From<Vec<FileInfo>> for Listing {
    fn from(entries: Vec<FileInfo>) -> Self {
        Self { total: entries.len(), entries, ..Self::default() }
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}/{}", self.is_directory, self.number, self.name)
    }
}

impl FromStr for Position {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (is_directory, rest) = text.split_once('/').ok_or(())?;
        let (number, name) = rest.split_once('/').ok_or(())?;
        let (is_directory, number) = (is_directory.parse().map_err(drop)?, number.parse().map_err(drop)?);
        Ok(Self { is_directory, number, name: name.to_owned() })
    }
}

impl Page {
    /// Each page reads the whole directory, so pages are large. Even with the longest names, one fits into a response of
    /// the agent.
    pub const MAX_ENTRIES: usize = 16_000;

    /// Sorts all entries, directories first, and keeps those of this page.
    pub fn select(&self, all: Listing) -> Listing {
        self.select_by(all, |entry| match self.order {
            Order::Name => 0,
            Order::Modified | Order::Taken => entry.modified,
            Order::Size => entry.bytes.cast_signed(),
        })
    }

    /// Like [`Page::select`], but sorts by the value that `number` returns for each entry, and then by name.
    pub fn select_by(&self, all: Listing, number: impl Fn(&FileInfo) -> i64) -> Listing {
        // The first part of the key puts directories first, also in descending order.
        let key = |is_directory: bool, number: i64, name: &str| {
            (is_directory == self.is_descending, number, sort_key(name))
        };
        let compare = |one: &SortKey, other: &SortKey| {
            if self.is_descending { other.cmp(one) } else { one.cmp(other) }
        };
        let start = self.after.as_ref().map(|after| key(after.is_directory, after.number, &after.name));
        let keyed = all.entries.into_iter().map(|it| (key(it.is_directory, number(&it), &it.name), it));
        let mut rest =
            Vec::from_iter(keyed.filter(|(key, _)| start.as_ref().is_none_or(|it| compare(key, it).is_gt())));
        let end = self.offset.saturating_add(self.limit.min(Self::MAX_ENTRIES));
        let has_more = rest.len() > end;
        if has_more {
            rest.select_nth_unstable_by(end, |(one, _), (other, _)| compare(one, other));
            rest.truncate(end);
        }
        rest.sort_unstable_by(|(one, _), (other, _)| compare(one, other));
        let next = rest.last().filter(|_| has_more).map(|((_, number, _), last)| Position {
            is_directory: last.is_directory,
            number: *number,
            name: last.name.clone(),
        });
        let entries = rest.into_iter().skip(self.offset).map(|(_, entry)| entry).collect();
        Listing { entries, next, total: all.total, skipped: all.skipped }
    }
}

type SortKey = (bool, i64, Vec<u8>);

/// Ignores case, and puts `2` before `10`. The name itself follows, so that no two keys are equal.
fn sort_key(name: &str) -> Vec<u8> {
    let (lower, mut key) = (name.to_lowercase(), Vec::with_capacity(2 * (name.len() + NUMBER_WIDTH)));
    for chunk in lower.as_bytes().chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit()) {
        if chunk[0].is_ascii_digit() {
            key.resize(key.len() + NUMBER_WIDTH.saturating_sub(chunk.len()), b'0');
        }
        key.extend_from_slice(chunk);
    }
    key.push(0);
    key.extend_from_slice(name.as_bytes());
    key
}

#[cfg(test)]
mod tests {
    use super::{FileInfo, Order, Page};

    fn entry(number: u64) -> FileInfo {
        let (name, is_directory) = (format!("IMG_{number}"), number.is_multiple_of(7));
        FileInfo { name, is_directory, bytes: number % 5, modified: 0, version: String::new() }
    }

    #[test]
    fn changes_between_pages_skip_and_repeat_no_other_entry() {
        for (order, is_descending) in [(Order::Name, false), (Order::Name, true), (Order::Size, true)] {
            let mut all = Vec::from_iter((100..140).map(entry));
            let mut page = Page { limit: usize::MAX, order, is_descending, ..Page::default() };
            let expected = page.select(all.clone().into()).entries;
            page.limit = 3;
            let mut seen = Vec::new();
            for round in 0..50 {
                let listing = page.select(all.clone().into());
                all.retain(|it| Some(it) != listing.entries.last());
                all.push(entry(if round % 2 == 0 { round } else { 1000 + round }));
                seen.extend(listing.entries.into_iter().filter(|it| expected.contains(it)));
                let Some(next) = listing.next else { break };
                page.after = Some(next.to_string().parse().unwrap());
            }
            assert_eq!(seen, expected);
        }
    }
}
