//! Validates names of containers and networks, and parses image references.
//!
//! Names become part of a request's path. One with `..` or `?` could reach another part of Docker's API, so every name is
//! checked first.

use hearth_backends::BackendError;

/// Checks the name or id of a container or network.
///
/// # Errors
/// [`BackendError::Rejected`] if Docker would not accept the name.
pub(crate) fn check_name(name: &str) -> Result<&str, BackendError> {
    let plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '.' | '-');
    if name.starts_with(|c: char| c.is_ascii_alphanumeric()) && name.chars().all(plain) {
        Ok(name)
    } else {
        Err(BackendError::Rejected(format!(
            "{name:?} is not a valid name: use letters, digits, '_', '.' and '-', and start with a letter or digit"
        )))
    }
}

/// An image reference: `name`, `name:tag`, `name@sha256:...`, `name:tag@sha256:...` or `sha256:...`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Reference<'a> {
    /// The whole reference.
    pub(crate) text: &'a str,
    /// `None` for an image id.
    pub(crate) repository: Option<&'a str>,
    pub(crate) tag: Option<&'a str>,
    /// The digest or the image id.
    pub(crate) digest: Option<&'a str>,
}

impl<'a> Reference<'a> {
    /// Parses a reference.
    ///
    /// # Errors
    /// [`BackendError::Rejected`] if it is invalid.
    pub(crate) fn parse(text: &'a str) -> Result<Self, BackendError> {
        let invalid =
            || BackendError::Rejected(format!("{text:?} is not an image reference, such as postgres:17"));
        let plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '.' | '-' | '/' | ':' | '@');
        if !text.chars().all(plain) {
            return Err(invalid());
        }
        if text.starts_with("sha256:") {
            return is_digest(text)
                .then_some(Self { text, repository: None, tag: None, digest: Some(text) })
                .ok_or_else(invalid);
        }
        let (name, digest) = text.split_once('@').map_or((text, None), |(name, digest)| (name, Some(digest)));
        // A colon before the last slash belongs to the registry's port.
        let after_path = name.rfind('/').map_or(0, |slash| slash + 1);
        let (repository, tag) = match name[after_path..].rfind(':') {
            Some(colon) => (&name[..after_path + colon], Some(&name[after_path + colon + 1..])),
            None => (name, None),
        };
        let part = |part: &str| part.starts_with(|c: char| c.is_ascii_alphanumeric()) && !part.contains("..");
        let good = repository.split('/').all(part)
            && tag.is_none_or(|tag| !tag.is_empty() && !tag.contains(':'))
            && digest.is_none_or(is_digest);
        good.then_some(Self { text, repository: Some(repository), tag, digest }).ok_or_else(invalid)
    }

    /// The repository in Docker's short form, without `docker.io/` and `library/`.
    pub(crate) fn short_repository(&self) -> Option<&'a str> {
        self.repository.map(shorten)
    }

    /// Whether Docker could take it for the prefix of an image id, as it does if no image has this name.
    pub(crate) fn could_be_id_prefix(&self) -> bool {
        self.text.chars().all(|c| c.is_ascii_hexdigit())
    }
}

/// Docker's short form of a repository.
pub(crate) fn shorten(repository: &str) -> &str {
    let short = ["docker.io/", "index.docker.io/"].iter().find_map(|hub| repository.strip_prefix(hub));
    let short = short.unwrap_or(repository);
    short.strip_prefix("library/").unwrap_or(short)
}

pub(crate) fn is_digest(text: &str) -> bool {
    text.strip_prefix("sha256:")
        .is_some_and(|hex| hex.len() == 64 && hex.chars().all(|c| c.is_ascii_hexdigit()))
}

/// Whether Swarm has made an ID. Those of Docker itself have 64 characters.
pub(crate) fn is_swarm_id(id: &str) -> bool {
    id.len() == 25 && id.bytes().all(|byte| byte.is_ascii_alphanumeric())
}

#[cfg(test)]
mod tests {
    use super::{Reference, check_name};

    #[test]
    fn rejects_names_with_path_or_query() {
        for name in ["", "..", "../images", "a/b", "a?x=1", "a#b", "-a", ".a", "a b", "a%2e"] {
            assert!(check_name(name).is_err(), "{name}");
        }
        for name in ["a", "photos-web", "a_b.c-1", "0c6f"] {
            assert_eq!(check_name(name), Ok(name));
        }
    }

    #[test]
    fn parses_image_references() {
        let digest = format!("sha256:{}", "a".repeat(64));
        let both = format!("127.0.0.1:5000/a/b:1@{digest}");
        for (text, repository, tag) in [
            ("postgres", "postgres", None),
            ("postgres:17", "postgres", Some("17")),
            ("127.0.0.1:5000/a/b", "127.0.0.1:5000/a/b", None),
            ("127.0.0.1:5000/a/b:1", "127.0.0.1:5000/a/b", Some("1")),
            ("docker.io/library/postgres:17", "docker.io/library/postgres", Some("17")),
            (both.as_str(), "127.0.0.1:5000/a/b", Some("1")),
        ] {
            let reference = Reference::parse(text).unwrap();
            assert_eq!((reference.repository, reference.tag), (Some(repository), tag), "{text}");
        }
        assert_eq!(Reference::parse(&both).unwrap().digest, Some(digest.as_str()));
        assert_eq!(Reference::parse(&digest).unwrap().repository, None);
        assert_eq!(
            Reference::parse("docker.io/library/postgres").unwrap().short_repository(),
            Some("postgres")
        );
    }

    #[test]
    fn rejects_invalid_image_references() {
        for text in
            ["", "../containers/x", "a/../b", "a?b", "a//b", "/a", "a:", "a@sha256:12", "sha256:12", "a b"]
        {
            assert!(Reference::parse(text).is_err(), "{text}");
        }
    }
}
