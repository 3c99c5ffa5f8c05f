//! Has no code. `Cargo.toml` explains its purpose.
