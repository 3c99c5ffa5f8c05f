//! Advice fits the installation: the package refuses to run the all-in-one server.

use crate::repository::{assert_none, files};

/// Texts about the all-in-one server itself.
const ALL_IN_ONE: &[(&str, &str)] = &[
    ("ui-api/server/src/installation.rs", "chooses the command that fits"),
    ("ui-api/cli/src/commands.rs", "reports a misuse of that command"),
];

#[test]
fn messages_do_not_assume_all_in_one_server() {
    let mut violations = Vec::new();
    for file in files().iter().filter(|file| file.path.contains("/src/") && !file.is_test()) {
        let (production, _) = file.production_and_test_lines();
        let mut code = file.text.lines().take(production).filter(|line| !line.trim_start().starts_with("//"));
        if let Some(line) = code.find(|line| line.contains("hearth serve") && !line.contains("hearth server"))
        {
            violations.push((file.path.clone(), line.trim().to_owned()));
        }
    }
    assert_none("Commands come from `installation`, and settings from hearth.toml", violations, ALL_IN_ONE);
}
