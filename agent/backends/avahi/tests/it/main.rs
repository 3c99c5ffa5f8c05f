//! Contract tests of published names with two real Avahis on a private network.
//!
//! Each test starts both devices in network namespaces. That needs root, `avahi-daemon` and `dbus-daemon`.

#[cfg(test)]
mod device;
#[cfg(test)]
mod real_avahi;
