//! `hearth support`: bundles contain no secrets, and other commands can read them.

use std::os::unix::fs::PermissionsExt;

use hearth_cli::exit::Exit;

use super::full_server::{FullServer, PHOTOS, wait_until_idle};

/// A different secret in every place where users put them.
const APP_WITH_SECRETS: &str = r##"
apiVersion: v1
kind: Secret
metadata:
  name: vault
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"metadata\":{\"name\":\"vault\"},\"stringData\":{\"old\":\"PLANT-applied-18\"}}\n"
stringData:
  pw: "PLANT-secret-0"
  multi: "PLANT-line-1\nPLANT-line-2\n"
  json: '{"deep": ["PLANT-json-19"]}'
  env: "A=1\nB=PLANT-file-20\n"
---
apiVersion: hearth.dev/v1
kind: App
metadata:
  name: photos
  annotations: { note: "admin password: PLANT-note-3", "example.com/api-token": PLANT-annotation-4 }
spec:
  slug: photos
  mainService: web
  values:
    - { name: PW, valueFrom: { secretKeyRef: { name: vault, key: pw } } }
    - { name: DB_PASSWORD, value: "PLANT-value-5" }
    - { name: GREETING, value: "PLANT value 6!" }
  compose: |
    # the root password is PLANT-comment-7
    services:
      web:
        image: ghcr.io/example/photos:2.1  # PLANT-comment-8
        expose: ["8080"]
        command: ["serve", "--admin-password", "PLANT-flag-9", "--token=PLANT-flag-10"]
        environment:
          PW: ${PW}
          DB_PASSWORD: ${DB_PASSWORD}
          DATABASE_URL: postgres://joe:PLANT-url-11@db:5432/x
          TLS_KEY: |
            -----BEGIN PRIVATE KEY-----
            PLANT/pem/12
            -----END PRIVATE KEY-----
          SESSION_SALT: PLANT-env-13
        labels: { "example.basicauth": "joe:PLANT-label-14" }
        healthcheck: { test: ["CMD-SHELL", "curl -H 'Authorization: Bearer PLANT.bearer.15' http://x/"], interval: 1s }
      says:
        image: busybox:1
        command: [sh, -c, "echo logged in with $${PW} and PLANT-value-5, UExBTlQtc2VjcmV0LTA= PLANT-json-19 PLANT-file-20 PLANT-applied-18; exit 0"]
        environment: { PW: "${PW}" }
        restart: "no"
"##;

#[tokio::test(flavor = "multi_thread")]
async fn bundle_contains_no_secrets_and_is_readable() {
    let server = FullServer::start().await;
    let output = server.apply(APP_WITH_SECRETS, &[]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    server.until(&["logs", "app/photos"], "logged in with").await;
    // The values of the first generation remain only in the history.
    let changed =
        APP_WITH_SECRETS.replace("PLANT-value-5", "PLANT-later-16").replace("PLANT-env-13", "PLANT-later-17");
    assert_eq!(server.apply(&changed, &[]).await.exit, Exit::Done);
    server.until(&["history", "app/photos"], "generation 2").await;
    // Containers have no log while they are recreated.
    let output = server.run(&["wait", "app/photos", "--for", "ready", "--timeout", "120s"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    wait_until_idle(&server.running.engine()).await;
    let logs = server.run(&["logs", "app/photos"]).await.stdout;
    assert!(logs.contains("PLANT"), "the test needs logs that contain secrets: {logs}");

    for part in ["UExBTlQtc2VjcmV0LTA=", "PLANT-json-19", "PLANT-file-20", "PLANT-applied-18"] {
        assert!(logs.contains(part), "{part} in {logs}");
    }
    let output = server.run(&["get", "secret/vault", "-o", "yaml"]).await.stdout;
    assert!(output.contains("last-applied") && !output.contains("PLANT"), "{output}");
    let output = server.run(&["get", "secrets", "-o", "yaml"]).await.stdout;
    assert!(output.contains("last-applied") && !output.contains("PLANT"), "{output}");
    let output = server.run(&["get", "secret/vault", "-o", "yaml", "--reveal"]).await.stdout;
    assert!(output.contains("PLANT-applied-18"), "{output}");

    let file = server.folder.path().join("home.tar").display().to_string();
    let output = server.run(&["support", "bundle", "--out", &file]).await;
    assert!(output.exit == Exit::Usage && output.stderr.contains("--yes"), "{output:?}");
    assert!(!std::path::Path::new(&file).exists(), "written without confirmation");
    let output = server.run(&["support", "bundle", "--out", &file, "--yes"]).await;
    assert_eq!((output.exit, output.stdout.trim()), (Exit::Done, file.as_str()), "{output:?}");
    for part in ["with secrets removed", "apps", "logs", "Removed:"] {
        assert!(output.stderr.contains(part), "{part} in {output:?}");
    }
    let mode = std::fs::metadata(&file).unwrap().permissions().mode();
    assert_eq!(mode & 0o777, 0o600);
    let bytes = std::fs::read(&file).unwrap();
    let text = String::from_utf8_lossy(&bytes);
    let leaks: Vec<&str> = text
        .match_indices("PLANT")
        .map(|(at, _)| text.get(at.saturating_sub(80)..at + 40).unwrap_or("PLANT"))
        .collect();
    assert!(leaks.is_empty(), "{leaks:#?}");
    for encoded in ["UExBTlQt", "BMQU5UL", "QTEFOVC"] {
        assert!(!text.contains(encoded), "{encoded}");
    }
    let kubeconfig = std::fs::read_to_string(server.running.server.kubeconfig()).unwrap();
    let token = kubeconfig.lines().find_map(|line| line.trim().strip_prefix("token: ")).unwrap();
    assert!(!text.contains(token));
    let output = server.run(&["support", "bundle", "--out", &file, "--yes"]).await;
    assert_eq!(output.exit, Exit::Conflict, "existing files are not overwritten");
    assert_bundle_is_readable(&server, &file).await;
    server.running.stop().await;
}

async fn assert_bundle_is_readable(server: &FullServer, file: &str) {
    let output = server.run(&["support", "open", file]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    for part in ["Server running hearth ", "Doctor:", "Objects that are not Ready:", "hearth --from"] {
        assert!(output.stdout.contains(part), "{part} in {output:?}");
    }
    for (words, part) in [
        (vec!["get", "apps"], "photos"),
        (vec!["get", "all", "-A"], "container/photos-web"),
        (vec!["get", "containers", "-l", "hearth.dev/app=photos", "-o", "name"], "container/photos-web"),
        (vec!["get", "app/photos", "-o", "yaml"], "slug: photos"),
        (vec!["describe", "app/photos"], "app/photos is"),
        (vec!["why", "app/photos"], "app/photos is"),
        (vec!["tree", "app/photos"], "container/photos-web"),
        (vec!["events", "-A"], "app/photos"),
        (vec!["history", "app/photos"], "generation 2"),
        (vec!["history"], "app/photos  changed by admin"),
        (vec!["logs", "app/photos", "--search", "LOGGED"], "and (redacted)"),
        (vec!["configuration", "status"], "Configuration database "),
        (vec!["doctor"], "✓ database"),
    ] {
        let output = server.run(&[&["--from", file][..], &words[..]].concat()).await;
        assert!(output.stdout.contains(part), "{words:?}: {part} in {output:?}");
    }
    let output = server.run(&["--from", file, "get", "app/photo"]).await;
    assert!(
        output.exit == Exit::NotFound && output.stderr.contains("did you mean app/photos?"),
        "{output:?}"
    );
    let output = server.run(&["--from", file, "stop", "app/photos"]).await;
    assert!(
        output.exit == Exit::Rejected && output.stderr.contains("read-only support bundle"),
        "{output:?}"
    );
    let output = server.run(&["--from", "/nowhere.tar", "get", "apps"]).await;
    assert!(output.exit == Exit::Rejected && output.stderr.contains("cannot read"), "{output:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn logs_are_searched_before_lines_are_counted() {
    let server = FullServer::start().await;
    server
        .apply(&PHOTOS.replace("expose: [\"8080\"]", "expose: [\"8080\"]\n        command: [write]"), &[])
        .await;
    server.until(&["logs", "app/photos"], "three").await;
    for (flags, expected) in [
        (["--search", "TWO"], "two"),
        (["--until", "2999-01-01T00:00:00Z"], "three"),
        (["--until", "2001-01-01T00:00:00Z"], ""),
    ] {
        let output =
            server.run(&[&["logs", "container/photos-web", "--tail", "1"], &flags[..]].concat()).await;
        assert_eq!((output.exit, output.stdout.trim()), (Exit::Done, expected), "{flags:?}");
    }
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn report_names_the_fault_but_not_the_app() {
    let server = FullServer::start().await;
    server.machine.set_image_unknown("zelda.example/zelda:2.1", true);
    server.apply(&PHOTOS.replace("ghcr.io/example", "zelda.example").replace("photos", "zelda"), &[]).await;
    let report = server.until(&["support", "report"], "ImageUnknown in image-").await;
    assert!(report.stdout.contains("backups: Warning, NothingIsBackedUp"), "{report:?}");
    for private in ["zelda", "household", "/"] {
        assert!(!report.stdout.contains(private) && !report.stderr.contains(private), "{report:?}");
    }
    let names = server.until(&["support", "report", "--names"], "  app/zelda -n household").await.stdout;
    let placeholder = names.lines().find_map(|line| line.strip_suffix("  app/zelda -n household")).unwrap();
    assert!(report.stdout.contains(&format!("  {placeholder}: ")), "{placeholder} in {report:?}");
    server.running.stop().await;
}
