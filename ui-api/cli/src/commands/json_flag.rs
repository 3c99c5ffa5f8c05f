//! Gives every command `-o json`, unless it has a format of its own or prints no result.

use clap::{Arg, ArgMatches, Command, ValueEnum};

const ID: &str = "json_output";
/// They run for ever, or print a script or the output of another program.
const WITHOUT_RESULT: [&str; 5] = ["serve", "agent", "completion", "exec", "run"];
/// Their `-o` is the place that they write to.
const WITH_OUTPUT_PATH: [&str; 2] = ["import", "support bundle"];

// The value of `-o` in the commands that declare the flag themselves.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(super) enum OutputFormat {
    Json,
}

/// Adds the flag to all commands below this one. `path` is empty for `hearth` itself.
pub(super) fn add_to_subcommands(command: Command, path: &str) -> Command {
    command.mut_subcommands(|verb| {
        let path = format!("{path} {}", verb.get_name());
        let path = path.trim_start();
        add_to_subcommands(add(verb, path), path)
    })
}

fn add(command: Command, path: &str) -> Command {
    let has = |id: &str| command.get_arguments().any(|argument| argument.get_id() == id);
    if command.is_subcommand_required_set() || command.is_hide_set() || WITHOUT_RESULT.contains(&path) {
        return command;
    }
    let flag = Arg::new(ID).value_name("json").value_parser(["json"]).hide_possible_values(true);
    let flag = flag.help("Output format").help_heading(None);
    let flag = match WITH_OUTPUT_PATH.contains(&path) {
        true => flag.long("format"),
        false if has("output") => return command,
        false => flag.short('o').long("output"),
    };
    // Both write to standard output.
    let flag = if has("show") { flag.conflicts_with("show") } else { flag };
    command.arg(flag)
}

/// Whether the command line has `-o json`.
pub(super) fn is_set(matches: &ArgMatches) -> bool {
    levels(matches).any(|level| level.ids().any(|id| id == ID))
}

/// Whether the command line has `--dry-run`, which the document repeats.
pub(super) fn is_dry_run(matches: &ArgMatches) -> bool {
    levels(matches).any(|level| matches!(level.try_get_one::<bool>("dry_run"), Ok(Some(true))))
}

fn levels(matches: &ArgMatches) -> impl Iterator<Item = &ArgMatches> {
    std::iter::successors(Some(matches), |level| Some(level.subcommand()?.1))
}
