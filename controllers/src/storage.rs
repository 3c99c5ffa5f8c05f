//! Disks, people's folders on them, and the folders that televisions play.

pub mod credentials;
pub(crate) mod disk;
pub(crate) mod disk_check;
pub mod erasure;
pub(crate) mod moves;
pub(crate) mod offered;
pub mod folder;
pub(crate) mod media_server;
pub mod sleep;
