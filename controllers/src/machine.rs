//! The machine itself: its settings, files, units and packages, and its place in the swarm.

pub(crate) mod settings;
pub(crate) mod host;
pub mod swarm;
