//! Records an event for each address that the machine blocks after repeated wrong SMB passwords.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use hearth_backends::Shares;
use hearth_backends::shares::SmbBlock;
use hearth_engine::store::{EventKind, NewEvent};
use hearth_engine::{Key, Store};
use hearth_kinds::{Machine, machine};
use hearth_meta::{Text, text};
use tokio_util::sync::CancellationToken;

/// A device can change its address as often as it likes, so only the latest blocks become events and issues.
pub(crate) const MAX_REPORTED: usize = 5;
const INTERVAL: Duration = Duration::from_mins(2);

pub(crate) fn describe(block: &SmbBlock) -> Text {
    text!(
        SmbAddressBlocked,
        "SMB connections from {address} were temporarily blocked after repeated wrong passwords",
        address = block.address.to_string()
    )
}

/// Runs until the server stops. Blocks that began while the server was down are reported when it starts.
pub(super) async fn report(store: Store, shares: Arc<dyn Shares>, closing: CancellationToken) {
    let mut reported = BTreeSet::new();
    while closing.run_until_cancelled(store.clock().sleep(INTERVAL)).await.is_some() && !store.is_closed() {
        let Ok(blocks) = shares.list_blocks().await else { continue };
        let new = blocks.iter().filter(|block| !reported.contains(&(block.address, block.times)));
        for block in Vec::from_iter(new.take(MAX_REPORTED)) {
            let key = Key::of::<Machine>("", machine::NAME);
            let event = NewEvent {
                about: key.reference(),
                uid: store.get(&key).map(|it| it.uid().to_owned()).unwrap_or_default(),
                kind: EventKind::Warning,
                reason: "SmbAddressBlocked".into(),
                message: describe(block),
                reporter: "smb".into(),
            };
            store.record_event(event).await;
        }
        reported = blocks.iter().map(|block| (block.address, block.times)).collect();
    }
}
