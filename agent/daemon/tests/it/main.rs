//! The agent from outside, through its socket.

#[cfg(test)]
mod remote_backends;
#[cfg(test)]
mod real_disks;
#[cfg(test)]
mod releases;
