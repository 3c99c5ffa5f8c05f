//! The contracts of remote access.

use std::sync::Arc;

use hearth_contracts::tunnel;
use hearth_engine::SystemClock;
use hearth_fake::Machine;

#[tokio::test]
async fn remote_backends_keep_their_contracts() {
    let machine = Machine::new(Arc::new(SystemClock::start()));
    tunnel::key_outlasts_changes_and_a_stop(&machine).await;
    tunnel::peers_are_replaced_with_their_rules(&machine).await;
    hearth_contracts::pinholes::request_is_replaced_and_given_up(&machine, async || {}).await;
    tunnel::uplink_is_watched_until_it_is_given_up(&machine).await;
    tunnel::tailnet_is_joined_changed_and_left(&machine, || machine.sign_in_to_tailnet()).await;
}
