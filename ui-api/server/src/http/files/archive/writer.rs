//! Writes a zip or tar file piece by piece. Nothing is compressed, since photos and videos are already.

use std::io::{self, Write};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use hearth_backends::files::FileInfo;
use hearth_meta::Timestamp;
use k8s_openapi::jiff::tz::TimeZone;
use zip::write::{SimpleFileOptions, StreamWriter};
use zip::{CompressionMethod, DateTime, ZipWriter};

/// Small files are sent together, in pieces of at least this size.
const PIECE_BYTES: usize = 256 << 10;
/// A tar file pads each entry to a multiple of this, and ends with two empty records.
const TAR_RECORD_BYTES: u64 = 512;

#[derive(Clone, Copy)]
pub(super) enum Format {
    Zip,
    /// Unlike a zip file, it can be unpacked while it arrives, and has exact names and times.
    Tar,
}

impl Format {
    pub(super) fn extension(self) -> &'static str {
        match self {
            Self::Zip => "zip",
            Self::Tar => "tar",
        }
    }

    pub(super) fn media_type(self) -> &'static str {
        match self {
            Self::Zip => "application/zip",
            Self::Tar => "application/x-tar",
        }
    }

    /// Returns the size of the archive, if that can be known before it is written.
    pub(super) fn measure(self, entries: &[FileInfo]) -> io::Result<Option<u64>> {
        let Self::Tar = self else { return Ok(None) };
        let size = |entry: &FileInfo| {
            tar_header(entry)
                .map(|header| header.len() as u64 + entry.bytes.next_multiple_of(TAR_RECORD_BYTES))
        };
        Ok(Some(entries.iter().map(size).sum::<io::Result<u64>>()? + 2 * TAR_RECORD_BYTES))
    }
}

/// What has been written since it was last sent.
#[derive(Clone, Default)]
struct Output(Arc<Mutex<Vec<u8>>>);

impl Output {
    fn lock(&self) -> MutexGuard<'_, Vec<u8>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.lock().write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

pub(super) struct Writer {
    output: Output,
    /// `None` for a tar file.
    zip: Option<ZipWriter<StreamWriter<Output>>>,
    /// The number of zeros that end the current entry of a tar file.
    padding: u64,
}

impl Writer {
    pub(super) fn new(format: Format) -> Self {
        let output = Output::default();
        let zip = matches!(format, Format::Zip).then(|| ZipWriter::new_stream(output.clone()));
        Self { output, zip, padding: 0 }
    }

    pub(super) fn begin_entry(&mut self, entry: &FileInfo) -> io::Result<()> {
        let Some(zip) = &mut self.zip else {
            self.pad(0);
            self.padding = entry.bytes.next_multiple_of(TAR_RECORD_BYTES) - entry.bytes;
            return self.output.write_all(&tar_header(entry)?);
        };
        let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
        let options = options.last_modified_time(zip_time(entry.modified).unwrap_or_default());
        // On Windows, a backslash could lead out of the directory into which it is unpacked.
        let name = entry.name.replace('\\', "_");
        if entry.is_directory {
            return Ok(zip.add_directory(name, options)?);
        }
        Ok(zip.start_file(name, options.large_file(entry.bytes >= u64::from(u32::MAX)))?)
    }

    pub(super) fn write(&mut self, content: &[u8]) -> io::Result<()> {
        match &mut self.zip {
            Some(zip) => zip.write_all(content),
            None => self.output.write_all(content),
        }
    }

    pub(super) fn take_if_full(&self) -> Option<Vec<u8>> {
        let mut bytes = self.output.lock();
        (bytes.len() >= PIECE_BYTES).then(|| std::mem::take(&mut *bytes))
    }

    /// Returns the rest of the archive.
    pub(super) fn finish(mut self) -> io::Result<Vec<u8>> {
        match self.zip.take() {
            Some(zip) => drop(zip.finish()?),
            None => self.pad(2 * TAR_RECORD_BYTES),
        }
        Ok(std::mem::take(&mut *self.output.lock()))
    }

    fn pad(&self, more: u64) {
        self.output.lock().extend((0..self.padding + more).map(|_| 0));
    }
}

/// A long name takes several records.
fn tar_header(entry: &FileInfo) -> io::Result<Vec<u8>> {
    let (mut header, mut builder) = (tar::Header::new_gnu(), tar::Builder::new(Vec::new()));
    header.set_entry_type(if entry.is_directory {
        tar::EntryType::Directory
    } else {
        tar::EntryType::Regular
    });
    header.set_mode(if entry.is_directory { 0o755 } else { 0o644 });
    header.set_size(entry.bytes);
    header.set_mtime(entry.modified.max(0).unsigned_abs());
    builder.append_data(&mut header, &entry.name, io::empty())?;
    Ok(std::mem::take(builder.get_mut()))
}

/// The format has no time zone, and no year before 1980.
fn zip_time(seconds: i64) -> Option<DateTime> {
    let time = Timestamp::from_second(seconds).ok()?.to_zoned(TimeZone::UTC);
    let [month, day, hour, minute, second] =
        [time.month(), time.day(), time.hour(), time.minute(), time.second()].map(i8::unsigned_abs);
    DateTime::from_date_and_time(time.year().try_into().ok()?, month, day, hour, minute, second).ok()
}
