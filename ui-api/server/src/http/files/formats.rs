//! The formats that a browser may show, by the ending of a file's name. None of them is a page or a script.

use hearth_api::files::FileEntry;
use hearth_api::files::FilePreview::{self, Pdf, Picture, Sound, Text, Video};
use hearth_backends::files::{FileInfo, FilePath};

/// Larger pictures get no thumbnail.
const MAX_PICTURE_BYTES: u64 = 40 << 20;

const FORMATS: &[(&str, FilePreview, &str)] = &[
    ("jpg jpeg", Picture, "image/jpeg"),
    ("png", Picture, "image/png"),
    ("gif", Picture, "image/gif"),
    ("webp", Picture, "image/webp"),
    ("avif", Picture, "image/avif"),
    ("bmp", Picture, "image/bmp"),
    ("heic heif", Picture, "image/heic"),
    // Browsers that play QuickTime and Matroska do so under these types.
    ("mp4 m4v mov", Video, "video/mp4"),
    ("webm mkv", Video, "video/webm"),
    ("ogv", Video, "video/ogg"),
    ("mp3", Sound, "audio/mpeg"),
    ("m4a m4b", Sound, "audio/mp4"),
    ("aac", Sound, "audio/aac"),
    ("flac", Sound, "audio/flac"),
    ("oga ogg opus", Sound, "audio/ogg"),
    ("wav", Sound, "audio/wav"),
    ("pdf", Pdf, "application/pdf"),
    (
        "cfg conf csv ics ini json log md nfo srt toml tsv txt vcf vtt xml yaml yml",
        Text,
        "text/plain; charset=utf-8",
    ),
];

/// With its media type.
pub(super) fn find(name: &str) -> Option<(FilePreview, &'static str)> {
    let ending = name.rsplit_once('.')?.1.to_ascii_lowercase();
    let format = FORMATS.iter().find(|(endings, ..)| endings.split(' ').any(|it| it == ending));
    format.map(|(_, preview, media_type)| (*preview, *media_type))
}

pub(super) fn has_thumbnail(file: &FileInfo) -> bool {
    let is_decoded =
        |(_, media_type)| matches!(media_type, "image/jpeg" | "image/png" | "image/gif" | "image/webp");
    !file.is_directory && file.bytes <= MAX_PICTURE_BYTES && find(&file.name).is_some_and(is_decoded)
}

pub(super) fn describe(directory: &FilePath, file: FileInfo) -> FileEntry {
    FileEntry {
        path: Vec::from_iter(directory.names().chain([file.name.as_str()])).join("/"),
        preview: find(&file.name).filter(|_| !file.is_directory).map(|(preview, _)| preview),
        has_thumbnail: has_thumbnail(&file),
        is_folder: file.is_directory,
        bytes: file.bytes,
        modified: file.modified,
        version: file.version,
    }
}
