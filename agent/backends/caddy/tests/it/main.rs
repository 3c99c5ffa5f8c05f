//! Contract tests of the reverse proxy with a real Caddy.
//!
//! Each test starts its own Caddy: `$HEARTH_TEST_CADDY`, or `caddy` on the path. If there is none, the tests are
//! skipped, or fail with `HEARTH_REAL=1`.

#[cfg(test)]
mod real_caddy;
