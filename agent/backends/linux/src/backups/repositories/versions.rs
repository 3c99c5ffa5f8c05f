//! Finds one path in many snapshots. Each start of restic takes most of a second, so one search covers all of them.

use hearth_backends::repositories::SavedFile;
use serde::Deserialize;

use super::catalog::{Node, READ_TIME, data_of};
use super::diagnosis::Failure;
use super::lossy_names::pattern;
use super::restic::{Call, Line, Restic};

/// Their IDs have to fit on a command line.
const MAX_SEARCHED: usize = 500;
/// How many snapshots one call opens one by one.
const MAX_LISTED: usize = 8;

#[derive(Deserialize)]
struct Hits {
    snapshot: String,
    matches: Vec<Node>,
}

pub(super) fn find(
    restic: &Restic<'_>,
    snapshots: &[String],
    path: &str,
) -> Result<Vec<Option<SavedFile>>, Failure> {
    let snapshots = &snapshots[..snapshots.len().min(MAX_SEARCHED)];
    snapshots.iter().try_for_each(|snapshot| data_of(snapshot, path).map(drop))?;
    // Without any, restic would search all of them.
    if snapshots.is_empty() {
        return Ok(Vec::new());
    }
    let path = format!("/data/{path}");
    match search(restic, snapshots, &path) {
        // A search also prints all that is below a directory, which may be too much, and it stops at damage.
        Err(Failure::Other(_)) => {
            snapshots.iter().take(MAX_LISTED).map(|it| list(restic, it, &path)).collect()
        }
        found => found,
    }
}

fn search(restic: &Restic<'_>, snapshots: &[String], path: &str) -> Result<Vec<Option<SavedFile>>, Failure> {
    let mut call = Call::new(&["find", "--no-lock", &pattern(path)]).within(READ_TIME);
    call.arguments.extend(snapshots.iter().map(|snapshot| format!("--snapshot={snapshot}")));
    let mut all: Vec<Hits> = serde_json::from_slice(&restic.output(&call)?)
        .map_err(|error| Failure::Other(format!("cannot read the result of a search: {error}")))?;
    let take = |snapshot: &String| {
        let hits = all.iter_mut().find(|hits| hits.snapshot == *snapshot)?;
        hits.matches.drain(..).find(|node| node.path == path).map(SavedFile::from)
    };
    Ok(snapshots.iter().map(take).collect())
}

fn list(restic: &Restic<'_>, snapshot: &str, path: &str) -> Result<Option<SavedFile>, Failure> {
    let mut found = None;
    let listed = restic.run(&Call::new(&["ls", "--no-lock", snapshot, path]).within(READ_TIME), |line| {
        if let Line::Text(text) = line
            && let Ok(node) = serde_json::from_slice::<Node>(text)
            && node.path == path
        {
            found = Some(node.into());
        }
        Ok(())
    });
    match listed {
        Ok(_) | Err(Failure::Other(_)) => Ok(found),
        Err(failure) => Err(failure),
    }
}
