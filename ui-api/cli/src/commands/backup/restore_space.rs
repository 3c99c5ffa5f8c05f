//! The space check of `hearth backup restore --dry-run`.

use hearth_api::backups::RestoreSpace;
use hearth_api::endpoints::backups::ShowRestoreSpace;
use hearth_kinds::RestoreSpec;
use hearth_meta::node::MAIN;
use hearth_meta::quantity::format_size;
use serde_json::json;

use crate::client::Client;
use crate::exit::{Exit, Failure};
use crate::output::Output;

/// Fails if the restore would be refused. A restore may wait for a disk that cannot be measured yet, so that is no failure.
pub(super) async fn check(spec: &RestoreSpec, client: &Client, out: &Output) -> Result<(), Failure> {
    let spaces = match client.call(ShowRestoreSpace { body: spec.clone() }).await {
        Ok(spaces) => spaces.items,
        Err(failure) if failure.exit == Exit::Rejected => return Err(failure),
        Err(failure) => {
            out.note(&format!("could not check the free space: {}", failure.message));
            return Ok(());
        }
    };
    out.add_fields(json!({ "space": spaces }));
    let (short, others): (Vec<_>, Vec<_>) = spaces.iter().partition(|it| it.min_bytes > it.free_bytes);
    for space in others.into_iter().filter(|it| it.max_bytes > 0) {
        let doubt =
            if space.max_bytes > space.free_bytes { "; if it does not fit, it stops early" } else { "" };
        out.note(&format!("{}{doubt}", describe(space)));
    }
    if short.is_empty() {
        return Ok(());
    }
    let shortages = Vec::from_iter(short.into_iter().map(describe)).join("; ");
    Err(Failure::new(Exit::Rejected, format!("not enough free space: {shortages}"))
        .hint("free up space there, or restore fewer files"))
}

fn describe(RestoreSpace { machine, disk, path, min_bytes, max_bytes, free_bytes }: &RestoreSpace) -> String {
    let disk = match (disk, path) {
        (Some(name), _) => format!("disk {name}"),
        (None, Some(path)) => format!("the disk that holds {path}"),
        (None, None) => "the system disk".to_owned(),
    };
    let machine = if machine == MAIN { String::new() } else { format!(" of {machine}") };
    let needed = match format_size(*max_bytes) {
        _ if min_bytes > free_bytes => format_size(*min_bytes),
        most if most == format_size(*min_bytes) => most,
        most => format!("up to {most}"),
    };
    format!("the restore needs {needed} on {disk}{machine}, which has {} available", format_size(*free_bytes))
}
