//! Tests of the store's guarantees.

mod objects;
mod claims;
mod slow_validation;
mod watches;
mod views;
mod typed;
mod pages;
mod logs;
mod routine_history;
mod copies;
mod damage;
mod durability;
mod recovery;
mod crashes;
mod disk_errors;
mod real_full_disk;
mod small_disk;
