//! What the kinds promise to those who act on them.

#[cfg(test)]
mod host_tables;
#[cfg(test)]
mod user_names;
