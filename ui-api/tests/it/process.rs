//! The program as a process: signals, environment and shell completion.

use std::io::{BufRead, BufReader};
use std::os::unix::fs::PermissionsExt;
use std::process::{Command, Stdio};
use std::time::Duration;

use hearth_cli::exit::Exit;

use super::test_server::TestServer;

#[tokio::test(flavor = "multi_thread")]
async fn interrupt_says_that_server_continues() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    #[expect(clippy::disallowed_methods, reason = "tests the program itself")]
    let mut program = Command::new(env!("CARGO_BIN_EXE_hearth"))
        .args(["--kubeconfig", server.kubeconfig(), "get", "apps", "--watch"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(program.stdout.take().unwrap()).lines();
    let ended = tokio::task::spawn_blocking(move || {
        let first = lines.next().unwrap().unwrap();
        assert!(first.starts_with("NAME"), "{first}");
        let id = rustix::process::Pid::from_raw(program.id().try_into().unwrap()).unwrap();
        rustix::process::kill_process(id, rustix::process::Signal::INT).unwrap();
        drop(lines);
        program.wait_with_output().unwrap()
    });
    let ended = tokio::time::timeout(Duration::from_secs(60), ended).await.unwrap().unwrap();
    let output = String::from_utf8_lossy(&ended.stderr).into_owned();
    assert_eq!(ended.status.code(), Some(130), "{output}");
    assert!(output.contains("continues"), "{output}");
}

#[tokio::test(flavor = "multi_thread")]
async fn interrupt_is_ignored_while_editor_is_open() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let (open, resume) = (server.folder.path().join("open"), server.folder.path().join("resume"));
    let script = format!(
        "touch {}; while [ ! -e {} ]; do sleep 0.05; done; sed -i 's/image: x/image: y/' \"$1\"",
        open.display(),
        resume.display()
    );
    let editor = server.file("editor.sh", &format!("#!/bin/sh\n{script}\n"));
    std::fs::set_permissions(&editor, std::fs::Permissions::from_mode(0o755)).unwrap();
    #[expect(clippy::disallowed_methods, reason = "tests the program itself")]
    let program = std::process::Command::new(env!("CARGO_BIN_EXE_hearth"))
        .args(["--kubeconfig", server.kubeconfig(), "edit", "app/photos", "--yes", "--editor", &editor])
        .stdout(std::process::Stdio::piped())
        .stderr(std::process::Stdio::piped())
        .spawn()
        .unwrap();
    while !open.exists() {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    let id = rustix::process::Pid::from_raw(program.id().try_into().unwrap()).unwrap();
    // Twice, because the first one could end the handler.
    for _ in 0..2 {
        rustix::process::kill_process(id, rustix::process::Signal::INT).unwrap();
        tokio::time::sleep(Duration::from_millis(300)).await;
    }
    std::fs::write(&resume, "").unwrap();
    let ended = tokio::task::spawn_blocking(move || program.wait_with_output().unwrap());
    let ended = tokio::time::timeout(Duration::from_secs(60), ended).await.unwrap().unwrap();
    assert_eq!(ended.status.code(), Some(0), "{}", String::from_utf8_lossy(&ended.stderr));
    let now = server.run(&["get", "app/photos", "-o", "jsonpath={.spec.compose}"]).await.stdout;
    assert!(now.contains("image: y"), "{now}");
}

#[tokio::test(flavor = "multi_thread")]
async fn ignores_own_kubeconfig_without_contexts() {
    let server = TestServer::start().await;
    let made = server.run(&["token", "create", "anna", "--role", "member", "--namespace", "anna"]).await;
    let token = server.file("anna.token", &made.stdout);
    let text = std::fs::read_to_string(server.kubeconfig()).unwrap();
    let url = text.lines().find_map(|line| line.trim().strip_prefix("server: ")).unwrap().to_owned();
    let ca = server.folder.path().join("data/pki/ca.crt").display().to_string();
    std::fs::create_dir(server.folder.path().join("hearth")).unwrap();
    let words = [&url, "--token-file", &token, "--ca", &ca, "--name", "cabin"];
    let own = server.folder.path().join("hearth/kubeconfig").display().to_string();
    let words = [&["login"][..], &words].concat();
    assert_eq!(server.run_with(&own, &words).await.exit, Exit::Done);
    let listed = || {
        #[expect(clippy::disallowed_methods, reason = "the program finds its file by its environment")]
        let mut command = Command::new(env!("CARGO_BIN_EXE_hearth"));
        command.env("XDG_CONFIG_HOME", server.folder.path()).env_remove("HEARTH_KUBECONFIG");
        let output = command.args(["context", "list"]).output().unwrap();
        String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
    };
    assert!(tokio::task::block_in_place(listed).contains("cabin"));
    assert_eq!(server.run_with(&own, &["context", "delete", "cabin"]).await.exit, Exit::Done);
    let output = tokio::task::block_in_place(listed);
    // Then it reads the admin's file of this machine, whether there is one or not.
    assert!(!output.contains("cabin") && !output.contains(&own), "{output}");
}

#[tokio::test(flavor = "multi_thread")]
async fn completes_kinds_and_object_names() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    server.create_app("album").await;
    let kubeconfig = server.kubeconfig().to_owned();
    let completions = async |words: &[&str]| {
        let words: Vec<String> = words.iter().map(|word| (*word).to_owned()).collect();
        let kubeconfig = kubeconfig.clone();
        // Completion gives up on a server that is slow, as it is on a busy machine.
        let first_answer =
            move || (0..10).map(|_| completions(&kubeconfig, &words)).find(|found| !found.is_empty());
        tokio::task::spawn_blocking(first_answer).await.unwrap().unwrap_or_default()
    };
    assert_eq!(completions(&["why", "ap"]).await, ["app/"]);
    assert_eq!(completions(&["why", "app/"]).await, ["app/album", "app/photos"]);
    assert_eq!(completions(&["get", "apps"]).await, ["apps"]);
    assert_eq!(completions(&["edit", "app/ph"]).await, ["app/photos"]);
    assert_eq!(completions(&["set", "app/ph"]).await, ["app/photos"]);
    assert_eq!(completions(&["export", "app/ph"]).await, ["app/photos"]);
    assert_eq!(completions(&["upgrade", "ph"]).await, ["photos"]);
    assert_eq!(completions(&["uninstall", "al"]).await, ["album"]);
    assert_eq!(completions(&["schema", "vol"]).await, ["volume"]);
    assert!(completions(&["rollb"]).await.contains(&"rollback".to_owned()));
    for shell in ["bash", "zsh", "fish"] {
        let output = server.run(&["completion", shell]).await;
        assert!(output.exit == Exit::Done && output.stdout.contains("COMPLETE"), "{output:?}");
    }
}

/// The completions that a shell gets.
#[expect(clippy::disallowed_methods, reason = "tests the program itself")]
fn completions(kubeconfig: &str, words: &[String]) -> Vec<String> {
    let ended = std::process::Command::new(env!("CARGO_BIN_EXE_hearth"))
        .env("COMPLETE", "fish")
        .env("HEARTH_KUBECONFIG", kubeconfig)
        .args(["--", "hearth"])
        .args(words)
        .output()
        .unwrap();
    let output = String::from_utf8(ended.stdout).unwrap();
    // A tab separates the description.
    output.lines().map(|line| line.split('\t').next().unwrap_or_default().to_owned()).collect()
}
