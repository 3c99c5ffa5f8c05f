//! The server is killed again and again while its manifests change and are partly written.

use std::collections::BTreeMap;
use std::time::Duration;

use super::{advance_until_deleted, delete_manifest, manifest_path, secret, write_manifest};
use crate::test_server::{SeededRandom, TestServer, on_fake_with_manifests, repetitions};

const KILLS: usize = 25;
const MAX_LIFETIME: Duration = Duration::from_millis(700);
/// Secrets that always have a file, possibly a partly written one.
const PERMANENT: [&str; 3] = ["a", "b", "c"];
/// Secrets whose files are deleted and written again.
const TEMPORARY: [&str; 3] = ["x", "y", "z"];

#[test]
#[ignore = "long"]
fn long_fake_random_kills_during_manifest_changes_converge() {
    on_fake_with_manifests(async |server| {
        random_kills_during_manifest_changes_converge(
            server,
            &mut SeededRandom::with_seed(SeededRandom::seed_from_env()),
        )
        .await
    });
}

fn file_name(name: &str) -> String {
    format!("{name}.yaml")
}

// Values in base64.
const FIRST: &str = "Zmlyc3Q=";
const LAST: &str = "bGFzdA==";
const BY_HAND: &str = "YnkgaGFuZA==";

async fn wait_for_word(server: &TestServer, name: &str, word: &str) {
    server
        .wait_for(&format!("secret {name} has the value {word}"), async || {
            server.advance_minutes(1).await;
            (server.find("Secret", name)?.to_value()["data"]["word"] == word).then_some(())
        })
        .await;
}

async fn random_kills_during_manifest_changes_converge(server: &TestServer, random: &mut SeededRandom) {
    server.apply(&secret("mine", "by hand")).await;
    for name in PERMANENT.iter().chain(&TEMPORARY) {
        write_manifest(server, &file_name(name), &[&secret(name, "first")]);
    }
    let mut uids = BTreeMap::new();
    for name in PERMANENT {
        wait_for_word(server, name, FIRST).await;
        uids.insert(name, server.get("Secret", name)["metadata"]["uid"].clone());
    }
    server.stop().await;
    server.machine.hand_over_to_process().await;
    for kill in 0..KILLS * repetitions() {
        let mut process = server.spawn_process();
        if random.below(4) > 0 {
            server.wait_until_accepting(&mut process).await;
        }
        for act in 0..4 {
            change_random_file(server, random, &format!("{kill}-{act}"));
            tokio::time::sleep(random.duration_below(MAX_LIFETIME / 4)).await;
        }
        process.kill();
    }
    for name in PERMANENT {
        write_manifest(server, &file_name(name), &[&secret(name, "last")]);
    }
    write_manifest(server, &file_name("x"), &[&secret("x", "last")]);
    for name in ["y", "z"] {
        // It may be deleted already.
        let _ = std::fs::remove_file(manifest_path(server, &file_name(name)));
    }
    server.machine.take_back_from_process().await;
    server.start().await;
    for name in ["x"].into_iter().chain(PERMANENT) {
        wait_for_word(server, name, LAST).await;
    }
    for name in ["y", "z"] {
        advance_until_deleted(server, "Secret", name).await;
    }
    for (name, uid) in uids {
        assert_eq!(server.get("Secret", name)["metadata"]["uid"], uid, "{name} always had a file");
    }
    assert_eq!(server.get("Secret", "mine")["data"]["word"], BY_HAND);
}

/// Writes, truncates or deletes one of the files.
fn change_random_file(server: &TestServer, random: &mut SeededRandom, word: &str) {
    match random.below(5) {
        0 | 1 => {
            let name = *random.choose(&PERMANENT);
            write_manifest(server, &file_name(name), &[&secret(name, word)]);
        }
        // An editor that writes in place and is not finished.
        2 => {
            let (name, text) = (*random.choose(&PERMANENT), secret("half", word).to_string());
            let end = 1 + usize::try_from(random.below(text.len() as u64 - 2)).unwrap();
            std::fs::write(manifest_path(server, &file_name(name)), &text[..end]).unwrap();
        }
        3 => {
            let name = *random.choose(&TEMPORARY);
            write_manifest(server, &file_name(name), &[&secret(name, word)]);
        }
        _ => {
            let name = *random.choose(&TEMPORARY);
            if manifest_path(server, &file_name(name)).exists() {
                delete_manifest(server, &file_name(name));
            }
        }
    }
}
