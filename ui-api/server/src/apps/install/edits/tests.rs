use super::{hash_lines, merge};

const ORIGINAL: &str = "services:
  web:
    image: notes:1
    user: ana
    environment:
      MODE: light
      LEVEL: info
";

type Edit<'a> = &'a [(&'a str, &'a str)];

fn edited(edit: Edit<'_>) -> String {
    edit.iter().fold(ORIGINAL.to_owned(), |file, (from, to)| file.replace(from, to))
}

#[test]
fn keeps_edits_next_to_the_changes_of_the_package() {
    let tag = ("notes:1", "notes:2");
    let cases: [(Edit<'_>, Edit<'_>, Edit<'_>); 7] = [
        (&[("notes:1", "notes:0.9")], &[], &[]),
        (&[tag], &[("ana", "ben")], &[tag, ("ana", "ben")]),
        (&[("ana", "ben")], &[tag], &[tag, ("ana", "ben")]),
        (&[("    user: ana\n", "")], &[tag], &[tag, ("    user: ana\n", "")]),
        (&[("notes:1", "notes:1.5"), ("ana", "ben")], &[tag], &[tag, ("ana", "ben")]),
        (&[("light", "dark")], &[("light", "dark"), tag], &[("light", "dark"), tag]),
        (
            &[("info\n", "info\n      OWN: a\n")],
            &[("info\n", "info\n    init: true\n")],
            &[("info\n", "info\n      OWN: a\n    init: true\n")],
        ),
    ];
    for (own, package, expected) in cases {
        let merged = merge(Some(&hash_lines(ORIGINAL)), &edited(own), &edited(package));
        assert_eq!((merged.compose, merged.loss), (edited(expected), None), "{own:?}");
    }
}

#[test]
fn names_the_edits_that_it_cannot_keep() {
    let moved = ("    environment:\n", "  worker:\n    environment:\n");
    let cases: [(Edit<'_>, Edit<'_>, &str); 5] = [
        (&[("light", "dark")], &[("light", "auto")], "`MODE: dark`"),
        (&[("notes:1", "mirror/notes:1")], &[("notes:1", "notes:2")], "`image: mirror/notes:1`"),
        (&[("    user: ana\n", "")], &[("ana", "ben")], "adds lines back"),
        (&[("info\n", "info\n      OWN: a\n")], &[moved], "`OWN: a`"),
        (&[("ana\n", "ana\n    init: false\n")], &[("info\n", "info\n    init: true\n")], "`init: false`"),
    ];
    for (own, package, expected) in cases {
        let merged = merge(Some(&hash_lines(ORIGINAL)), &edited(own), &edited(package));
        assert_eq!(merged.compose, edited(package));
        assert!(
            merged.loss.as_ref().is_some_and(|loss| loss.contains(expected)),
            "{own:?}: {:?}",
            merged.loss
        );
    }
    let unknown = merge(None, &edited(&[("light", "dark")]), &edited(&[("notes:1", "notes:2")]));
    assert!(unknown.loss.unwrap().ends_with(": `MODE: dark`"));
}
