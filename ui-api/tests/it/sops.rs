//! Secrets that the real `sops` has encrypted, on the command line.

use std::path::Path;
use std::process::Command;

use hearth_engine::Key;

use super::test_server::TestServer;

const SECRET: &str =
    "apiVersion: v1\nkind: Secret\nmetadata:\n  name: mail\nstringData:\n  password: hunter2\n";

/// Returns whether the program succeeded, and all its output.
#[expect(clippy::disallowed_methods, reason = "runs the programs that a user would run")]
fn run(directory: &Path, variables: &[(&str, &str)], words: &[&str]) -> (bool, String) {
    let mut command = Command::new(words[0]);
    command.args(&words[1..]).current_dir(directory).env("HOME", directory).envs(variables.iter().copied());
    let output = tokio::task::block_in_place(|| command.output()).unwrap();
    (output.status.success(), String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the real machine"]
async fn real_sops_secret_is_validated_and_applied() {
    let server = TestServer::start().await;
    let directory = server.folder.path();
    // age accepts SSH keys, so the test needs no further program.
    assert!(run(directory, &[], &["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", "key"]).0);
    let recipient = std::fs::read_to_string(directory.join("key.pub")).unwrap();
    let file = server.file("secret.sops.yaml", SECRET);
    let file = file.as_str();
    let words =
        ["sops", "-e", "-i", "--age", recipient.trim(), "--encrypted-regex", "^(data|stringData)$", file];
    assert!(run(directory, &[], &words).0);
    let hearth = |command: &str, variables: &[(&str, &str)]| {
        let words = [env!("CARGO_BIN_EXE_hearth"), "--kubeconfig", server.kubeconfig(), command, "-f", file];
        run(directory, variables, &words)
    };
    assert_eq!(hearth("validate", &[("PATH", "/nowhere")]), (true, "secret/mail is valid\n".to_owned()));
    for (variable, advice) in
        [(("PATH", "/nowhere"), "not installed"), (("SOPS_AGE_KEY", ""), "SOPS_AGE_KEY_FILE")]
    {
        let (is_applied, output) = hearth("apply", &[variable]);
        assert!(!is_applied && output.contains(advice), "{output}");
    }
    let stored = || server.store.get(&Key::new("Secret", "household", "mail"));
    assert!(stored().is_none());
    for command in ["diff", "apply"] {
        let (_, output) = hearth(command, &[("SOPS_AGE_SSH_PRIVATE_KEY_FILE", "key")]);
        assert!(output.contains("secret/mail") && !output.contains("hunter2"), "{output}");
    }
    assert_eq!(stored().unwrap().body["data"]["password"], "aHVudGVyMg==");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the real machine"]
async fn real_sops_encrypts_secrets_of_imported_stacks() {
    let folder = tempfile::tempdir().unwrap();
    let directory = folder.path();
    assert!(run(directory, &[], &["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", "key"]).0);
    let recipient = std::fs::read_to_string(directory.join("key.pub")).unwrap();
    let compose = "services: { cache: { image: redis:8, command: redis-server --requirepass hunter2, \
                   environment: { API_KEY: 'a$$b \"c\"', OTHER_TOKEN: $UNSET } } }";
    std::fs::create_dir(directory.join("cache")).unwrap();
    std::fs::write(directory.join("cache/compose.yaml"), compose).unwrap();
    let hearth = env!("CARGO_BIN_EXE_hearth");
    let words = [hearth, "import", "cache", "--to-repository", "out", "--recipient", recipient.trim()];
    let (is_converted, output) = run(directory, &[], &words);
    assert!(is_converted && output.contains("household/cache-values: UNSET"), "{output}");
    assert_eq!(run(directory, &[], &["grep", "-r", "hunter2", "out"]), (false, String::new()));
    let words = ["sops", "--decrypt", "--output-type", "json", "out/apps/cache/secret.sops.yaml"];
    let (_, output) = run(directory, &[("SOPS_AGE_SSH_PRIVATE_KEY_FILE", "key")], &words);
    let secret: serde_json::Value = serde_json::from_str(&output).unwrap();
    assert_eq!(
        secret["stringData"],
        serde_json::json!({ "API_KEY": "a$b \"c\"", "CACHE_ARGUMENT": "hunter2" })
    );
    let (has_passed, output) = run(directory, &[], &[hearth, "test", "out", "--strict"]);
    assert!(has_passed, "{output}");
}
