//! Limits that protect the server against hostile files.

/// Size of a file. The largest of 2,000 published compose files has 106 kB.
pub(crate) const MAX_BYTES: usize = 1 << 20;

/// Nesting of lists and mappings. Published files stay under 12.
pub(crate) const MAX_DEPTH: usize = 100;

/// Size of a file after expanding aliases, as its number of values plus a share for long texts (see [`weight`]). A
/// file of [`MAX_BYTES`] without aliases does not reach it.
pub(crate) const MAX_WEIGHT: usize = 400_000;

/// Size of a project after aliases, `extends` and merges are expanded. The largest published file has a tenth of it.
pub(crate) const MAX_PROJECT_WEIGHT: usize = 100_000;

/// Total size of the intermediate results of merging the files and documents of a project.
pub(crate) const MAX_MERGED_WEIGHT: usize = 10 * MAX_PROJECT_WEIGHT;

/// Entries that all services of a project may have together in one field, such as `volumes` or `links`.
pub(crate) const MAX_ENTRIES: usize = 10_000;

/// The weight of a text for [`MAX_WEIGHT`].
pub(crate) const fn weight(bytes: usize) -> usize {
    1 + bytes / 32
}

/// Services of a project. Published files have up to 30; some checks compare all pairs.
pub(crate) const MAX_SERVICES: usize = 1_000;

/// Files read for a project, including repeated reads.
pub(crate) const MAX_FILES_READ: usize = 200;

/// Bytes read for a project, and bytes that interpolation may create.
pub(crate) const MAX_PROJECT_BYTES: usize = 16 << 20;

/// Ports of a file after expanding ranges. Telephony and relay servers need about half of this.
pub(crate) const MAX_PORTS: usize = 35_000;

/// Documents of a file.
pub(crate) const MAX_DOCUMENTS: usize = 1_000;
