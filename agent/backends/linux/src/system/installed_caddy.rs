//! Finds a Caddy that is installed on the machine, so that the proxy needs no registry.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use crate::base::program;

/// Where Hearth's package puts its Caddy, and where a service without a `PATH` would look.
const DIRECTORIES: [&str; 3] = ["/usr/lib/hearth", "/usr/local/bin", "/usr/bin"];

/// An executable of Caddy.
#[derive(Debug)]
pub struct InstalledCaddy {
    pub path: PathBuf,
    /// Major, minor and patch.
    pub version: [u32; 3],
}

impl InstalledCaddy {
    /// Returns the newest Caddy in `PATH` and the usual directories.
    pub fn find_newest() -> Option<Self> {
        let search_path = std::env::var_os("PATH").unwrap_or_default();
        let directories = std::env::split_paths(&search_path).chain(DIRECTORIES.map(PathBuf::from));
        let paths =
            directories.filter(|directory| directory.is_absolute()).map(|directory| directory.join("caddy"));
        let found = paths.filter(|path| path.is_file()).filter_map(|path| {
            let version = parse_version(&program::run(&[path.to_str()?, "version"], "").ok()?)?;
            Some(Self { path, version })
        });
        found.max_by_key(|caddy| caddy.version)
    }

    /// Returns the executable and its shared libraries, by their paths in an image.
    pub fn image_files(&self) -> BTreeMap<PathBuf, PathBuf> {
        // ldd fails for a static executable.
        let listing = program::run(&["ldd", &self.path.to_string_lossy()], "").unwrap_or_default();
        let libraries = listing.split_whitespace().filter_map(|word| {
            let path = Path::new(word);
            Some((path.strip_prefix("/").ok()?.to_owned(), path.to_owned()))
        });
        libraries.chain([("usr/bin/caddy".into(), self.path.clone())]).collect()
    }
}

fn parse_version(output: &str) -> Option<[u32; 3]> {
    let version = output.split_whitespace().next()?.trim_start_matches('v');
    let mut numbers = version.split(['.', '-', '+']).map(|number| number.parse().ok());
    Some([numbers.next()??, numbers.next()??, numbers.next()??])
}

#[cfg(test)]
mod tests {
    use super::{InstalledCaddy, parse_version};

    #[test]
    fn parses_versions_of_makers_and_of_debian() {
        assert_eq!(parse_version("v2.11.7 h1:abc=\n"), Some([2, 11, 7]));
        assert_eq!(parse_version("2.6.2\n"), Some([2, 6, 2]));
        assert_eq!(parse_version("v2.12.0-beta.1"), Some([2, 12, 0]));
        assert_eq!(parse_version("unknown"), None);
    }

    #[test]
    fn image_has_libraries_of_dynamic_executable() {
        let files = InstalledCaddy { path: "/bin/sh".into(), version: [0; 3] }.image_files();
        assert_eq!(files[std::path::Path::new("usr/bin/caddy")], std::path::Path::new("/bin/sh"));
        assert!(files.keys().any(|path| path.ends_with("libc.so.6") && path.is_relative()), "{files:?}");
    }
}
