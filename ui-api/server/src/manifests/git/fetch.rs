//! Reads a branch through the agent, and decrypts the Secrets of its commit.

use std::collections::BTreeMap;
use std::sync::Arc;

use hearth_backends::git::{GitEntry, GitError, GitRemote, Head};
use hearth_backends::git_keys::SopsFormat;
use hearth_backends::{BackendError, Backends};
use hearth_engine::{Key, Store};
use hearth_kinds::core::Secret;
use hearth_kinds::git_remote::GitUrl;
use hearth_kinds::{GitSource, GitSourceSpec, GitSourceStatus, SYSTEM};
use hearth_meta::{Reason, Text, text};

use super::Checkout;
use crate::loader::{self, Entry, FileTree};
use crate::manifests::objects::Declarations;
use crate::manifests::source::Source;

/// Why the newest commit is unknown, or cannot be used at present.
#[derive(Clone, Debug)]
pub(super) struct Failure {
    pub(super) reason: Reason,
    pub(super) message: Text,
}

impl From<BackendError> for Failure {
    fn from(error: BackendError) -> Self {
        let reason = match error {
            BackendError::ApprovalRequired(_) => Reason::ApprovalRequired,
            _ => Reason::GitFetchFailed,
        };
        Self { reason, message: Text::detail(error.message()) }
    }
}

impl From<GitError> for Failure {
    fn from(error: GitError) -> Self {
        Self { reason: Reason::GitFetchFailed, message: error.text() }
    }
}

pub(super) struct Fetcher {
    store: Store,
    backends: Backends,
    /// The commit that was loaded last, unless a file of it could not be decrypted. A key may be imported later.
    loaded: Option<String>,
    /// Plaintext by ciphertext, since each decryption starts a sandbox.
    decrypted: BTreeMap<String, String>,
}

impl Fetcher {
    pub(super) fn new(store: &Store, backends: &Backends) -> Self {
        Self { store: store.clone(), backends: backends.clone(), loaded: None, decrypted: BTreeMap::new() }
    }

    /// Makes the next fetch load the commit even if it is the same.
    pub(super) fn forget_commit(&mut self) {
        self.loaded = None;
    }

    /// Reads the public keys, which an admin needs before the first fetch can succeed.
    pub(super) async fn read_keys(&self, url: &str, status: &mut GitSourceStatus) -> Result<(), Failure> {
        let keys = &self.backends.git_keys;
        status.age_recipient = Some(keys.age_recipient().await?);
        let is_ssh = GitUrl::parse(url).is_ok_and(|url| url.is_ssh);
        status.public_key = if is_ssh { Some(keys.deploy_key(url).await?) } else { None };
        Ok(())
    }

    pub(super) fn remote(
        &self,
        source: &GitSource,
        pinned_key: Option<&String>,
    ) -> Result<GitRemote, Failure> {
        let spec = &source.spec;
        let mut values = match &spec.credentials {
            Some(name) => self.read_credentials(name)?,
            None => BTreeMap::new(),
        };
        Ok(GitRemote {
            uid: source.metadata.uid.clone().unwrap_or_default(),
            url: spec.url.clone(),
            branch: spec.branch.clone(),
            username: values.remove("username"),
            token: values.remove("token").or_else(|| values.remove("password")),
            ca_certificate: values.remove("ca.crt"),
            host_key: spec.host_key.as_ref().or(pinned_key).cloned(),
        })
    }

    fn read_credentials(&self, name: &str) -> Result<BTreeMap<String, String>, Failure> {
        let secret = self.store.get(&Key::new("Secret", SYSTEM, name));
        let Some(secret) = secret.and_then(|it| serde_json::from_value::<Secret>(it.to_value()).ok()) else {
            let message = text!(
                GitCredentialsMissing,
                "The Secret {name} does not exist in the namespace system; connect the repository again with its access token"
            );
            return Err(Failure { reason: Reason::GitFetchFailed, message });
        };
        // A file that a Secret was made from usually ends with a line break.
        let to_text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim_end().to_owned();
        Ok(secret.data.into_iter().flatten().map(|(key, value)| (key, to_text(&value.0))).collect())
    }

    pub(super) async fn poll(&self, remote: &GitRemote) -> Result<Head, Failure> {
        Ok(self.backends.git.poll(remote).await??)
    }

    pub(super) fn has_loaded(&self, commit: &str) -> bool {
        self.loaded.as_deref() == Some(commit)
    }

    /// Fetches and loads the newest commit of the branch.
    pub(super) async fn fetch(
        &mut self,
        remote: &GitRemote,
        spec: &GitSourceSpec,
        source: &Source,
    ) -> Result<Checkout, Failure> {
        let commit = self.backends.git.fetch(remote).await??;
        let subdirectory = spec.subdirectory();
        let mut files = FileTree::from_iter(commit.files.into_iter().map(|(name, entry)| match entry {
            GitEntry::File(bytes) => (name, Entry::File(bytes)),
            GitEntry::Symlink(target) => (name, Entry::Symlink(target)),
            GitEntry::Unreadable(reason) => (name, Entry::Unreadable(reason)),
        }));
        let is_decrypted = self.decrypt(&mut files, &subdirectory).await?;
        let declaring_files = source.declaring_files(&self.store);
        let load = crate::blocking::run(move || {
            let options =
                loader::Options { subdirectory: &subdirectory, declaring_files, ..Default::default() };
            loader::load(loader::Source::Tree(&files), &options)
        });
        let loaded =
            load.await.map_err(std::io::Error::other).and_then(|loaded| loaded).map_err(|error| {
                let message = text!(
                    GitPathUnreadable,
                    "Cannot read the directory {path} in the repository; check the path: {cause}",
                    path = spec.path.as_deref().unwrap_or("."),
                    cause = Text::detail(error)
                );
                Failure { reason: Reason::CommitRejected, message }
            })?;
        self.loaded = is_decrypted.then(|| commit.head.commit.clone());
        Ok(Checkout { commit: commit.head.commit, tree: Arc::new(Declarations::new(loaded, &self.store)) })
    }

    /// Replaces encrypted manifests with their plaintext, or with why that failed. Returns whether all were decrypted.
    async fn decrypt(&mut self, files: &mut FileTree, subdirectory: &str) -> Result<bool, Failure> {
        let (mut decrypted, mut is_complete) = (BTreeMap::new(), true);
        for (name, entry) in files.iter_mut() {
            let Entry::File(bytes) = &*entry else { continue };
            let Some(encrypted) = find_ciphertext(name, bytes, subdirectory) else { continue };
            let result = match self.decrypted.get(&encrypted) {
                Some(plain) => Ok(plain.clone()),
                None => self.backends.git_keys.decrypt(&encrypted, SopsFormat::of(name)).await?,
            };
            is_complete &= result.is_ok();
            *entry = match result {
                Ok(plain) => {
                    decrypted.insert(encrypted, plain.clone());
                    Entry::Decrypted(plain.into_bytes())
                }
                Err(error) => Entry::Unreadable(error.text().to_string()),
            };
        }
        self.decrypted = decrypted;
        Ok(is_complete)
    }
}

/// The text of a manifest that SOPS has encrypted. The encrypted files of other tools have no `apiVersion`.
fn find_ciphertext(name: &str, bytes: &[u8], subdirectory: &str) -> Option<String> {
    let inside = match subdirectory {
        "" => name,
        _ => name.strip_prefix(subdirectory)?.strip_prefix('/')?,
    };
    let extension = inside.rsplit_once('.')?.1.to_ascii_lowercase();
    let is_hidden = inside.split('/').any(|part| part.starts_with('.'));
    if is_hidden || !["yaml", "yml", "json"].contains(&extension.as_str()) {
        return None;
    }
    let text = hearth_charts::text::decode(bytes).ok()?;
    (text.contains("apiVersion") && loader::is_encrypted(&text)).then_some(text)
}
