//! Base64 in calls. As an array of numbers, a file would be four times its size.

use std::collections::BTreeMap;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD as BASE64;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::NewDataDir;

/// The contents of files, by path.
pub struct Files(pub BTreeMap<String, Vec<u8>>);

impl Serialize for Files {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(path, bytes)| (path, BASE64.encode(bytes))))
    }
}

impl<'de> Deserialize<'de> for Files {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let files = BTreeMap::<String, Decoded>::deserialize(deserializer)?;
        Ok(Self(files.into_iter().map(|(path, Decoded(bytes))| (path, bytes)).collect()))
    }
}

struct Decoded(Vec<u8>);

impl<'de> Deserialize<'de> for Decoded {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        BASE64.decode(String::deserialize(deserializer)?).map(Self).map_err(D::Error::custom)
    }
}

pub(super) mod mounted_files {
    use hearth_backends::volumes::{MountedFile, MountedFiles};

    use super::{BASE64, Decoded, Deserialize, Deserializer, Engine, Serialize, Serializer};

    pub(crate) fn serialize<S: Serializer>(all: &MountedFiles, serializer: S) -> Result<S::Ok, S::Error> {
        let files = all.files.iter().map(|file| (BASE64.encode(&file.bytes), file.mode, file.uid, file.gid));
        (&all.instance, &all.container, Vec::from_iter(files)).serialize(serializer)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<MountedFiles, D::Error> {
        let (instance, container, files): (_, _, Vec<_>) = Deserialize::deserialize(deserializer)?;
        let files =
            files.into_iter().map(|(Decoded(bytes), mode, uid, gid)| MountedFile { bytes, mode, uid, gid });
        Ok(MountedFiles { instance, container, files: files.collect() })
    }
}

impl NewDataDir {
    /// Encodes it as one segment of a URL's path.
    pub fn to_segment(&self) -> String {
        BASE64.encode(serde_json::to_vec(self).expect("it has only strings and numbers"))
    }

    pub fn from_segment(segment: &str) -> Option<Self> {
        serde_json::from_slice(&BASE64.decode(segment).ok()?).ok()
    }
}
