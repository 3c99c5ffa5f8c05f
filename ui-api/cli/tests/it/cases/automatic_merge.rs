//! `hearth test --base --strict` on pull requests against the example repository: mistakes fail, and harmless changes pass.

use hearth_cli::exit::Exit;
use serde_json::Value;

use super::repository::{COMPOSE, NEWS, Replacement, SITE, pull_request, run_in, run_workflow};

const SECRET: &str = "apps/news/secret.sops.yaml";
const SITE_COMPOSE: &str = "apps/site/compose.yaml";
const PACKAGE: &str = include_str!("../../../../../charts/packages/jellyfin/package.yaml");
const PLAIN_SECRET: &str = "{ apiVersion: v1, kind: Secret, metadata: { name: news }, stringData: { db-password: hunter2, admin-password: b } }";
const WIKI: &str = "{ apiVersion: hearth.dev/v1, kind: App, metadata: { name: wiki }, spec: { compose: \
                    'services: { web: { image: wiki, expose: [80], volumes: [./data:/data] } }' } }";
const EVA: &str =
    "{ apiVersion: hearth.dev/v1, kind: User, metadata: { name: eva }, spec: { role: Member } }";

/// What SOPS does to a file besides the edit itself.
pub(super) const NEW_CHECKSUM: Replacement<'_> =
    (SECRET, "mac: ENC[AES256_GCM,data:w1KR", "mac: ENC[AES256_GCM,data:AAAA");
const RENAMED_DATABASE: [Replacement<'_>; 2] =
    [(COMPOSE, "  db:\n", "  postgres:\n"), (COMPOSE, "db: { condition", "postgres: { condition")];

/// Each mistake with a part of the message about it.
const MISTAKES: &[(&[Replacement<'_>], &str)] = &[
    (&[(NEWS, "name: news }", "name: reader }")], "app/news leaves its data on the disk"),
    (
        &[(NEWS, "  slug:", "  data: [{ path: ./database, class: Cache }]\n  slug:")],
        "treats ./database as a cache",
    ),
    (&[("backups.yaml", "", "")], "backuptarget/usb receives no more backups"),
    (&[(COMPOSE, "postgresql/data", "postgres/data")], "would move to /var/lib/postgres/data"),
    (&[(SECRET, "data:yuhI", "data:AAAA"), NEW_CHECKSUM], "would lock the app out"),
    (&[(SECRET, "", PLAIN_SECRET)], "is not encrypted, although its name says so"),
    (&[(SECRET, "data:3RoA", "data:AAAA")], "was edited without SOPS"),
    (&[(NEWS, "  access: { who: People, people: [ben] }\n", "")], "app/news no longer requires sign-in"),
    (&RENAMED_DATABASE, "no longer has a service db, but DATABASE_URL of service web"),
    (&[(NEWS, "  values:\n", "  values:\n    - { name: THEME, value: dark }\n")], "THEME has no effect"),
    // Other mistakes of the same classes.
    (&[(SITE, "name: site", "name: pages")], "app/pages is installed from the same Compose file"),
    (&[(NEWS, "", ""), (COMPOSE, "", "")], "app/news leaves its data on the disk"),
    (
        &[(NEWS, "  slug:", "  data: [{ path: ./database, class: Files }]\n  slug:")],
        "no longer takes a snapshot",
    ),
    (
        &[(
            "wiki.yaml",
            "",
            "{ apiVersion: hearth.dev/v1, kind: App, metadata: { name: wiki }, spec: { data: [{ path: ./db, class: Cache }], \
             compose: 'services: { db: { image: \"postgres:17\", environment: [POSTGRES_PASSWORD=a], \
             volumes: [./db:/var/lib/postgresql/data] } }' } }",
        )],
        "treats the database in ./db as a cache",
    ),
    (&[("backups.yaml", "  schedule:", "  keep: { daily: 1 }\n  schedule:")], "keeps only 1 daily"),
    (&[("backups.yaml", "  schedule:", "  exclude: [app/news]\n  schedule:")], "no longer backs up app/news"),
    (&[(SITE_COMPOSE, "nginx/html", "nginx/htm")], "at /usr/share/nginx/htm/index.html instead of"),
    (&[(SITE_COMPOSE, "./public", "./pubic")], "mounts a data directory at /usr/share/nginx/html"),
    (&[(COMPOSE, "@db/", "@database/")], "has no service database"),
    (&[(SECRET, "", ""), ("secret.yaml", "", PLAIN_SECRET)], "would lock the app out"),
    (
        &[(
            "other.yaml",
            "",
            "{ apiVersion: v1, kind: Secret, metadata: { name: a }, stringData: { a: hunter2 } }",
        )],
        "secret/a is not encrypted",
    ),
    (&[(SECRET, "stringData:\n", "stringData:\n    token: hunter2\n")], "stringData.token: is not encrypted"),
    (&[(SECRET, "    name: news\n", "    name: news\n    labels: { a: b }\n")], "was edited without SOPS"),
    (&[(SECRET, "recipient: age1l", "recipient: age1x")], "may be the server's key"),
    (&[(SECRET, "", "")], "secret/news is no longer declared, but is still in use"),
    (&[(NEWS, "who: People, people: [ben]", "who: Everyone")], "app/news no longer requires sign-in"),
    (&[(NEWS, "people: [ben]", "people: [ben], publicPaths: [/api]")], "serves /api without sign-in"),
    (&[(SITE, "  slug:", "  exposure: Internet\n  slug:")], "app/site becomes public"),
    (
        &[(
            SITE,
            "  slug:",
            "  permissions: { ports: [{ name: a, containerPort: 22, hostPort: 2222 }] }\n  slug:",
        )],
        "accept connections on port 2222/tcp",
    ),
    (&[(NEWS, "internet: true", "lan: true")], "can connect to devices on your local network"),
    (&[("users.yaml", "role: Member", "role: Admin")], "user/ben becomes an admin"),
    (&[("shares.yaml", "[anna], read: [ben]", "[anna, ben]")], "lets ben change and delete photos"),
    (&[("apps/site/package.yaml", "", PACKAGE)], "package.yaml requires the folder media at /media"),
    (&[("apps/site/public/logo.png", "", "\0")], "binary or too large for a Git source"),
];

const HARMLESS: &[&[Replacement<'_>]] = &[
    &[(COMPOSE, "miniflux:2.3.3", "miniflux:2.4.0")],
    &[(COMPOSE, "postgres:16.10", "postgres:16.11")],
    &[(
        COMPOSE,
        "      CREATE_ADMIN:",
        "      # Hourly.\n      POLLING_FREQUENCY: \"60\"\n      CREATE_ADMIN:",
    )],
    &[RENAMED_DATABASE[0], RENAMED_DATABASE[1], (COMPOSE, "@db/", "@postgres/")],
    &[(SECRET, "data:3RoA", "data:AAAA"), NEW_CHECKSUM],
    &[(NEWS, "  slug:", "  resources: { memoryLimit: 1Gi }\n  hostNames: [news.home.arpa]\n  slug:")],
    &[(NEWS, "internet: true", "internet: false")],
    &[(SITE, "  slug:", "  access: { who: Household }\n  slug:")],
    &[(SITE, "  slug:", "  state: Stopped\n  slug:")],
    &[("apps/site/public/index.html", "", "Hello"), ("apps/site/public/about.html", "", "About")],
    &[(SITE, "", ""), (SITE_COMPOSE, "", "")],
    &[("wiki.yaml", "", WIKI)],
    &[("eva.yaml", "", EVA), ("users.yaml", "displayName: Ben", "displayName: Benjamin")],
    &[("shares.yaml", "write: [anna], read: [ben]", "read: [anna]")],
    &[("backups.yaml", "{ at: \"03:30\" }", "{ at: \"04:00\" }\n  keep: { daily: 60 }")],
    &[("README.md", "", "# Home")],
    &[(NEWS, "name: news }", "name: reader, annotations: { hearth.dev/renamed-from: news } }")],
];

/// Returns the output if the check misses the mistake.
async fn find_miss((edits, message): &(&[Replacement<'_>], &str)) -> Option<String> {
    let (output, report) = run_workflow(&pull_request(edits)).await;
    let text = format!("{}{}", output.stdout, output.stderr);
    assert!(!text.contains("hunter2") && !report.contains("hunter2"), "{text}");
    let is_caught = [Exit::Differs, Exit::Rejected].contains(&output.exit) && text.contains(message);
    (!is_caught).then(|| format!("{message:?} is missed ({:?}):\n{text}", output.exit))
}

#[tokio::test]
#[ignore = "long"]
async fn long_mistakes_fail_the_strict_check() {
    let mut misses = Vec::new();
    for mistake in MISTAKES {
        misses.extend(find_miss(mistake).await);
    }
    assert!(misses.is_empty(), "{}", misses.join("\n"));
}

#[tokio::test]
#[ignore = "long"]
async fn long_harmless_changes_pass_the_strict_check() {
    let mut failures = Vec::new();
    for edits in HARMLESS {
        let (output, _) = run_workflow(&pull_request(edits)).await;
        if output.exit != Exit::Done {
            failures.push(format!("{edits:?}:\n{}{}", output.stdout, output.stderr));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[tokio::test]
async fn mistakes_that_need_no_simulation_fail() {
    let messages = ["although its name", "stringData.token", "package.yaml requires"];
    for mistake in MISTAKES.iter().filter(|(_, message)| messages.iter().any(|part| message.contains(part))) {
        assert_eq!(find_miss(mistake).await, None);
    }
}

#[tokio::test]
async fn strict_check_fails_on_all_that_is_not_accepted() {
    let mut edits = vec![
        RENAMED_DATABASE[0],
        RENAMED_DATABASE[1],
        ("backups.yaml", "", ""),
        (NEWS, "  access: { who: People, people: [ben] }\n", ""),
        (NEWS, "  values:\n", "  values:\n    - { name: THEME, value: dark }\n"),
    ];
    // The IDs of the missing backup target, and of an effect that this change does not have.
    edits.push((".hearth-accept", "", "6aa0b3f9fa32 backuptarget/usb\n0123456789ab\n"));
    let output = run_in(&pull_request(&edits), "hearth test change --base base --strict -o json").await;
    assert_eq!(output.exit, Exit::Differs, "{}{}", output.stdout, output.stderr);
    let document: Value = serde_json::from_str(&output.stdout).unwrap();
    let gated = document["effects"].as_array().unwrap().iter().filter(|it| it["id"].is_string());
    let gated = Vec::from_iter(gated.map(|it| (it["effect"].as_str().unwrap(), it["accepted"] == true)));
    assert_eq!(
        gated,
        [("DataAtRisk", true), ("Granted", false), ("Warning", false), ("Warning", false)],
        "{document:#}"
    );
    for warning in
        ["app/news: spec.values: THEME has no effect", "0123456789ab in .hearth-accept matches no effect"]
    {
        assert!(output.stderr.contains(warning), "{}", output.stderr);
    }
}

#[tokio::test]
#[ignore = "long"]
async fn long_acceptance_covers_only_its_own_change() {
    let keep = |count: u8| format!("  keep: {{ daily: {count} }}\n  schedule:");
    let (week, day) = (keep(7), keep(1));
    let (output, _) = run_workflow(&pull_request(&[("backups.yaml", "  schedule:", week.as_str())])).await;
    let line = output.stdout.lines().find(|line| line.contains("keeps only 7 daily")).unwrap();
    for (keep, is_in_base, exit) in
        [(&week, false, Exit::Done), (&day, false, Exit::Differs), (&week, true, Exit::Differs)]
    {
        let parent =
            pull_request(&[("backups.yaml", "  schedule:", keep.as_str()), (".hearth-accept", "", line)]);
        std::fs::write(parent.path().join("base/.hearth-accept"), if is_in_base { line } else { "" })
            .unwrap();
        let (output, report) = run_workflow(&parent).await;
        assert_eq!((output.exit, report.contains("(accepted)")), (exit, exit == Exit::Done), "{report}");
    }
}

#[tokio::test]
#[ignore = "long"]
async fn long_invalid_base_fails_the_strict_check() {
    let parent = pull_request(&[]);
    std::fs::write(parent.path().join("base/users.yaml"), "kind: User").unwrap();
    let (output, report) = run_workflow(&parent).await;
    assert!(output.exit == Exit::Differs && report.contains("may have any effect"), "{report}");
}

#[tokio::test]
async fn package_file_takes_effect_or_is_named() {
    let package = PACKAGE
        .replace("mainService: jellyfin", "mainService: web")
        .replace("mainPort: 8096", "mainPort: 8080");
    let folder = "{ folders: [{ folder: media, path: /media, access: Read }] }";
    let parent = pull_request(&[
        ("apps/news/package.yaml", "", package.as_str()),
        (NEWS, "  mainService: web\n", ""),
        (NEWS, "{ internet: true }", folder),
    ]);
    let output = run_in(&parent, "hearth validate -R -f change --strict").await;
    assert_eq!(output.exit, Exit::Done, "{}", output.stderr);
    let warning = "warning: app/news: spec.permissions.devices: package.yaml recommends the device /dev/dri";
    assert!(output.stderr.contains(warning) && !output.stderr.contains("local network"), "{}", output.stderr);
}
