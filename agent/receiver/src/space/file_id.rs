//! The names of a repository's files. Nothing else of a request ever becomes part of a path.

use std::fmt;
use std::path::PathBuf;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Config,
    Data,
    Index,
    Keys,
    Locks,
    Snapshots,
}

impl Kind {
    pub(super) const ALL: [Self; 6] =
        [Self::Config, Self::Data, Self::Index, Self::Keys, Self::Locks, Self::Snapshots];

    pub(crate) fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.name() == text)
    }

    fn name(self) -> &'static str {
        match self {
            Self::Config => "config",
            Self::Data => "data",
            Self::Index => "index",
            Self::Keys => "keys",
            Self::Locks => "locks",
            Self::Snapshots => "snapshots",
        }
    }

    /// The directories of its files, as in a local repository of restic.
    pub(super) fn directories(self) -> Vec<PathBuf> {
        match self {
            Self::Config => vec![PathBuf::new()],
            Self::Data => (0..=u8::MAX).map(|byte| format!("data/{byte:02x}").into()).collect(),
            other => vec![other.name().into()],
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FileId {
    pub(super) kind: Kind,
    /// The SHA-256 of its content, except for the one file `config`.
    name: String,
}

impl FileId {
    /// Reads `config` or `KIND/HASH`.
    pub(crate) fn parse(path: &str) -> Option<Self> {
        let (kind, name) = path.split_once('/').unwrap_or((path, path));
        Self::new(Kind::parse(kind)?, name)
    }

    pub(super) fn new(kind: Kind, name: &str) -> Option<Self> {
        let is_valid = match kind {
            Kind::Config => name == kind.name(),
            _ => name.len() == 64 && name.bytes().all(|digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f')),
        };
        is_valid.then(|| Self { kind, name: name.to_owned() })
    }

    pub(crate) fn name(&self) -> &str {
        &self.name
    }

    pub(super) fn path(&self) -> PathBuf {
        match self.kind {
            Kind::Config => self.name.as_str().into(),
            Kind::Data => ["data", &self.name[..2], &self.name].iter().collect(),
            other => [other.name(), &self.name].iter().collect(),
        }
    }
}

/// As a part of one file name.
impl fmt::Display for FileId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.kind.name(), self.name)
    }
}
