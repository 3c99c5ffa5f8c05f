//! Checks the store and its copies.

use std::path::Path;
use std::time::Duration;

use hearth_api::doctor::Check;
use hearth_engine::Store;
use hearth_engine::store::read_high_water_mark;
use hearth_meta::{Text, Timestamp, text};

/// Copies are made hourly if anything changed, so a server that just started may have none.
const NEW_SERVER: Duration = Duration::from_secs(2 * 3600);

/// Checks the store of a running server.
pub(super) fn check_running_store(store: &Store, age: Duration) -> Vec<Check> {
    vec![check_open_store(store), check_copies(store, age)]
}

fn check_open_store(store: &Store) -> Check {
    let at = text!(
        StorePosition,
        "lineage {lineage}, version {version}",
        lineage = store.lineage(),
        version = store.resource_version()
    );
    if let Some(reason) = store.observe_only() {
        let message = text!(
            StoreObservesOnly,
            "Hearth changes nothing on this machine: {reason} ({at})",
            reason = Text::detail(reason)
        );
        return Check::failure(
            "store",
            message,
            text!(SeeConfigurationStatus, "see `hearth configuration status`"),
        );
    }
    match read_high_water_mark(store.data_dir()) {
        Ok(Some((lineage, _))) if lineage == store.lineage() => {
            Check::ok("store", text!(StoreIntact, "intact at the start of the server ({at})"))
        }
        Ok(Some((lineage, _))) => {
            let message = text!(
                HighWaterOfOtherStore,
                "the file `high-water` belongs to another store, {lineage} ({at})"
            );
            Check::failure(
                "store",
                message,
                text!(
                    InspectStoreOffline,
                    "stop the server and run `hearth configuration status --data-dir DIR`"
                ),
            )
        }
        Ok(None) => {
            let message = text!(
                HighWaterMissing,
                "the file `high-water` is missing, so Hearth would not notice an older copy of the store ({at})"
            );
            Check::warning(
                "store",
                message,
                text!(HighWaterIsRewritten, "the next change writes it again; find out what deleted it"),
            )
        }
        Err(error) => {
            let message = text!(
                HighWaterUnreadable,
                "the file `high-water` cannot be read: {error}",
                error = Text::detail(error)
            );
            Check::warning(
                "store",
                message,
                text!(CheckDataDirectory, "check the permissions of the data directory, and its disk"),
            )
        }
    }
}

fn check_copies(store: &Store, age: Duration) -> Check {
    let report = store.copy_status();
    if let Some(reason) = report.error {
        let message = text!(
            LastStoreCopyFailed,
            "the last copy of the store failed: {reason}",
            reason = Text::detail(reason)
        );
        return Check::warning(
            "copies",
            message,
            text!(StoreCopyIsRetried, "correct what the message names; Hearth retries every five minutes"),
        );
    }
    check_newest_copy(report.newest, age < NEW_SERVER)
}

fn check_newest_copy(newest: Option<Timestamp>, is_new: bool) -> Check {
    match newest {
        Some(at) => Check::ok("copies", text!(NewestStoreCopy, "the newest copy of the store is from {at}")),
        None if is_new => Check::ok(
            "copies",
            text!(NoStoreCopyYet, "the store has no copy yet; Hearth creates one after the first changes"),
        ),
        None => Check::warning(
            "copies",
            text!(NoStoreCopy, "the store has no copy"),
            text!(CreateStoreCopy, "create one with `hearth configuration save`"),
        ),
    }
}

/// Checks the copies of a store that no server uses.
pub(super) fn check_copies_in(data_dir: &Path) -> Check {
    match crate::recover::backup::list_store_copies(data_dir) {
        Ok(copies) => check_newest_copy(copies.last().map(|copy| copy.at), false),
        Err(error) => {
            let message = text!(
                StoreCopiesUnreadable,
                "the copies of the store cannot be read: {error}",
                error = Text::detail(format!("{error:#}"))
            );
            Check::warning(
                "copies",
                message,
                text!(CheckDataDirectory, "check the permissions of the data directory, and its disk"),
            )
        }
    }
}
