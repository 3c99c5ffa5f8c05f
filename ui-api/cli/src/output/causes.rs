//! Keeps a command from printing one cause several times.

/// The messages that a command has printed.
#[derive(Clone, Debug, Default)]
pub(crate) struct Causes(Vec<String>);

impl Causes {
    /// Starts after a first line that has this message.
    pub(crate) fn after(message: &str) -> Self {
        Self(vec![message.to_owned()])
    }

    /// Returns the message if it is yet to be printed, and remembers it.
    pub(crate) fn take_new<'a>(&mut self, message: &'a str) -> Option<&'a str> {
        if message.is_empty() || self.0.iter().any(|old| quotes(old, message) || quotes(message, old)) {
            return None;
        }
        self.0.push(message.to_owned());
        Some(message)
    }
}

/// An owner quotes its dependent, as in `Container web: Secret door does not exist`.
fn quotes(message: &str, cause: &str) -> bool {
    message.strip_suffix(cause).is_some_and(|start| start.is_empty() || start.ends_with(": "))
}
