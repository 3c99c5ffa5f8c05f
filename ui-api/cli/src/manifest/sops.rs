//! Decrypts a manifest with the user's own `sops` program and keys. The plaintext stays in memory.

use std::io::{ErrorKind, Write};
use std::process::{Command, Stdio};

fn decrypt_command(format: &str) -> Command {
    #[expect(clippy::disallowed_methods, reason = "the user's own sops")]
    let mut command = Command::new("sops");
    // Before 3.9, sops requires a rule for `/dev/stdin` in any `.sops.yaml` that it finds, although decryption uses no rule.
    command.args(["--config", "/dev/null"]);
    command.args(["--decrypt", "--input-type", format, "--output-type", format, "/dev/stdin"]);
    // sops would otherwise check online for a newer version.
    command.env("SOPS_DISABLE_VERSION_CHECK", "1");
    command
}

/// Returns the plaintext of a file, or why it cannot be decrypted.
pub(super) fn decrypt(_name: &str, text: &str) -> Result<String, String> {
    let mut command = decrypt_command(if text.trim_start().starts_with('{') { "json" } else { "yaml" });
    let started = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut child = started.map_err(|error| match error.kind() {
        ErrorKind::NotFound => {
            "is encrypted with SOPS, but `sops` is not installed; install it from https://getsops.io"
                .to_owned()
        }
        _ => format!("is encrypted with SOPS, but `sops` cannot be started: {error}"),
    })?;
    // sops reads all input before it writes. If it exits early, its own message says why.
    let written = child.stdin.take().map(|mut input| input.write_all(text.as_bytes()));
    let output = child.wait_with_output().map_err(|error| format!("`sops` failed: {error}"))?;
    if output.status.success() && matches!(written, Some(Ok(()))) {
        return String::from_utf8(output.stdout).map_err(|_| "is not text after decryption".to_owned());
    }
    let message = String::from_utf8_lossy(&output.stderr);
    let reason = message.lines().map(str::trim).find(|line| !line.is_empty()).unwrap_or("no error message");
    Err(format!(
        "`sops` cannot decrypt it ({reason}); set SOPS_AGE_KEY_FILE to your key, and check with `sops --decrypt`"
    ))
}

#[cfg(test)]
mod tests {
    use super::decrypt_command;

    #[test]
    fn sops_ignores_creation_rules_in_the_repository() {
        let command = decrypt_command("yaml");
        assert_eq!(Vec::from_iter(command.get_args().take(2)), ["--config", "/dev/null"]);
    }
}
