//! Contract tests of accounts.

use std::sync::Arc;

use hearth_backends::Accounts;
use hearth_backends::accounts::{AccountRef, AccountSettings};
use hearth_backends::folders::FolderRef;
use hearth_engine::ManualClock;
use hearth_fake::{Latency, Machine};
use hearth_meta::Timestamp;

#[tokio::test]
async fn accounts_keep_their_contract() {
    let machine = Machine::new(Arc::new(ManualClock::new(Timestamp::UNIX_EPOCH)));
    machine.set_latency(Latency::NONE);
    hearth_contracts::accounts::run(&machine).await.unwrap();
}

#[tokio::test]
async fn files_of_removed_user_move_to_the_archive() {
    let machine = Machine::new(Arc::new(ManualClock::new(Timestamp::UNIX_EPOCH)));
    machine.set_latency(Latency::NONE);
    let anna = AccountRef { name: "anna".into(), owner: "first".into() };
    Accounts::ensure(&machine, &anna, &AccountSettings::default()).await.unwrap();
    let account = Accounts::inspect(&machine, &anna).await.unwrap();
    let folder = FolderRef { namespace: "anna".into(), name: "files".into(), path: None };
    machine.write_to_folder(&folder, "diary.txt", "secret");
    Accounts::remove(&machine, &anna).await.unwrap();
    let archived = format!("{}/files/diary.txt", account.reservation().unwrap().archive_path);
    assert_eq!(Vec::from_iter(machine.folder_files().into_keys()), [archived]);
}
