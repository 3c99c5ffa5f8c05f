//! What is wrong, and what a user can do about it.
//!
//! [`overview`] finds the objects that need a user, [`doctor`] checks the server and the machine, and [`disk_usage`]
//! names what is large. [`support`] writes all of that into a bundle without secrets, and `report` summarizes it for
//! a public post. `restore_checklist` lists what is left to do after a whole server was restored, and [`rollout`] decides
//! whether a Git commit is in effect.

pub mod disk_usage;
pub mod doctor;
pub mod overview;
pub(crate) mod report;
pub(crate) mod restore_checklist;
pub mod rollout;
pub mod support;
pub mod verdict;
