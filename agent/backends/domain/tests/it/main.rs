//! The backends of the home's domain, against real servers and stand-ins on the loopback address.
#![allow(clippy::unwrap_used, clippy::panic, reason = "everything here is a test")]

mod providers;
mod real_domain;
