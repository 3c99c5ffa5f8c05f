//! Contract tests of the checks of file systems.

use hearth_contracts::disk_checks::{self, CheckFixture};

use super::{Fixture, fixture};

impl CheckFixture for Fixture {
    fn damage(&self, _: &str, uuid: &str, damages_journal: bool) {
        self.machine.damage_file_system(uuid, damages_journal);
    }
}

#[tokio::test]
async fn damage_lasts_until_an_unmounted_check() {
    disk_checks::damage_lasts_until_an_unmounted_check(&fixture()).await;
}

#[tokio::test]
async fn journal_is_discarded_only_on_request() {
    disk_checks::journal_is_discarded_only_on_request(&fixture()).await;
}
