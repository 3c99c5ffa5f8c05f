//! The objects that Hearth declares itself: the proxy and its name, the home network, and the standard folders.

pub mod bundle;
pub(crate) mod home_network;
mod proxy_image;
pub(crate) mod standard_folders;
