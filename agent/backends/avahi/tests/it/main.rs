//! Contract tests of published names with two real Avahis on a private network.
//!
//! Each test starts both devices in network namespaces. That needs root, `avahi-daemon` and `dbus-daemon`; without them the
//! tests are skipped, or fail with `HEARTH_REAL=1`.

#[cfg(test)]
mod device;
#[cfg(test)]
mod real_avahi;
