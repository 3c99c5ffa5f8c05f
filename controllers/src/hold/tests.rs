//! Tests which operation (the *holder*) gets exclusive use of an app when two request it at once. `Stop` requests a
//! stop, `StayStopped` is already working on the stopped app, `Control` starts and stops the app itself, and `Share`
//! works while the app runs. `stopped_for`, such as `backup/a`, is the operation that the App's status says it is
//! stopped for.

use super::Need::{Control, Share, StayStopped, Stop};
use super::{Holder, Need, Requests};

fn with_name_a(holder: fn(String) -> Holder) -> Holder {
    holder("a".into())
}

/// Returns the holder with priority, and checks that the order of the requests does not matter.
fn find_winner(one: (&Holder, Need), other: (&Holder, Need), stopped_for: Option<&str>) -> Holder {
    let [forward, backward] = [(one, other), (other, one)].map(|(one, other)| {
        let requests =
            Requests::default().with(one.0.clone(), Some(one.1)).with(other.0.clone(), Some(other.1));
        requests.first(stopped_for).unwrap().holder.clone()
    });
    assert_eq!(forward, backward);
    forward
}

fn holders_that_stop_apps() -> [Holder; 5] {
    [Holder::Import, Holder::Restore, Holder::Backup, Holder::Export, Holder::Move].map(with_name_a)
}

#[test]
fn app_is_never_taken_from_the_one_it_is_stopped_for() {
    for holder in holders_that_stop_apps() {
        for other in holders_that_stop_apps().into_iter().chain([Holder::Restart, Holder::Backup("b".into())])
        {
            assert_eq!(find_winner((&holder, Stop), (&other, Stop), Some(&holder.to_string())), holder);
        }
    }
}

#[test]
fn stale_stopped_for_interrupts_no_update_or_move() {
    let (backup, moving) = (with_name_a(Holder::Backup), with_name_a(Holder::Move));
    assert_eq!(find_winner((&backup, Stop), (&Holder::Update, Control), Some("backup/a")), Holder::Update);
    assert_eq!(find_winner((&backup, Stop), (&moving, StayStopped), Some("backup/a")), moving);
}

#[test]
fn only_a_restore_interrupts_an_update_without_snapshot() {
    // An update that cannot roll back is stuck until the app is restored from a backup.
    let stuck = (&Holder::Update, Need::Restore);
    assert_eq!(find_winner(stuck, (&with_name_a(Holder::Restore), Stop), None), with_name_a(Holder::Restore));
    for other in
        [with_name_a(Holder::Backup), with_name_a(Holder::Export), with_name_a(Holder::Move), Holder::Restart]
    {
        assert_eq!(find_winner(stuck, (&other, Stop), None), Holder::Update);
    }
}

#[test]
fn slow_download_delays_no_stop() {
    for other in holders_that_stop_apps().into_iter().chain([Holder::Restart]) {
        assert_eq!(find_winner((&Holder::Update, Share), (&other, Stop), None), other);
    }
}

#[test]
fn stopped_for_values_match_earlier_releases() {
    let holders =
        [Holder::Restore, Holder::Backup, Holder::Export, Holder::Move, Holder::Return].map(with_name_a);
    assert_eq!(
        holders.map(|holder| holder.to_string()),
        ["restore/a", "backup/a", "export/a", "move/a", "return/a"]
    );
}
