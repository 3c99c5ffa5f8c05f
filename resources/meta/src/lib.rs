//! Types that all kinds of objects share.
//!
//! - [`resource`]: what makes a type an object ([`Resource`]), and the description of a kind for the store and the API
//!   ([`KindInfo`]).
//! - [`status`], [`summary`], [`reason`], [`condition`], [`difference`], [`progress`]: the fields that every status has.
//!   The server computes them once, so that all clients show the same.
//! - [`mod@text`]: sentences for users, with the codes by which clients translate them.
//! - [`problem`], [`schema`], [`name`], [`quantity`], [`duration`]: validation of input.
//! - [`local_time`]: times in the time zone of their reader.
//! - [`labels`]: the labels, annotations and finalizers that Hearth sets.
//! - [`members`]: what users who are no admins may change.
//! - [`migration`]: how objects that were stored in an older format are rewritten.
//! - [`database`]: how an app asks for a database.
//! - [`oidc`]: the names and rules of the sign-in with OpenID Connect.
//! - [`mod@reference`]: how one object refers to another ([`ObjectRef`]).
//!
//! No I/O, no clock, no async: everything here is a plain value or a pure function.
#![forbid(unsafe_code)]

pub mod resource;
pub mod reference;
pub mod summary;
pub mod reason;
pub mod condition;
pub mod difference;
pub mod progress;
pub mod status;
pub mod text;
pub mod problem;
pub mod schema;
pub mod schema_types;
pub mod name;
pub mod node;
pub mod orphans;
pub mod path;
pub mod quantity;
pub mod duration;
pub mod local_time;
pub mod labels;
pub mod members;
pub mod migration;
pub mod overrides;
pub mod capability;
pub mod oidc;
pub mod database;
pub mod backup_mode;
mod device;
mod lazy;

pub use capability::{APP_CAPABILITIES, GRANTABLE_CAPABILITIES, canonical_capability};
pub use condition::{Condition, ConditionStatus};
pub use device::DeviceClass;
pub use difference::{DiffState, FieldDiff};
pub use lazy::Lazy;
pub use problem::{Position, Problem};
pub use progress::{Progress, Unit};
pub use reason::{Reason, ReasonClass};
pub use reference::ObjectRef;
pub use resource::{Claim, ClaimHolder, KindInfo, Resource, Scope, SlowValidation};
pub use status::{CommonStatus, Drift, HasCommonStatus};
pub use summary::Summary;
pub use text::Text;

pub use k8s_openapi::apimachinery::pkg::apis::meta::v1::{MicroTime, ObjectMeta, OwnerReference, Time};
pub use k8s_openapi::jiff::{SignedDuration, Timestamp};
