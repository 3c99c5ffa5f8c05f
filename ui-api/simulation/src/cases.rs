//! The case files of `hearth test`, run on the whole server over fake backends.
//!
//! - [`suite`] reads a folder of cases and objects and validates it before anything runs; `parse`, `objects`,
//!   `shorthand` and [`schema`] are its parts, [`case`] is its result.
//! - [`mod@run`] runs one case in an `environment`: `breakage`, `faults` and `foreign` change it;
//!   `comparison`, `machine`, `why` and [`matching`] compare it with what the case expects; `checks` run
//!   after the steps.
//! - `installed`, `placeholders` and `health_checks` prepare the server for a folder without cases, and [`change`]
//!   previews the change between two such folders.
//! - `timeline` and `record` say what happened, with the help of `tracker`. [`warnings`] collects the server's warnings.
//!
//! A case that checks nothing fails: an empty assertion is rejected, and so is a fault that never occurred.

pub mod case;
pub mod change;
pub mod matching;
pub mod run;
pub mod schema;
pub mod suite;
pub mod warnings;
mod applied;
mod breakage;
mod checks;
mod comparison;
mod environment;
mod faults;
mod foreign;
mod health_checks;
mod installed;
mod machine;
mod objects;
mod parse;
mod placeholders;
mod record;
mod shorthand;
mod timeline;
mod tracker;
mod why;

pub use case::{Case, CaseFile};
pub use faults::call_name;
pub use objects::Objects;
pub use placeholders::missing_secrets;
pub use run::{Check, Outcome, run};
pub use suite::{Suite, SuiteError};
pub use why::Why;

/// Namespace of objects that name none.
const HOUSEHOLD: &str = hearth_kinds::HOUSEHOLD;
