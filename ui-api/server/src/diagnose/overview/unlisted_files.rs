//! Files that an app has but no longer lists, because its database was rolled back or restored and its files were not.
//!
//! Hearth leaves the files where they are. In an inbox, for example, they would be imported without their owner, and other
//! users would see them.

use hearth_api::overview::Diagnosis;
use hearth_api::resource::Target;
use hearth_engine::Object;
use hearth_kinds::{HOUSEHOLD, Volume};
use hearth_meta::labels::{PACKAGE, UNLISTED_FILES_SINCE};
use hearth_meta::{Timestamp, text};

use super::causes::Objects;
use super::left_data::Description;

/// An app that does not find files by itself. The list is not part of the packages, so that it also applies to apps that
/// run an older version of theirs.
struct IndexedFiles {
    package: &'static str,
    /// The data directory of class `Files`.
    volume: &'static str,
    /// Where the originals are, within that directory.
    directories: &'static [&'static str],
    repair: &'static str,
}

const INDEXED_FILES: [IndexedFiles; 3] = [
    IndexedFiles {
        package: "frigate",
        volume: "recordings",
        directories: &["recordings"],
        repair: "Copy any newer recordings that you need, and then enable sync_recordings in Frigate to delete the rest.",
    },
    IndexedFiles {
        package: "immich",
        volume: "photos",
        directories: &["upload", "library"],
        repair: "Import them again for each user with `hearth exec APP -- immich -u http://127.0.0.1:2283/api -k API_KEY upload \
                 -r /data/upload/USER_ID`, and repeat that with the user's directory in /data/library if there is one.",
    },
    IndexedFiles {
        package: "paperless-ngx",
        volume: "documents",
        directories: &["documents/originals"],
        repair: "Paperless's sanity check lists them as orphaned files. Copy them out, and have their owners upload them again.",
    },
];

pub(super) fn describe_unlisted_files(app: &Object, objects: &Objects) -> Option<Description> {
    let since: Timestamp = app.annotation(UNLISTED_FILES_SINCE)?.parse().ok()?;
    let package = app.metadata.labels.as_ref()?.get(PACKAGE)?;
    let files = INDEXED_FILES.iter().find(|files| files.package == package)?;
    let is_its_volume = |it: &&Object| {
        it.spec_of::<Volume>().is_some_and(|spec| spec.instance == app.uid() && spec.path == files.volume)
    };
    let host_path =
        objects.iter().find(is_its_volume).and_then(|it| it.status_of::<Volume>()?.host_path.as_deref());
    let root = host_path.unwrap_or(files.volume);
    let path = Vec::from_iter(files.directories.iter().map(|name| format!("{root}/{name}"))).join(", ");
    let message = text!(
        FilesUnlisted,
        "The app's database was reverted to {time}. Any files that were added after that are still in {path}, but the app does \
         not list them",
        time = since
    );
    let namespace = Target::from_reference(&app.key().reference())?.namespace_flag(HOUSEHOLD);
    let repair = files.repair.replace("APP", &format!("{}{namespace}", app.name()));
    Some((Diagnosis::FilesUnlisted, message, ("path", path), repair))
}

#[cfg(test)]
mod tests {
    use hearth_charts::package::{DataClass, PackageFile, embedded_packages};

    use super::INDEXED_FILES;

    #[test]
    fn each_entry_names_the_files_of_its_package() {
        for files in INDEXED_FILES {
            let package = embedded_packages().iter().find(|it| it.name == files.package).unwrap();
            let data = PackageFile::parse(package.package).unwrap().spec.data;
            let class = data.iter().find(|it| it.path == format!("./{}", files.volume)).map(|it| it.class);
            assert_eq!(class, Some(DataClass::Files), "{}", files.package);
        }
    }
}
