//! The words that users try before they read the help, many of them from Docker, apt and the shell.
//!
//! Each command has one name. Synonyms that users type from habit are aliases, and other words only get a tip.

use std::ffi::OsString;

use clap::Command;
use clap::error::{ContextKind, ContextValue};
use hearth_meta::problem::nearest;

/// A command and its aliases that the list of commands shows.
const VISIBLE_ALIASES: &[(&str, &[&str])] = &[
    ("get", &["ls", "ps"]),
    ("upgrade", &["update"]),
    ("remote", &["vpn"]),
    ("email", &["mail"]),
    ("oidc", &["sso"]),
    ("configuration", &["config"]),
    ("machine reboot", &["restart"]),
];

/// A command and its aliases that the help does not show.
const ALIASES: &[(&str, &[&str])] = &[
    ("get", &["list"]),
    ("uninstall", &["remove", "rm"]),
    ("exec", &["shell"]),
    ("schedule", &["cron"]),
    ("logs", &["log"]),
    ("describe", &["info", "inspect", "show"]),
    ("backup show", &["ls"]),
    ("backup now", &["run"]),
    ("context list", &["ls"]),
    ("disk list", &["ls"]),
    ("drift list", &["ls"]),
    ("files list", &["ls"]),
    ("files copy", &["cp"]),
    ("files move", &["mv", "rename"]),
    ("files delete", &["remove", "rm"]),
    ("machine list", &["ls"]),
    ("machine shutdown", &["poweroff"]),
    ("token list", &["ls"]),
    ("user invite", &["add"]),
];

/// A command (empty for `hearth` itself), words that it does not have, and what users mean by them.
const TIPS: &[(&str, &str, &str)] = &[
    ("", "apps", "get apps"),
    ("", "add", "install NAME"),
    ("", "find store", "search WORD"),
    ("", "up", "start APP"),
    ("", "down kill", "stop APP"),
    ("", "pull", "upgrade"),
    ("", "undo revert", "rollback APP"),
    ("", "restore", "backup restore"),
    ("", "purge", "uninstall APP --data"),
    ("", "bash sh ssh terminal", "exec APP"),
    ("", "stats", "top"),
    ("", "df storage", "disk"),
    ("", "people users", "get users"),
    ("", "adduser invite passwd password", "user invite NAME"),
    ("", "tailscale wireguard", "remote"),
    ("", "2fa", "user 2fa"),
    ("", "smtp", "email"),
    ("", "notifications", "notify add"),
    ("", "reboot", "machine reboot"),
    ("", "poweroff shutdown", "machine shutdown"),
    ("backup", "start", "backup now"),
    ("backup", "list", "backup show"),
    ("catalog", "list ls", "get catalog"),
    ("catalog", "search", "search WORD"),
    ("catalog", "delete remove rm", "delete catalog/NAME"),
    ("files", "find search", "files list FOLDER --search WORD"),
    ("notify", "list ls", "get channels"),
    ("notify", "delete remove rm", "delete channel/NAME"),
    ("package", "list ls search", "search"),
    ("user", "list ls", "get users"),
    ("user", "create password", "user invite NAME"),
    ("user", "delete remove rm", "delete user/NAME"),
    ("remote", "list ls", "get remotedevices -A"),
    ("token", "delete remove rm", "token revoke NAME"),
    ("disk", "status", "disk"),
    ("domain", "status", "domain"),
    ("machine", "status", "machine"),
    ("remote", "status", "remote"),
];

/// A shorter word is the start of too many commands.
const MIN_PREFIX_LETTERS: usize = 3;

/// Gives the commands below this one their other names. `path` is empty for `hearth` itself.
pub(super) fn add_aliases(command: Command, path: &str) -> Command {
    command.mut_subcommands(|verb| {
        let path = join(path, verb.get_name());
        let [visible, hidden] = [VISIBLE_ALIASES, ALIASES].map(|table| {
            table.iter().filter(|(name, _)| *name == path).flat_map(|(_, aliases)| aliases.iter().copied())
        });
        add_aliases(verb.visible_aliases(visible).aliases(hidden), &path)
    })
}

/// Replaces clap's guesses at an unknown command, which are often many and unrelated, with at most one.
pub(super) fn with_tip(mut error: clap::Error, root: &Command, args: &[OsString]) -> clap::Error {
    let Some(ContextValue::String(word)) = error.get(ContextKind::InvalidSubcommand).cloned() else {
        return error;
    };
    let (mut parent, mut path) = (root, String::new());
    for argument in args.iter().skip(1).take_while(|argument| **argument != *word) {
        if let Some(verb) = parent.find_subcommand(argument) {
            (parent, path) = (verb, join(&path, verb.get_name()));
        }
    }
    // The command exists, but does not go with a flag before it.
    if parent.find_subcommand(&word).is_some() {
        return error;
    }
    error.remove(ContextKind::SuggestedSubcommand);
    if let Some(line) = find_tip(&path, &word) {
        let tip = format!("try `hearth {line}`");
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
    } else if let Some(name) = find_similar(parent, &word) {
        error.insert(ContextKind::SuggestedSubcommand, ContextValue::String(name.to_owned()));
    }
    error
}

fn find_tip(path: &str, word: &str) -> Option<&'static str> {
    let mut tips = TIPS.iter().filter(|(command, ..)| *command == path);
    tips.find(|(_, words, _)| words.split(' ').any(|known| known == word)).map(|(.., line)| *line)
}

/// The command that the word is a typing error of, or else the only one that begins with it.
fn find_similar<'a>(parent: &'a Command, word: &str) -> Option<&'a str> {
    let verbs = || parent.get_subcommands().filter(|verb| !verb.is_hide_set());
    let names = || verbs().map(Command::get_name);
    let by_start = || {
        let mut longer = names().filter(|name| word.len() >= MIN_PREFIX_LETTERS && name.starts_with(word));
        longer.next().filter(|_| longer.next().is_none())
    };
    nearest(word, names().chain(verbs().flat_map(Command::get_all_aliases))).or_else(by_start)
}

fn join(path: &str, name: &str) -> String {
    format!("{path} {name}").trim_start().to_owned()
}

#[cfg(test)]
mod tests {
    use clap::error::ErrorKind;

    use super::{ALIASES, TIPS, VISIBLE_ALIASES};
    use crate::commands::{command, parse_args};

    fn refusal(line: &str) -> Option<clap::Error> {
        parse_args(format!("hearth {line}").split_whitespace().map(Into::into)).err()
    }

    #[test]
    fn every_alias_leads_to_its_command() {
        let root = command();
        for (path, aliases) in ALIASES.iter().chain(VISIBLE_ALIASES) {
            let (group, name) = path.split_once(' ').unwrap_or(("", path));
            let parent = root.find_subcommand(group).unwrap_or(&root);
            for alias in *aliases {
                assert_eq!(parent.find_subcommand(alias).map(clap::Command::get_name), Some(name));
            }
        }
    }

    #[test]
    fn help_shows_visible_aliases() {
        for (path, aliases) in VISIBLE_ALIASES {
            let group = path.split_once(' ').map_or("", |(group, _)| group);
            let help = refusal(&format!("{group} --help")).unwrap().to_string();
            let help = Vec::from_iter(help.split_whitespace()).join(" ");
            assert!(help.contains(&format!(": {}]", aliases.join(", "))), "{path}: {help}");
        }
        assert!(refusal("-h").unwrap().to_string().contains("remote (vpn)"));
    }

    #[test]
    fn aliases_work_at_every_level() {
        for line in ["vpn on -o json", "config status", "machine restart", "files rm photos/a"] {
            assert!(refusal(line).is_none(), "{line}");
        }
        assert!(refusal("vpn list").unwrap().to_string().contains("try `hearth get remotedevices -A`"));
    }

    #[test]
    fn every_tip_is_given_and_names_a_command() {
        for (path, words, line) in TIPS {
            let word = words.rsplit(' ').next().unwrap();
            let text = refusal(&format!("{path} {word}")).unwrap().to_string();
            assert!(text.contains(&format!("try `hearth {line}`")), "{path} {word}: {text}");
            let kind = refusal(line).map(|error| error.kind());
            assert!(matches!(kind, None | Some(ErrorKind::MissingRequiredArgument)), "{line}: {kind:?}");
        }
    }

    #[test]
    fn near_miss_gets_one_suggestion() {
        for (line, expected) in [
            ("remvoe photos", Some("'remove'")),
            ("stauts", Some("'status'")),
            ("-n anna backup stauts", Some("'status'")),
            ("backups", Some("'backup'")),
            ("dash", Some("'dashboard'")),
            ("relocate", None),
        ] {
            let text = refusal(line).unwrap().to_string();
            let tip = text.lines().find(|line| line.contains("tip:"));
            assert_eq!(tip.and_then(|tip| tip.split("exists: ").last()), expected, "{text}");
        }
    }
}
