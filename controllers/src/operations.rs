//! Long work on the data of apps and folders.

pub mod driver;
pub mod export;
pub mod move_machine;
pub mod backups;
pub(crate) mod backup_space;
pub mod import;
