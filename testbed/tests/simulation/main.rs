//! Tests of the whole server in a deterministic simulation: the real store and all controllers over fake
//! backends, where one seed gives one run.
//!
//! - `settling`, `crash`, `faults`: objects become ready and stay so, whatever crashes and fails.
//! - `app_changes`, `edits`: every field of an app is changed, also to invalid values, in any order.
//! - `addresses`: further pages follow their app, and a Shortcut leads only to another device.
//! - `updates`: updates and rollbacks lose no data, whatever interrupts them.
//! - `backups`: backups and restores lose no data, whatever interrupts them.
//! - `import`: of an original and its App, exactly one runs in the end. `shared_databases`: servers follow their users.
//! - `restrictions`: no pause delays a change that takes access away. `kept_data`: no app starts empty next to its data.
//! - `readiness`: an app is ready when it works, and what has a deadline.
//! - `split_mode`: server and agent as two processes, each of which dies alone, with messages that get lost.
//! - `machines`: several machines, which are cut off and crash. `moving_apps`: an app moves between them and loses no write.
//! - `pull_requests`: `hearth test --base` predicts what the server does with a commit.
//! - `whole_home`: all of these operations on one app at once.
//! - `statuses`: users act through the API, and everything that Hearth reports is compared with the machine.
//! - `years`: five years without a user, in which every scheduled job succeeds or is reported.
//! - `initial_states`, `restored_store`: the server starts with any combination of store and machine.
//! - `mounted_files`, `replaced_resources`, `jobs`, `app_schedules`, `users`, `host_calls`: single guarantees. `budgets`, `overload`: the
//!   cost of changes.
//! - `seeds`, `simulation`, `manifests`, `foreign`, `schedule`, `expectations`: parts that the tests share.
//! - `shrink`, `case_steps`, `case_file`: reduce a random failure and save it as a case of `hearth test`.
//!
//! Tests called `long_...` are random or slow and run with `testbed/test --long` only.

#![forbid(unsafe_code)]
#![expect(
    clippy::unwrap_used,
    clippy::panic,
    clippy::print_stderr,
    clippy::print_stdout,
    reason = "all of this is tests; clippy sees only the functions marked as such"
)]

mod addresses;
mod app_changes;
mod app_schedules;
mod availability;
mod backups;
mod budgets;
mod case_file;
mod case_steps;
mod crash;
#[cfg(test)]
mod data_changes;
mod devices;
mod disks;
mod domain;
#[cfg(test)]
mod remote;
#[cfg(test)]
mod relay;
#[cfg(test)]
mod restrictions;
#[cfg(test)]
mod kept_data;
mod line;
mod edits;
mod expectations;
mod exposure;
mod friends;
mod held_requests;
mod hosted;
mod faults;
mod foreign;
mod host_calls;
mod host_config;
mod initial_states;
mod ipv6;
mod jobs;
mod lan_filter;
mod machines;
mod mail;
mod manifests;
mod mounted_files;
mod import;
#[cfg(test)]
mod moving_apps;
mod names;
mod nas;
mod nightly;
mod outside_data;
mod overload;
mod users;
#[cfg(test)]
mod pull_requests;
mod readiness;
mod records;
mod replaced_resources;
mod replicas;
mod restored_store;
mod schedule;
mod seeds;
mod settling;
mod shared_databases;
mod shares;
mod shrink;
mod simulation;
mod split_mode;
mod statuses;
mod update_history;
mod updates;
#[cfg(test)]
mod whole_home;
mod snapshots;
mod years;
