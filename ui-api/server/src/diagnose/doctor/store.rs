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
    if let Some(reason) = store.observe_only() {
        let message = text!(
            StoreObservesOnly,
            "Hearth is in observe-only mode and makes no changes to this machine: {reason}",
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
            Check::ok("store", text!(StoreIntact, "no corruption found at server startup"))
        }
        Ok(Some(_)) => {
            let message = text!(
                HighWaterOfOtherStore,
                "the `high-water` file belongs to a different configuration database"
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
                "the `high-water` file is missing, so Hearth cannot detect an outdated copy of the configuration database"
            );
            Check::warning(
                "store",
                message,
                text!(
                    HighWaterIsRewritten,
                    "the file is recreated on the next change; find out what deleted it"
                ),
            )
        }
        Err(error) => {
            let message = text!(
                HighWaterUnreadable,
                "cannot read the `high-water` file: {error}",
                error = Text::detail(error)
            );
            Check::warning(
                "store",
                message,
                text!(CheckDataDirectory, "check the data directory's permissions and its disk"),
            )
        }
    }
}

fn check_copies(store: &Store, age: Duration) -> Check {
    let report = store.copy_status();
    if let Some(reason) = report.error {
        let message = text!(
            LastStoreCopyFailed,
            "the last copy of the configuration database failed: {reason}",
            reason = Text::detail(reason)
        );
        return Check::warning(
            "copies",
            message,
            text!(
                StoreCopyIsRetried,
                "fix the problem described in the message; Hearth retries every five minutes"
            ),
        );
    }
    check_newest_copy(report.newest, age < NEW_SERVER)
}

fn check_newest_copy(newest: Option<Timestamp>, is_new: bool) -> Check {
    match newest {
        Some(at) => {
            Check::ok("copies", text!(NewestStoreCopy, "the configuration database was last copied at {at}"))
        }
        None if is_new => Check::ok(
            "copies",
            text!(
                NoStoreCopyYet,
                "there is no copy of the configuration database yet; Hearth creates one after the first changes"
            ),
        ),
        None => Check::warning(
            "copies",
            text!(NoStoreCopy, "there is no copy of the configuration database"),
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
                "cannot read the copies of the configuration database: {error}",
                error = Text::detail(format!("{error:#}"))
            );
            Check::warning(
                "copies",
                message,
                text!(CheckDataDirectory, "check the data directory's permissions and its disk"),
            )
        }
    }
}
