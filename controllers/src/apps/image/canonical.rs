//! Canonical image names: Docker treats `postgres:17` and `docker.io/library/postgres:17` as the same name.

use hearth_backends::images::split_registry;

/// The full name: registry, path, and digest or tag.
pub(super) fn canonical(reference: &str) -> String {
    let (named, digest) = match reference.split_once('@') {
        Some((named, digest)) => (named, Some(digest)),
        None => (reference, None),
    };
    // A colon after the last slash starts the tag; a colon before it starts the port of the registry.
    let (path, tag) = match named.rsplit_once(':') {
        Some((path, tag)) if !tag.contains('/') => (path, tag),
        _ => (named, "latest"),
    };
    let (registry, path) = split_registry(path);
    match digest {
        // Docker ignores the tag if there is a digest.
        Some(digest) => format!("{registry}/{path}@{digest}"),
        None => format!("{registry}/{path}:{tag}"),
    }
}

#[cfg(test)]
mod tests {
    use super::canonical;

    #[test]
    fn spellings_of_same_name_are_equal() {
        for spelling in [
            "postgres",
            "postgres:latest",
            "library/postgres",
            "docker.io/postgres:latest",
            "docker.io/library/postgres",
            "index.docker.io/library/postgres:latest",
        ] {
            assert_eq!(canonical(spelling), "docker.io/library/postgres:latest", "{spelling}");
        }
        for (spelling, expected) in [
            ("ana/photos:1", "docker.io/ana/photos:1"),
            ("localhost/photos", "localhost/photos:latest"),
            ("localhost:5000/photos", "localhost:5000/photos:latest"),
            ("ghcr.io/ana/photos:2", "ghcr.io/ana/photos:2"),
            ("postgres:17@sha256:d", "docker.io/library/postgres@sha256:d"),
        ] {
            assert_eq!(canonical(spelling), expected);
        }
    }
}
