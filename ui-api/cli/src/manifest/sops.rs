//! Decrypts and encrypts manifests with the user's own `sops` program and keys. The plaintext stays in memory.

use std::io::{ErrorKind, Write};
use std::process::{Command, Stdio};

use serde_json::Value;

/// The fields of a Secret that are encrypted. Its name and keys stay readable, so that CI can check them.
pub(crate) const VALUES: &str = "^(data|stringData)$";

enum SopsError {
    /// The program did not run, with the reason.
    Unavailable(String),
    /// The program's own message.
    Failed(String),
}

fn command(arguments: &[&str]) -> Command {
    #[expect(clippy::disallowed_methods, reason = "the user's own sops")]
    let mut command = Command::new("sops");
    // Before 3.9, sops requires a rule for `/dev/stdin` in any `.sops.yaml` that it finds, although no rule is used.
    command.args(["--config", "/dev/null"]).args(arguments).arg("/dev/stdin");
    // sops would otherwise check online for a newer version.
    command.env("SOPS_DISABLE_VERSION_CHECK", "1");
    command
}

fn run(arguments: &[&str], input: &str) -> Result<Vec<u8>, SopsError> {
    let started =
        command(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut child = started.map_err(|error| {
        SopsError::Unavailable(match error.kind() {
            ErrorKind::NotFound => "`sops` is not installed; install it from https://getsops.io".to_owned(),
            _ => format!("`sops` cannot be started: {error}"),
        })
    })?;
    // sops reads all input before it writes. If it exits early, its own message says why.
    let written = child.stdin.take().map(|mut stdin| stdin.write_all(input.as_bytes()));
    let output = child.wait_with_output().map_err(|error| SopsError::Failed(error.to_string()))?;
    if output.status.success() && matches!(written, Some(Ok(()))) {
        return Ok(output.stdout);
    }
    let message = String::from_utf8_lossy(&output.stderr);
    let reason = message.lines().map(str::trim).find(|line| !line.is_empty()).unwrap_or("no error message");
    Err(SopsError::Failed(reason.to_owned()))
}

/// Returns the plaintext of a file, or why it cannot be decrypted.
pub(super) fn decrypt(_name: &str, text: &str) -> Result<String, String> {
    let format = if text.trim_start().starts_with('{') { "json" } else { "yaml" };
    match run(&["--decrypt", "--input-type", format, "--output-type", format], text) {
        Ok(bytes) => String::from_utf8(bytes).map_err(|_| "is not text after decryption".to_owned()),
        Err(SopsError::Unavailable(reason)) => Err(format!("is encrypted with SOPS, but {reason}")),
        Err(SopsError::Failed(reason)) => Err(format!(
            "`sops` cannot decrypt it ({reason}); set SOPS_AGE_KEY_FILE to your key, and check with `sops --decrypt`"
        )),
    }
}

/// Returns a Secret as YAML with its values encrypted for age recipients, or why it cannot be encrypted.
pub(crate) fn encrypt(secret: &Value, recipients: &[String]) -> Result<String, String> {
    let recipients = recipients.join(",");
    let formats = ["--input-type", "json", "--output-type", "yaml"];
    let arguments =
        [&["--encrypt", "--age", &recipients, "--encrypted-regex", VALUES][..], &formats[..]].concat();
    match run(&arguments, &secret.to_string()) {
        Ok(bytes) => String::from_utf8(bytes).map_err(|_| "`sops` did not return text".to_owned()),
        Err(SopsError::Unavailable(reason)) => Err(reason),
        Err(SopsError::Failed(reason)) => Err(format!("`sops` failed ({reason})")),
    }
}

#[cfg(test)]
mod tests {
    use super::command;

    #[test]
    fn sops_ignores_creation_rules_in_the_repository() {
        let command = command(&["--decrypt"]);
        assert_eq!(Vec::from_iter(command.get_args().take(2)), ["--config", "/dev/null"]);
    }
}
