//! What all backends need: programs and their units, private files, mounts, and what the kernel says of the hardware.

pub(crate) mod blocking;
pub(crate) mod kernel;
pub(crate) mod private_files;
pub(crate) mod program;
pub(crate) mod transient;
pub(crate) mod sandbox;
pub(crate) mod mounts;
pub(crate) mod bin_covers;
pub(crate) mod remote;
pub(crate) mod hardware;
pub(crate) mod room;
pub(crate) mod samba;
pub(crate) mod writers;
