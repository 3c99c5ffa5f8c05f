//! What every command has to offer. These tests walk the command tree, so they cover a new command too.

use std::collections::BTreeSet;

use clap::Command;
use hearth_cli::exit::Exit;
use serde_json::Value;

use super::full_server::{FullServer, PHOTOS};

/// Command lines in the order in which they run, each with a field that its JSON must have. `DIR` is a folder.
const EXAMPLES: &[(&str, &str)] = &[
    ("validate -f DIR/photos.yaml", "/items/0/result"),
    ("diff -f DIR/photos.yaml", "/items/0/exists"),
    ("apply -f DIR/photos.yaml --wait", "/items/0/summary"),
    ("wait photos", "/items/0/wait"),
    ("get photos", "/spec/compose"),
    ("export photos", "/spec/compose"),
    ("describe photos", "/events/0/reason"),
    ("why photos", "/rootCause/summary"),
    ("tree photos", "/dependents/0/kind"),
    ("events photos", "/items/0/message"),
    ("history photos", "/items/0/verb"),
    ("logs photos --tail 1 --service web", "/text"),
    ("top photos --last hour", "/items"),
    ("status", "/apps/0/url"),
    ("health", "/items"),
    ("health jobs", "/items"),
    ("doctor", "/checks/0/name"),
    ("version", "/server"),
    ("api-resources", "/items/0/kind"),
    ("explain app.spec", "/schema/properties"),
    ("schema", "/items/0"),
    ("search photos", "/items/0/name"),
    ("set photos resources.memoryLimit=1Gi --wait", "/items/0/differences/0"),
    ("rollback photos --to 1 --dry-run", "/items/0/differences/0"),
    ("upgrade photos --set TITLE=x --dry-run", "/items/0/plan/differences/0"),
    ("edit photos --editor true", "/items/0/result"),
    ("confirm-setup photos", "/items/0/result"),
    ("move photos main", "/items/0/node"),
    ("reconcile photos", "/items/0/result"),
    ("kept-data photos", "/items"),
    ("pause photos", "/items/0/pausedUntil"),
    ("resume photos", "/items/0/result"),
    ("overrides", "/items"),
    ("overrides list", "/items"),
    ("overrides clear photos", "/items/0/result"),
    ("drift list", "/items"),
    ("drift keep photos", "/items/0/result"),
    ("drift revert photos --dry-run", "/dryRun"),
    ("backup disks", "/items"),
    ("backup add usb --erase /dev/sdc --dry-run", "/drives/0/device"),
    ("backup add safe --folder /srv/backups", "/key"),
    ("backup key", "/key"),
    ("backup now photos", "/status/items/0/item"),
    ("backup status", "/items/0/rating"),
    ("backup include photos", "/item"),
    ("backup accept", "/items"),
    ("backup show latest photos", "/entries"),
    ("backup restore photos --dry-run", "/backup"),
    ("backup discard --dry-run", "/items"),
    ("backup checklist", "/tasks"),
    ("backup skip-restore photos", "/item"),
    ("configuration save DIR/store.tar", "/manifest/lineage"),
    ("configuration verify DIR/store.tar", "/manifest/lineage"),
    ("configuration list DIR", "/items/0/file"),
    ("backup offer friend --quota 1G --address home.example.org", "/code"),
    ("backup code friend", "/code"),
    ("configuration restore DIR/store.tar --data-dir DIR/restored --yes", "/result"),
    ("support bundle --out DIR/support.tar --yes", "/file"),
    ("support report", "/text"),
    ("support open DIR/support.tar", "/checks/0/name"),
    ("oidc enable photos --redirect /cb", "/clientId"),
    ("oidc show photos", "/issuer"),
    ("email set smtp.example.org --sender home@example.org", "/spec/host"),
    ("email", "/spec/from"),
    ("oidc disable photos", "/items/0/result"),
    ("expose photos --off --dry-run", "/dryRun"),
    ("expose photos --off", "/items/0/result"),
    ("add-volume photos", "/items/0/result"),
    ("schedule add photos weekly @weekly --restart", "/items/0/result"),
    ("schedule run photos weekly", "/items/0/run/number"),
    ("schedule list photos", "/items/0/status/lastSuccessAt"),
    ("schedule logs photos weekly", "/log"),
    ("schedule remove photos weekly", "/items/0/result"),
    ("rename photos pictures --dry-run", "/items/0/result"),
    ("restart photos", "/items/0/result"),
    ("stop photos", "/items/0/result"),
    ("start photos", "/items/0/result"),
    ("delete photos --dry-run", "/items/0/deletesData"),
    ("uninstall photos", "/items/0/wait"),
    ("configuration status", "/lineage"),
    ("configuration accept", "/result"),
    ("configuration keep-orphans containers", "/items"),
    ("configuration remove-orphans containers --dry-run", "/dryRun"),
    ("configuration keep-undeclared", "/items"),
    ("configuration remove-undeclared --dry-run", "/dryRun"),
    ("configuration adopt photos", "/adopted/0"),
    ("install jellyfin --dry-run", "/plan/title"),
    ("compose config --project-directory DIR", "/services/web"),
    ("import DIR/compose.yaml --name notes -o DIR/notes", "/report/name"),
    ("package lint DIR/source/pi-hole", "/items/0/result"),
    ("package index DIR/source", "/packages"),
    #[cfg(feature = "simulation")]
    ("package test DIR/notes", "/cases/0/passed"),
    #[cfg(feature = "simulation")]
    ("test DIR/photos.yaml", "/cases/0/passed"),
    ("user invite anna", "/url"),
    ("user access anna", "/items/0/kind"),
    ("user revoke anna --credentials --dry-run", "/dryRun"),
    ("disk", "/items"),
    ("disk list", "/drives/0/device"),
    ("disk find", "/items/0/host"),
    ("disk erase spare /dev/sdc --dry-run", "/drives/0/serial"),
    ("disk add tank /dev/sdb", "/items/0/mountPoint"),
    ("disk replace tank /dev/sdd --dry-run", "/drives/0/serial"),
    ("disk check tank", "/items/0/result"),
    ("disk spin-down tank 20", "/items/0/result"),
    ("disk eject tank", "/items/0/result"),
    ("disk mount tank", "/items/0/mountPoint"),
    ("disk folder films tank", "/items/0/summary"),
    ("disk mkdir films/trailers", "/items/0/result"),
    ("disk move folder/films --back", "/items/0/result"),
    ("share films --read anna", "/items/0/spec/read/0"),
    ("share films --remove anna --dry-run", "/items/0/dryRun"),
    ("smb blocked", "/items"),
    ("wait share/films", "/items/0/wait"),
    ("files", "/items/0/right"),
    ("files upload DIR/photos.yaml films/old", "/path"),
    ("files create films/empty.txt", "/path"),
    ("files copy films/old films/new", "/path"),
    ("files move films/new/photos.yaml films/a.yaml", "/path"),
    ("files download films/old DIR/old.zip", "/bytes"),
    ("files delete films/a.yaml", "/path"),
    ("files list films --trash", "/items/0/bytes"),
    ("files restore films/a.yaml", "/path"),
    ("files versions films/a.yaml", "/items"),
    ("share films --link anna", "/items/0/spec/link/0"),
    ("wait share/films", "/items/0/wait"),
    ("link create films/a.yaml --user anna --for 2d", "/url"),
    ("wait share/anna -n anna", "/items/0/wait"),
    ("files phone-backup anna --folder anna/Camera --warn=false", "/items/0/state"),
    ("files phone-backup", "/items/0/path"),
    ("files phone-backup anna --off", "/items"),
    ("link list", "/items/0/spec/expiresAt"),
    ("link edit LINK --for 3d", "/expiresAt"),
    ("link attach LINK films/a.yaml", "/items/0/result"),
    ("link enable LINK", "/items/0/result"),
    ("link revoke LINK --dry-run", "/dryRun"),
    ("link revoke LINK", "/items/0/result"),
    ("machine", "/interfaces/0/address"),
    ("machine list", "/items/0/name"),
    ("machine set --time-zone Europe/Berlin", "/items/0/result"),
    ("machine address 192.168.1.20/24", "/items/0/result"),
    ("machine dlna films", "/items/0/result"),
    ("wait mediaserver/home", "/items/0/wait"),
    ("machine confirm", "/items/0/result"),
    ("machine updates --check", "/checkedAt"),
    ("machine update --yes", "/version"),
    ("machine reboot --yes", "/result"),
    ("machine shutdown --yes", "/result"),
    ("machine add shed", "/command"),
    ("machine remove shed --yes", "/items/0/result"),
    ("remote on", "/status/publicKey"),
    ("remote", "/status/publicKey"),
    ("remote check", "/kind"),
    ("remote add phone --no-wait", "/settings"),
    ("remote enable phone", "/items/0/result"),
    ("remote off --dry-run", "/dryRun"),
    ("remote tailscale --off", "/spec/wireguard"),
    ("remote off", "/result"),
    ("remote relay 203.0.113.5", "/code"),
    ("remote ipv6 --off --dry-run", "/dryRun"),
    ("remote relay --off", "/result"),
    ("git connect https://git.example/me/homelab.git", "/status/appliedCommit"),
    ("git status", "/items/0/status/ageRecipient"),
    ("git sync", "/status/appliedCommit"),
    ("git wait", "/phase"),
    ("git adopt --dry-run", "/commit"),
    ("git prune", "/objects"),
    ("git keys show", "/ageRecipient"),
    ("git keys export DIR/git-keys.txt", "/file"),
    ("git keys import DIR/git-keys.txt", "/ageRecipient"),
    ("git suspend", "/items/0/result"),
    ("git resume", "/items/0/result"),
    ("git disconnect", "/items/0/result"),
    ("dashboard", "/url"),
    ("token create laptop --role admin", "/token"),
    ("token list", "/items/0/metadata/name"),
    ("token revoke laptop --dry-run", "/items/0/result"),
    ("login SERVER --token-file DIR/token --ca DIR/data/pki/ca.crt --name mine", "/context"),
    ("context", "/items/0/name"),
    ("context list", "/items/0/isCurrent"),
    ("context delete mine --dry-run", "/result"),
    ("context use mine", "/server"),
];

const WITHOUT_RESULT: [&str; 5] = ["serve", "agent", "completion", "exec", "run"];

/// Commands that need more than the server of this test, with what they need. Only their flag is checked.
const NOT_RUN: [(&str, &str); 10] = [
    ("a text file in an app", "files read,files edit"),
    ("an app with replicas", "scale"),
    ("the agent", "agent status,agent adopt,agent prune,agent approve,agent approver,agent join,agent leave"),
    ("an installed package", "agent upgrade status,agent upgrade retry,agent ports"),
    ("Docker", "package pin,package save,configuration rebuild"),
    ("another server", "catalog add,notify add,notify test,email test,machine recover,domain,domain set"),
    ("a user's input", "user 2fa,disk password"),
    ("a user's own token", "link show"),
    ("two erased drives", "disk pool"),
    ("an issue", "smb unblock,health snooze,health unsnooze"),
];

/// Words in a name, a flag or a description that say that a command deletes.
const DELETING: [&str; 10] =
    ["delete", "remove", "erase", "revoke", "prune", "uninstall", "purge", "wipe", "forget", "clear"];

/// Commands that delete something without such a word.
const ALSO_DELETING: [&str; 7] =
    ["remote off", "remote tailscale", "remote relay", "remote ipv6", "expose", "move", "agent leave"];

/// Every command that users can run, with its words after `hearth`.
fn runnable(command: &Command, path: &str) -> Vec<(String, Command)> {
    let mut found = Vec::new();
    for verb in command.get_subcommands().filter(|verb| !verb.is_hide_set()) {
        let path = format!("{path} {}", verb.get_name()).trim_start().to_owned();
        found.extend(runnable(verb, &path));
        found.extend((!verb.is_subcommand_required_set()).then(|| (path, verb.clone())));
    }
    found
}

fn has_flag(command: &Command, name: &str) -> bool {
    command.get_arguments().any(|argument| argument.get_long() == Some(name))
}

/// `-o` of these two is the place that they write to.
fn json_flag(path: &str) -> &'static str {
    if ["import", "support bundle"].contains(&path) { "--format" } else { "-o" }
}

fn path_of(line: &str) -> String {
    let matches = hearth_cli::command().try_get_matches_from(["hearth"].into_iter().chain(line.split(' ')));
    let matches = matches.unwrap_or_else(|error| panic!("{line}: {error}"));
    let levels = std::iter::successors(matches.subcommand(), |(_, level)| level.subcommand());
    Vec::from_iter(levels.map(|(name, _)| name)).join(" ")
}

#[test]
fn every_command_takes_json_and_has_an_example() {
    let mut covered = BTreeSet::from_iter(EXAMPLES.iter().map(|(line, _)| path_of(line)));
    covered.extend(NOT_RUN.iter().flat_map(|(_, paths)| paths.split(',')).map(str::to_owned));
    let mut commands = runnable(&hearth_cli::command(), "");
    commands.retain(|(path, _)| !WITHOUT_RESULT.contains(&path.as_str()));
    for (path, command) in &commands {
        let name = if json_flag(path) == "-o" { "output" } else { "format" };
        assert!(has_flag(command, name), "`hearth {path}` has no --{name} json");
        assert!(covered.remove(path), "add `hearth {path}` to EXAMPLES, to show that it prints JSON");
    }
    assert_eq!(covered, BTreeSet::new(), "these commands do not exist");
}

#[test]
fn every_command_that_deletes_has_dry_run() {
    let mut commands = runnable(&hearth_cli::command(), "");
    commands.retain(|(path, command)| {
        let flags = Vec::from_iter(command.get_arguments().filter_map(|it| it.get_long())).join(" ");
        let text = format!("{path} {flags} {}", command.get_about().unwrap()).to_lowercase();
        ALSO_DELETING.contains(&path.as_str())
            || text.split(|letter: char| !letter.is_alphabetic()).any(|word| DELETING.contains(&word))
    });
    assert!(commands.len() >= 9, "only {} commands that delete were found", commands.len());
    commands.retain(|(_, command)| !has_flag(command, "dry-run"));
    assert_eq!(Vec::from_iter(commands.iter().map(|(path, _)| path.as_str())), [""; 0], "add --dry-run");
}

#[tokio::test(flavor = "multi_thread")]
async fn standard_output_is_one_json_document() {
    let server = FullServer::start().await;
    let folder = server.folder.path();
    std::fs::write(folder.join("photos.yaml"), PHOTOS).unwrap();
    std::fs::write(folder.join("compose.yaml"), "services: { web: { image: 'web:1', expose: [80] } }")
        .unwrap();
    let packages = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../charts/packages");
    std::fs::create_dir_all(folder.join("source/pi-hole")).unwrap();
    for file in ["pi-hole/package.yaml", "pi-hole/compose.yaml"] {
        std::fs::copy(packages.join(file), folder.join("source").join(file)).unwrap();
    }
    let kubeconfig = std::fs::read_to_string(server.running.server.kubeconfig()).unwrap();
    let address = kubeconfig.lines().find_map(|line| line.trim().strip_prefix("server: ")).unwrap();
    let (mut failures, mut link) = (Vec::new(), String::new());
    for (line, field) in EXAMPLES {
        let text = format!("{line} {} json", json_flag(&path_of(line)));
        let text = text.replace("DIR", folder.to_str().unwrap()).replace("SERVER", address);
        let text = text.replace("LINK", &link);
        let output = server.run(&Vec::from_iter(text.split(' '))).await;
        let document: Value = serde_json::from_str(&output.stdout).unwrap_or_default();
        let has_field = document.pointer(field).is_some_and(|value| !value.is_null());
        if !has_field || ![Exit::Done, Exit::Differs].contains(&output.exit) {
            failures.push(format!("{line} has no {field}: {output:?}"));
        }
        if line.starts_with("files phone-backup") && !output.stderr.is_empty() {
            failures.push(format!("{line} prints text in addition to the JSON: {output:?}"));
        }
        if line.starts_with("link create") {
            link = document["name"].as_str().unwrap_or_default().to_owned();
        }
        if let Some(token) = document["token"].as_str() {
            std::fs::write(folder.join("token"), token).unwrap();
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}

#[test]
fn help_groups_every_command_and_fits_one_screen() {
    let mut command = hearth_cli::command();
    let shown = command.get_subcommands().filter(|verb| !verb.is_hide_set());
    let names = Vec::from_iter(shown.map(|verb| verb.get_name().to_owned()));
    let (short, long) = (command.render_help().to_string(), command.render_long_help().to_string());
    assert!(short.lines().count() <= 40, "{short}");
    assert!(short.contains("\n\nEveryday commands:\n  status "), "{short}");
    assert!(!long.contains("\nOther:"), "add the command to a group in `commands/help.rs`:\n{long}");
    assert!(long.contains("Exit codes:"), "{long}");
    for name in names {
        assert!(short.split([' ', ',', '\n']).any(|word| word == name), "{name} is not in {short}");
        assert_eq!(long.matches(&format!("\n  {name}  ")).count(), 1, "{name} in {long}");
    }
}
