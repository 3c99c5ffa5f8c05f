//! Checks of real ext4 file systems.

use hearth_contracts::disk_checks::{self, CheckFixture};

use super::{Fixture, shell};

impl CheckFixture for Fixture {
    fn damage(&self, device: &str, _: &str, damages_journal: bool) {
        let journal = if damages_journal { "'clri <8>'" } else { "" };
        shell(&format!(
            "printf '%s\\n' 'write /etc/passwd photo' 'unlink photo' 'ssv error_count 1' {journal} | debugfs -w -f - {device}"
        ));
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn damage_lasts_until_an_unmounted_check() {
    let Some(fixture) = Fixture::new() else { return };
    disk_checks::damage_lasts_until_an_unmounted_check(&fixture).await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn journal_is_discarded_only_on_request() {
    let Some(fixture) = Fixture::new() else { return };
    disk_checks::journal_is_discarded_only_on_request(&fixture).await;
}
