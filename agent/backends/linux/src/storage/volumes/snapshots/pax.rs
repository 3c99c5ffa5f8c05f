//! An entry in the POSIX tar format, with the records that GNU tar uses for attributes and sparse files.
//!
//! The records are read and written here because their values may contain any byte, including line breaks.

use std::io::{self, Read, Write};
use std::ops::Range;
use std::str::FromStr;

use hearth_backends::archive::owner_and_mode;
use hearth_trees::walk::{Kind, Node, without_holes};
use rustix::fs::Timespec;
use tar::{EntryType, Header};

const PATH: &[u8] = b"path";
const LINK: &[u8] = b"linkpath";
const MODIFIED: &[u8] = b"mtime";
const SPARSE_LENGTH: &[u8] = b"GNU.sparse.size";
const SPARSE_COUNT: &[u8] = b"GNU.sparse.numblocks";
const SPARSE_MAP: &[u8] = b"GNU.sparse.map";
const ATTRIBUTE: &[u8] = b"SCHILY.xattr.";

/// The bytes that are escaped in the name of an attribute.
const ESCAPES: [(&[u8], &[u8]); 2] = [(b"%", b"%25"), (b"=", b"%3D")];

/// Appends the records of an entry, then the entry itself.
pub(super) fn append(
    archive: &mut tar::Builder<impl Write>,
    node: &Node,
    content: impl Read,
) -> io::Result<()> {
    let kind = match node.kind {
        Kind::Directory => EntryType::Directory,
        Kind::File { .. } => EntryType::Regular,
        Kind::Symlink(_) => EntryType::Symlink,
        Kind::HardLink(_) => EntryType::Link,
        Kind::Pipe => EntryType::Fifo,
    };
    let records = records(node);
    archive.append(&header(node, EntryType::XHeader, records.len() as u64), records.as_slice())?;
    archive.append(&header(node, kind, node.content_bytes()), content)
}

fn header(node: &Node, kind: EntryType, size: u64) -> Header {
    let mut header = Header::new_ustar();
    header.set_entry_type(kind);
    header.set_size(size);
    header.set_uid(node.owner.0.into());
    header.set_gid(node.owner.1.into());
    header.set_mode(node.mode);
    header.set_cksum();
    header
}

fn records(node: &Node) -> Vec<u8> {
    let modified = format!("{}.{:09}", node.modified.tv_sec, node.modified.tv_nsec);
    let mut records = vec![record(PATH, &node.path), record(MODIFIED, modified.as_bytes())];
    match &node.kind {
        Kind::Symlink(target) | Kind::HardLink(target) => records.push(record(LINK, target)),
        Kind::File { length, extents } if node.content_bytes() != *length => {
            // GNU tar ends the file at the last extent, so an empty one follows.
            let pairs =
                extents.iter().map(|extent| format!("{},{}", extent.start, extent.end - extent.start));
            let pairs = Vec::from_iter(pairs.chain([format!("{length},0")]));
            records.push(record(SPARSE_LENGTH, length.to_string().as_bytes()));
            records.push(record(SPARSE_COUNT, pairs.len().to_string().as_bytes()));
            records.push(record(SPARSE_MAP, pairs.join(",").as_bytes()));
        }
        _ => {}
    }
    for (name, value) in &node.attributes {
        records.push(record(&[ATTRIBUTE, &replace(name, ESCAPES)].concat(), value));
    }
    records.concat()
}

/// `LENGTH KEY=VALUE\n`, where the length counts its own digits.
fn record(key: &[u8], value: &[u8]) -> Vec<u8> {
    let digits = |number: usize| number.ilog10() as usize + 1;
    let rest = key.len() + value.len() + " =\n".len();
    let length = rest + digits(rest + digits(rest));
    [length.to_string().as_bytes(), b" ", key, b"=", value, b"\n"].concat()
}

/// The inverse of [`append`]; `None` if the entry is invalid.
pub(super) fn parse(records: &[u8], header: &Header) -> Option<Node> {
    let records = parse_records(records)?;
    let find = |key| records.iter().find(|(found, _)| *found == key).map(|(_, value)| *value);
    let length = header.entry_size().ok()?;
    let kind = match (header.entry_type(), find(SPARSE_MAP)) {
        (EntryType::Directory, _) => Kind::Directory,
        (EntryType::Regular, None) => Kind::File { length, extents: without_holes(length) },
        (EntryType::Regular, Some(map)) => {
            Kind::File { length: number(find(SPARSE_LENGTH)?)?, extents: parse_extents(map)? }
        }
        (EntryType::Symlink, _) => Kind::Symlink(find(LINK)?.to_vec()),
        (EntryType::Link, _) => Kind::HardLink(find(LINK)?.to_vec()),
        (EntryType::Fifo, _) => Kind::Pipe,
        _ => return None,
    };
    let (owner, mode) = owner_and_mode(header)?;
    let (seconds, nanoseconds) = split_once(find(MODIFIED)?, b'.')?;
    let modified = Timespec { tv_sec: number(seconds)?, tv_nsec: number(nanoseconds)? };
    let attributes = records.iter().filter_map(|(key, value)| {
        let name = replace(key.strip_prefix(ATTRIBUTE)?, ESCAPES.map(|(plain, escaped)| (escaped, plain)));
        Some((name, value.to_vec()))
    });
    Some(Node { path: find(PATH)?.to_vec(), kind, owner, mode, modified, attributes: attributes.collect() })
}

fn parse_records(mut rest: &[u8]) -> Option<Vec<(&[u8], &[u8])>> {
    let mut records = Vec::new();
    while !rest.is_empty() {
        let (length, _) = split_once(rest, b' ')?;
        let (record, next) = rest.split_at_checked(number(length)?)?;
        records.push(split_once(record.get(length.len() + 1..)?.strip_suffix(b"\n")?, b'=')?);
        rest = next;
    }
    Some(records)
}

fn parse_extents(map: &[u8]) -> Option<Vec<Range<u64>>> {
    let numbers: Vec<u64> = map.split(|byte| *byte == b',').map(number).collect::<Option<_>>()?;
    let pairs = numbers.as_chunks::<2>().0.iter().filter(|[_, length]| *length > 0);
    pairs.map(|&[start, length]| Some(start..start.checked_add(length)?)).collect()
}

fn number<T: FromStr>(digits: &[u8]) -> Option<T> {
    str::from_utf8(digits).ok()?.parse().ok()
}

fn split_once(bytes: &[u8], separator: u8) -> Option<(&[u8], &[u8])> {
    let at = bytes.iter().position(|byte| *byte == separator)?;
    Some((&bytes[..at], &bytes[at + 1..]))
}

fn replace(mut rest: &[u8], pairs: [(&[u8], &[u8]); 2]) -> Vec<u8> {
    let mut replaced = Vec::new();
    while let Some(first) = rest.get(..1) {
        let (from, to) = pairs.into_iter().find(|(from, _)| rest.starts_with(from)).unwrap_or((first, first));
        replaced.extend(to);
        rest = &rest[from.len()..];
    }
    replaced
}

#[cfg(test)]
mod tests {
    #[test]
    fn record_of_any_length_is_read_back() {
        for value in (0..1100).map(|length| vec![b'\n'; length]) {
            let record = super::record(b"k", &value);
            assert_eq!(super::parse_records(&record), Some(vec![(&b"k"[..], &value[..])]));
        }
    }
}
