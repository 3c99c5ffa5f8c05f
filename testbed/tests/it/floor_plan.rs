//! No top-level module of the server or of the CLI depends on itself through others.

use std::collections::{BTreeMap, BTreeSet};

use crate::repository::{File, assert_none, rust_files};

const CRATES: [&str; 2] = ["ui-api/server/src/", "ui-api/cli/src/"];

/// The top-level modules that each one names.
type Imports = BTreeMap<String, BTreeSet<String>>;

#[test]
fn top_level_modules_do_not_import_each_other() {
    let mut violations = Vec::new();
    for root in CRATES {
        let imports = imports_of(root);
        assert!(imports.values().any(|names| names.len() > 3), "the imports of {root} were not found");
        for module in imports.keys() {
            if let Some(cycle) = find_way(&imports, module, module, &mut BTreeSet::new()) {
                violations
                    .push((format!("{root}{module}"), format!("imports {cycle}; move what both need down")));
            }
        }
    }
    assert_none("Modules depend only on modules below them", violations, &[]);
}

fn imports_of(root: &str) -> Imports {
    let mut imports = Imports::new();
    for file in rust_files().filter(|file| !file.is_test() && file.name() != "lib.rs") {
        let Some(path) = file.path.strip_prefix(root) else { continue };
        let module = path.split(['/', '.']).next().unwrap_or_default();
        let to_root = "super::".repeat(path.split('/').count());
        let names = ["crate::", &to_root].into_iter().flat_map(|prefix| names_after(file, prefix));
        imports.entry(module.to_owned()).or_default().extend(names.filter(|name| name != module));
    }
    imports
}

/// The name after each occurrence of the prefix, or all names of a group such as `crate::{a, b::c}`.
fn names_after(file: &File, prefix: &str) -> Vec<String> {
    let code: String = file.code().map(|(_, line)| line).collect();
    let paths = code.split(prefix).skip(1).flat_map(|rest| match rest.strip_prefix('{') {
        Some(group) => group.split('}').next().unwrap_or_default().split(',').collect(),
        None => vec![rest],
    });
    paths
        .map(|path| path.trim().chars().take_while(|it| it.is_alphanumeric() || *it == '_').collect())
        .collect()
}

/// The modules on a way from `from` to `to`.
fn find_way<'a>(
    imports: &'a Imports,
    from: &str,
    to: &str,
    visited: &mut BTreeSet<&'a str>,
) -> Option<String> {
    imports.get(from)?.iter().find_map(|next| match next {
        _ if next == to => Some(next.clone()),
        _ if visited.insert(next) => {
            Some(format!("{next}, which imports {}", find_way(imports, next, to, visited)?))
        }
        _ => None,
    })
}

#[test]
fn finds_a_cycle_through_a_third_module() {
    let imports = |pairs: &[(&str, &str)]| {
        Imports::from_iter(pairs.iter().map(|(a, b)| (a.to_string(), [b.to_string()].into())))
    };
    let find = |imports: Imports| find_way(&imports, "a", "a", &mut BTreeSet::new());
    assert_eq!(
        find(imports(&[("a", "b"), ("b", "c"), ("c", "a")])).unwrap(),
        "b, which imports c, which imports a"
    );
    assert_eq!(find(imports(&[("a", "b"), ("b", "c"), ("c", "b")])), None);
}
