//! People and their shares.

pub mod user;
pub mod share;
