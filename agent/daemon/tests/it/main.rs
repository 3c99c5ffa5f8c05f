//! The agent from outside, through its socket.

#[cfg(test)]
mod remote_backends;
