//! The help of `hearth` itself: commands grouped by task, the everyday ones first.
//!
//! `-h` describes only those and names the others, so that it fits a screen. `--help` describes all.

use clap::Command;

use crate::output::wrap;

/// The width at which clap wraps without a terminal.
const DEFAULT_COLUMNS: usize = 100;

const GROUPS: [(&str, &str); 9] = [
    (
        "Everyday commands",
        "status install logs restart stop start upgrade why backup uninstall get dashboard",
    ),
    ("Manage apps", "rollback set schedule scale move rename confirm-setup import export"),
    ("Users and storage", "user files link share disk add-volume notify email"),
    ("Remote access", "domain remote expose oidc smb"),
    ("Troubleshooting", "health doctor describe events history overrides top tree support"),
    ("Repair", "exec run configuration drift kept-data pause resume reconcile"),
    ("Manifests", "apply edit diff delete validate wait explain schema api-resources"),
    ("Packages", "search catalog package compose test"),
    ("Server and client", "machine git login context token completion version serve agent"),
];

const TEMPLATE: &str =
    "{about}\n\n{usage-heading} {usage}\n\n{before-help}Global options:\n{options}{after-help}";
const FOOTER: &str =
    "Refer to apps by name, as in `hearth logs photos`. Run `hearth COMMAND -h` for examples.";

pub(super) fn with_groups(command: Command) -> Command {
    let mut groups = Vec::from_iter(GROUPS.map(|(title, names)| {
        // A build without the feature `simulation` has no `test`.
        (title, Vec::from_iter(names.split(' ').filter_map(|name| command.find_subcommand(name))))
    }));
    let is_grouped =
        |verb: &Command| GROUPS.iter().flat_map(|it| it.1.split(' ')).any(|it| it == verb.get_name());
    groups.push((
        "Other",
        Vec::from_iter(command.get_subcommands().filter(|verb| !is_grouped(verb) && !verb.is_hide_set())),
    ));
    groups.retain(|(_, verbs)| !verbs.is_empty());

    let width = command.get_subcommands().map(|verb| verb.get_name().len()).max().unwrap_or(0);
    let described = Vec::from_iter(groups.iter().map(|(title, verbs)| describe(title, verbs, width)));
    let title_width = groups.iter().map(|(title, _)| title.len()).max().unwrap_or(0);
    let named = String::from_iter(groups.iter().skip(1).map(|(title, verbs)| {
        let names = Vec::from_iter(verbs.iter().map(|verb| name_with_aliases(verb)));
        format!("  {title:title_width$}  {}\n", names.join(", "))
    }));
    let short =
        format!("{}\nMore commands (see `hearth --help` for descriptions):\n{named}\n{FOOTER}", described[0]);
    let long = format!("{}\n{FOOTER}", described.join("\n"));
    command.help_template(TEMPLATE).before_help(short).before_long_help(long)
}

/// The command's visible aliases, separated by commas, if it has any.
fn visible_aliases(command: &Command) -> Option<String> {
    let aliases = Vec::from_iter(command.get_visible_aliases());
    (!aliases.is_empty()).then(|| aliases.join(", "))
}

/// For example, `remote (vpn)`.
fn name_with_aliases(command: &Command) -> String {
    let name = command.get_name();
    visible_aliases(command).map_or_else(|| name.to_owned(), |aliases| format!("{name} ({aliases})"))
}

fn describe(title: &str, verbs: &[&Command], width: usize) -> String {
    // clap would continue a long line below the name, where its first word looks like a command.
    let columns = terminal_size::terminal_size().map_or(DEFAULT_COLUMNS, |(columns, _)| columns.0.into());
    let margin = " ".repeat(width + 4);
    let line = |verb: &&Command| {
        let mut about = verb.get_about().map(ToString::to_string).unwrap_or_default();
        about.extend(visible_aliases(verb).map(|aliases| format!(" [alias: {aliases}]")));
        let lines = wrap(&about, columns.saturating_sub(margin.len()));
        format!("  {:width$}  {}\n", verb.get_name(), lines.join(&format!("\n{margin}")))
    };
    format!("{title}:\n{}", String::from_iter(verbs.iter().map(line)))
}
