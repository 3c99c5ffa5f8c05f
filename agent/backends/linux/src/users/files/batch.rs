//! Creates many small files in a shared directory.
//!
//! They take the same steps as a single upload, but all files finish one step before the next begins. The first flush of a
//! step then commits the file system's journal for all of them.

use std::collections::HashMap;

use hearth_backends::BackendError;
use hearth_backends::file_changes::{MAX_NEW_FILES, NewFile, NewFileResult};
use hearth_backends::files::FilePath;

use super::change::{self, CompleteUpload, create_directory};
use super::copy::new_staging_path;
use super::read;
use super::top::Top;

pub(super) fn create_files(top: &Top, files: &[NewFile]) -> Result<Vec<NewFileResult>, BackendError> {
    if files.len() > MAX_NEW_FILES {
        return Err(BackendError::Rejected(format!("a batch has at most {MAX_NEW_FILES} files")));
    }
    let (covered, uploads) = (top.find_covered()?, create_directory(top, &FilePath::uploads())?);
    let parts = files.iter().map(|_| new_staging_path()).collect::<Result<Vec<_>, _>>()?;
    let (mut results, mut written) = (Vec::new(), Vec::new());
    for (index, (file, part)) in files.iter().zip(&parts).enumerate() {
        let result = covered.check(&file.path).and_then(|()| read::inspect(top, &file.path));
        results.push(result.and_then(|existing| {
            if existing.is_none() {
                change::write(top, part, 0, &file.content.0)?;
                let parent = change::open_or_create_folder(top, &file.path.parent().unwrap_or_default())?;
                let upload = CompleteUpload::prepare((&uploads, part), (parent, &file.path), file.modified)?;
                written.push((index, upload));
            }
            Ok(existing)
        }));
    }
    let mut take_step = |step: &mut dyn FnMut(&NewFile, &CompleteUpload<'_>) -> Result<(), BackendError>| {
        for (index, upload) in &written {
            if results[*index].is_ok() {
                results[*index] = step(&files[*index], upload).map(|()| None);
            }
        }
    };
    take_step(&mut |_, upload| upload.flush_content());
    take_step(&mut |_, upload| upload.rename());
    let mut flushed = HashMap::new();
    take_step(&mut |file, upload| {
        let directory = file.path.parent().unwrap_or_default().as_str().to_owned();
        flushed.entry(directory).or_insert_with(|| upload.flush_directory()).clone()?;
        upload.flush_name_in_pool(top)
    });
    for (part, _) in parts.iter().zip(&results).filter(|(_, result)| result.is_err()) {
        // If this fails too, the part is removed as abandoned.
        let _ = change::remove(top, part);
    }
    Ok(results)
}
