//! Compares the schema with the official one, and checks the policies.

use std::collections::BTreeSet;

use super::top_level::FILE;
use super::{Decode, Policy, Section, Shape};

/// The keys of the official schema by path; `*` is an arbitrary key, `[]` a list item.
const OFFICIAL: &str = include_str!("../../../tests/fixtures/schema-keys.txt");

fn collect(shape: &Shape, path: &str, out: &mut BTreeSet<String>) {
    match shape {
        Shape::Section(section) => collect_section(section, path, out),
        Shape::List(list) => collect(&list.item, &format!("{path}.[]"), out),
        Shape::Map(map) => collect(&map.value, &format!("{path}.*"), out),
        Shape::AnyOf(shapes) => shapes.iter().for_each(|shape| collect(shape, path, out)),
        _ => {}
    }
}

fn collect_section(section: &Section, path: &str, out: &mut BTreeSet<String>) {
    for field in section.fields {
        let path = if path.is_empty() { field.key.to_owned() } else { format!("{path}.{}", field.key) };
        collect(&field.shape, &path, out);
        out.insert(path);
    }
}

#[test]
fn has_exactly_the_keys_of_the_official_schema() {
    let mut keys = BTreeSet::new();
    collect_section(&FILE, "", &mut keys);
    let official: BTreeSet<String> = OFFICIAL.lines().map(str::to_owned).collect();
    assert!(official.len() > 300, "the list of official keys is incomplete: {}", official.len());
    let missing: Vec<_> = official.difference(&keys).collect();
    let unknown: Vec<_> = keys.difference(&official).collect();
    assert!(missing.is_empty() && unknown.is_empty(), "missing {missing:#?}\nunknown {unknown:#?}");
}

#[test]
fn every_ignored_or_rejected_key_has_a_reason() {
    fn check(section: &Section, is_allowed: bool, path: &str) {
        for field in section.fields {
            let path = format!("{path}.{}", field.key);
            let inner_allowed = match field.policy {
                Policy::Ignored(why) => {
                    assert!(why().len() > 10 && !why().ends_with('.'), "{path}: {}", why());
                    false
                }
                Policy::Rejected(why) => {
                    assert!(why.len() > 10 && !why.ends_with('.'), "{path}: {why}");
                    false
                }
                Policy::Inherited => {
                    assert!(!is_allowed, "{path} inherits from a section that is allowed");
                    false
                }
                Policy::Allowed => true,
                Policy::Checked => false,
            };
            if let Decode::Section(section) | Decode::SectionList(section) | Decode::SectionMap(section, _) =
                &field.decode
            {
                check(section, inner_allowed, &path);
            }
        }
    }
    check(&FILE, true, "");
}
