//! The packages that come with Hearth, with the digests that its release has pinned.
//!
//! The digests are known only after the executable has run those images, so `agent/package/build` appends them to it as
//! its last line. An executable without that line pulls by tag.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::sync::LazyLock;

use hearth_charts::package::{EmbeddedPackage, PackageFile};

use crate::apps::install::Package;

const PREFIX: &[u8] = b"# digests ";
/// Enough for some hundred images.
const MAX_LINE_BYTES: u64 = 64 << 10;

/// By package, and by the image's name and tag.
type Pins = BTreeMap<String, BTreeMap<String, String>>;

static PINS: LazyLock<Pins> = LazyLock::new(|| {
    // An upgrade may have replaced the installed file.
    File::open("/proc/self/exe").and_then(read_pins).unwrap_or_else(|error| {
        tracing::error!(%error, "cannot read the digests of this release, so new apps are pulled by their tags");
        Pins::new()
    })
});

/// The package as this executable installs it.
#[must_use]
pub fn load(embedded: &EmbeddedPackage) -> Package {
    with_pins(embedded, &PINS)
}

fn with_pins(embedded: &EmbeddedPackage, pins: &Pins) -> Package {
    let file = PackageFile::parse(embedded.package).expect("a test checks the embedded packages");
    let mut pinned = file.clone();
    pinned.spec.digests.extend(pins.get(embedded.name).cloned().unwrap_or_default());
    Package::new(pinned, embedded.compose).unwrap_or_else(|problem| {
        tracing::error!(name = embedded.name, %problem, "the digests of this release do not fit its package");
        Package::new(file, embedded.compose).expect("a test checks the embedded packages")
    })
}

fn read_pins(mut executable: impl Read + Seek) -> io::Result<Pins> {
    let length = executable.seek(SeekFrom::End(0))?;
    executable.seek(SeekFrom::Start(length.saturating_sub(MAX_LINE_BYTES)))?;
    let mut end = Vec::new();
    executable.read_to_end(&mut end)?;
    let last_line = end.trim_ascii_end().rsplit(|byte| *byte == b'\n').next().unwrap_or_default();
    last_line.strip_prefix(PREFIX).map_or_else(|| Ok(Pins::new()), |json| Ok(serde_json::from_slice(json)?))
}

#[cfg(test)]
mod tests {
    use std::io::Cursor;

    use hearth_charts::package::{embedded_packages, images};
    use serde_json::json;

    use super::{read_pins, with_pins};

    #[test]
    fn last_line_of_executable_pins_every_image() {
        let digest = format!("sha256:{}", "1".repeat(64));
        for embedded in embedded_packages() {
            let tagged = images::references(embedded.compose);
            let digests = serde_json::Map::from_iter(tagged.values().map(|it| (it.clone(), json!(digest))));
            let end = format!("\n# 1.0.0\n# digests {}\n", json!({ embedded.name: digests }));
            let pins = read_pins(Cursor::new([&vec![0xff; 100_000], end.as_bytes()].concat())).unwrap();
            for (service, reference) in images::references(&with_pins(embedded, &pins).compose) {
                assert_eq!(reference, format!("{}@{digest}", tagged[&service]));
            }
        }
    }

    #[test]
    fn package_keeps_its_tags_without_fitting_pins() {
        let embedded = &embedded_packages()[0];
        let misfit = format!("# digests {}\n", json!({ embedded.name: { "other:1": "sha256:1" } }));
        for end in ["", "\x7fELF\n# 1.0.0\n", &misfit] {
            let pins = read_pins(Cursor::new(end)).unwrap();
            assert_eq!(with_pins(embedded, &pins).compose, embedded.compose);
        }
        assert!(read_pins(Cursor::new("# digests {")).is_err());
    }
}
