//! Contract tests of the reverse proxy with a real Caddy.
//!
//! Each test starts its own Caddy: `$HEARTH_TEST_CADDY`, or `caddy` on the path.

#[cfg(test)]
mod real_caddy;
