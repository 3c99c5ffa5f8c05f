//! Encodes file contents as base64 in the JSON calls between Hearth's server and its privileged agent.
//!
//! By default, serde writes bytes as an array of numbers, which is about four times their size.

use std::collections::BTreeMap;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD as BASE64;
use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::instance_files::{MountedFile, MountedFiles};

/// File contents by path.
type Files = BTreeMap<String, Vec<u8>>;

/// A wrapper that serializes the file contents in `T` as base64 strings.
#[derive(Clone)]
pub struct Base64<T>(pub T);

impl Serialize for Base64<Vec<u8>> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&BASE64.encode(&self.0))
    }
}

impl Serialize for Base64<Files> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        encode_files(&self.0).serialize(serializer)
    }
}

impl Serialize for Base64<Option<Files>> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.as_ref().map(encode_files).serialize(serializer)
    }
}

fn encode_files(files: &Files) -> BTreeMap<&String, String> {
    files.iter().map(|(path, bytes)| (path, BASE64.encode(bytes))).collect()
}

impl<'de> Deserialize<'de> for Base64<Vec<u8>> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        BASE64.decode(String::deserialize(deserializer)?).map(Self).map_err(D::Error::custom)
    }
}

impl<'de> Deserialize<'de> for Base64<Files> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let files = BTreeMap::<String, Base64<Vec<u8>>>::deserialize(deserializer)?;
        Ok(Self(files.into_iter().map(|(path, Base64(bytes))| (path, bytes)).collect()))
    }
}

impl<'de> Deserialize<'de> for Base64<Option<Files>> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Self(Option::<Base64<Files>>::deserialize(deserializer)?.map(|files| files.0)))
    }
}

impl Serialize for MountedFiles {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let files = self.files.iter().map(|file| (BASE64.encode(&file.bytes), file.mode, file.uid, file.gid));
        (&self.instance, &self.container, Vec::from_iter(files)).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for MountedFiles {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (instance, container, files): (_, _, Vec<_>) = Deserialize::deserialize(deserializer)?;
        let files =
            files.into_iter().map(|(Base64(bytes), mode, uid, gid)| MountedFile { bytes, mode, uid, gid });
        Ok(Self { instance, container, files: files.collect() })
    }
}

/// Encodes the arguments of a call whose body is not JSON as one segment of a URL's path.
pub fn to_segment(arguments: &impl Serialize) -> String {
    BASE64.encode(serde_json::to_vec(arguments).expect("they are only strings and numbers"))
}

/// Decodes the output of [`to_segment`].
pub fn from_segment<T: DeserializeOwned>(segment: &str) -> Option<T> {
    serde_json::from_slice(&BASE64.decode(segment).ok()?).ok()
}
