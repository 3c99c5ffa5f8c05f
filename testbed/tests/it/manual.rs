//! The commands, manifests and links of the manual are valid.

use std::collections::BTreeSet;

use clap::error::ErrorKind;
use hearth_charts::yaml::parse_documents;
use hearth_kinds::HOUSEHOLD;

use crate::repository::{File, assert_none, files, root};

fn markdown_files() -> impl Iterator<Item = &'static File> {
    files().iter().filter(|file| file.path.ends_with(".md"))
}

fn pages() -> impl Iterator<Item = &'static File> {
    markdown_files().filter(|file| file.path.starts_with("docs/") || file.path == "README.md")
}

/// The language and the content of each fenced block, without the indentation of its fence.
fn blocks(file: &File) -> Vec<(&str, String)> {
    let (mut blocks, mut lines) = (Vec::new(), file.text.lines());
    while let Some(line) = lines.next() {
        let Some((indent, language)) = line.split_once("```").filter(|(indent, _)| indent.trim().is_empty())
        else {
            continue;
        };
        let content = lines.by_ref().take_while(|line| line.trim() != "```");
        blocks.push((
            language,
            content.map(|line| format!("{}\n", line.strip_prefix(indent).unwrap_or(line))).collect(),
        ));
    }
    blocks
}

fn prose(file: &File) -> String {
    file.text.split("```").step_by(2).collect()
}

/// The words of a line that runs `hearth`, up to a pipe or a redirection.
fn hearth_words(line: &str) -> Option<Vec<String>> {
    // The help explains some of its examples in parentheses.
    let line = line.split("  (").next()?.trim().trim_start_matches("$ ");
    let line = ["sudo -u hearth ", "sudo "].iter().find_map(|sudo| line.strip_prefix(sudo)).unwrap_or(line);
    line.starts_with("hearth ").then(|| {
        let words = shlex::split(line).unwrap_or_else(|| panic!("{line} has an open quote"));
        words
            .into_iter()
            .take_while(|word| !["|", "&&", "||"].contains(&word.as_str()) && !word.starts_with(['<', '>']))
            .collect()
    })
}

#[test]
fn commands_are_accepted_by_the_parser() {
    let (mut violations, mut count) = (Vec::new(), 0);
    let mut command = hearth_cli::command();
    for page in pages() {
        let mut check = |line: &str, is_allowed: fn(ErrorKind) -> bool| {
            let Some(words) = hearth_words(line) else { return };
            count += 1;
            match command.try_get_matches_from_mut(words) {
                Err(error) if error.use_stderr() && !is_allowed(error.kind()) => {
                    violations.push((format!("{}: {line}", page.path), error.kind().to_string()));
                }
                _ => {}
            }
        };
        for (language, content) in blocks(page) {
            let is_command = |line: &&str| {
                language == "sh"
                    || line.starts_with("$ ")
                    || page.path.ends_with("/commands.md") && line.starts_with("  hearth")
            };
            content.replace("\\\n", " ").lines().filter(is_command).for_each(|line| check(line, |_| false));
        }
        // A sentence may name a command without its arguments, or with placeholders.
        let is_incomplete = |kind| !matches!(kind, ErrorKind::UnknownArgument | ErrorKind::InvalidSubcommand);
        let mentions = prose(page).replace('\n', " ");
        let mentions = mentions.split('`').skip(1).step_by(2).filter(|it| !it.starts_with("hearth COMMAND"));
        mentions.for_each(|mention| check(mention, is_incomplete));
    }
    assert!(count > 200, "only {count} commands were found");
    assert_none("Commands of the manual exist", violations, &[]);
}

#[test]
fn manifests_are_valid() {
    let (mut violations, mut count) = (Vec::new(), 0);
    for page in pages() {
        for (_, content) in
            blocks(page).iter().filter(|(language, text)| *language == "yaml" && text.contains("apiVersion:"))
        {
            for mut document in parse_documents(&page.path, content).unwrap() {
                count += 1;
                // The loader resolves a relative path before validation.
                if let Some(path) = document.value.pointer_mut("/spec/package/path") {
                    *path = "/package".into();
                }
                let problems = hearth_api::validation::validate(&mut document.value, HOUSEHOLD).err();
                violations
                    .extend(problems.into_iter().flatten().map(|it| (page.path.clone(), it.to_string())));
            }
        }
    }
    assert!(count > 0, "no manifest was found");
    assert_none("Manifests of the manual are valid", violations, &[]);
}

fn anchors(text: &str) -> BTreeSet<String> {
    let anchor = |heading: &str| {
        let letters = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        letters.chars().filter(|it| it.is_alphanumeric() || "-_".contains(*it)).collect()
    };
    text.lines().filter(|line| line.starts_with('#')).map(anchor).collect()
}

#[test]
fn links_lead_to_existing_files_and_headings() {
    let mut violations = Vec::new();
    for file in markdown_files() {
        let text = prose(file);
        for link in text
            .split("](")
            .skip(1)
            .filter_map(|rest| rest.split(')').next())
            .filter(|it| !it.contains("://"))
        {
            let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if path.is_empty() {
                root().join(&file.path)
            } else {
                root().join(&file.path).with_file_name(path)
            };
            let has_anchor =
                || std::fs::read_to_string(&target).is_ok_and(|text| anchors(&text).contains(anchor));
            if !target.exists() || !anchor.is_empty() && !has_anchor() {
                violations.push((file.path.clone(), format!("{link} leads nowhere")));
            }
        }
    }
    assert_none("Links of the documents work", violations, &[]);
}

#[test]
fn catalog_says_which_real_programs_are_in_the_tests() {
    let text = |path: &str| files().iter().find(|file| file.path == path).unwrap().text.as_str();
    let stories = text("testbed/installed/apps/programs.e2e.ts");
    let section = text("docs/apps/catalog.md").split_once("## Tested apps").unwrap().1;
    let rows = section.split("\n## ").next().unwrap().lines();
    let rows: Vec<Vec<&str>> = rows.map(|row| row.split(" | ").collect()).collect();
    let mut violations = Vec::new();
    for package in hearth_charts::package::embedded_packages() {
        let name = package.name;
        let expected = if stories.contains(&format!("{{ name: '{name}',")) { "yes" } else { "no" };
        let own_rows = rows.iter().filter(|cells| cells[0].contains(&format!("`{name}`")));
        let answers: Vec<&str> = own_rows.map(|cells| cells[1]).collect();
        if answers != [expected] {
            violations
                .push((name.to_owned(), format!("needs one row with {expected:?}, but has {answers:?}")));
        }
    }
    assert_none("The catalog's page agrees with the stories of programs", violations, &[]);
}
