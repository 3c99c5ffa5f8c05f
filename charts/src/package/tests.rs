//! Tests of the rules, and of the embedded packages.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use hearth_meta::Problem;

use super::{COMPOSE_FILE, Need, PACKAGE_FILE, PackageFile, embedded_packages, lint};
use crate::admit::Value;

const PACKAGE: &str = r#"apiVersion: hearth.dev/v1
kind: Package
metadata: { name: photos }
spec:
  version: 2.1.0
  title: Photos
  summary: All photos in one place
  description: Shows photos.
  icon: photos
  categories: [Photos]
  links: { homepage: https://example.com, documentation: https://example.com/docs }
  mainService: web
  mainPort: 8080
  memory: 1Gi
  permissions:
    ports: [ { name: sync, containerPort: 22000, protocol: UDP, hostPort: 22000, reason: Copies photos } ]
    devices: [ { path: /dev/dri, need: Optional, reason: Converts videos } ]
  questions: [ { name: THEME, title: Colours, type: Choice, default: dark, choices: [ { value: dark, title: Dark } ] } ]
  secrets: [ { name: DB_PASSWORD } ]
  firstSignIn: { user: admin, password: DB_PASSWORD }
  data: [ { path: ./photos, class: Files } ]
"#;

const COMPOSE: &str = r#"services:
  web:
    image: example/photos:2.1.0
    environment: { THEME: "${THEME:-dark}", PASSWORD: "${DB_PASSWORD}", URL: "${HEARTH_APP_URL:-x}" }
    ports: ["80:8080", "22000:22000/udp"]
    volumes: ["./photos:/photos"]
"#;

fn lint_files(package: &str, compose: &str) -> Result<PackageFile, Vec<Problem>> {
    lint(&BTreeMap::from([
        (PACKAGE_FILE.to_owned(), package.as_bytes().to_vec()),
        (COMPOSE_FILE.to_owned(), compose.as_bytes().to_vec()),
    ]))
}

fn lines(problems: &[Problem]) -> String {
    problems.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
}

#[test]
fn reads_package_with_defaults() {
    let package = lint_files(PACKAGE, COMPOSE).unwrap_or_else(|problems| panic!("{}", lines(&problems)));
    let permissions = &package.spec.permissions;
    assert!(permissions.internet);
    assert_eq!(permissions.ports[0].need, Need::Required);
    assert!(!permissions.devices[0].need.is_granted_by_default());
    assert_eq!(package.spec.secrets[0].bytes, 24);
    let expected = [("DB_PASSWORD", Value::Secret), ("THEME", Value::Plain("dark".into()))];
    assert_eq!(package.default_values(), expected.map(|(name, value)| (name.to_owned(), value)).into());
}

#[test]
fn reports_all_wrong_fields_with_positions() {
    let text = PACKAGE.replace("icon: photos", "icn: photos").replace("class: Files", "class: File");
    let found = lines(&PackageFile::parse(&text).unwrap_err());
    assert!(
        found.contains("package.yaml:9:3: spec.icn: unknown field \"icn\"; did you mean \"icon\"?"),
        "{found}"
    );
    assert!(found.contains("spec.icon: is required"), "{found}");
    assert!(found.contains("package.yaml:21:29: spec.data[0].class: \"File\" is not one of"), "{found}");
}

/// Each row changes one of the files, and names the field and part of the message of the problem.
#[test]
fn rejects_package_that_does_not_fit_its_compose_file() {
    let rows = [
        ("title: Photos", "title: A title that is much too long for a tile", "spec.title", "at most 30"),
        ("mainPort: 8080", "mainPort: 81", "spec.mainPort", "has no port 81"),
        ("mainService: web", "mainService: app", "mainService", "no service `app`"),
        ("default: dark", "default: light", "spec.questions[0].default", "value of a choice"),
        ("name: THEME", "name: THEMES", "spec.questions[0]", "does not use THEMES"),
        ("name: THEME", "name: THEMES", "spec.questions", "uses THEME, which is not"),
        ("name: THEME", "name: TZ", "spec.questions[0].name", "Hearth sets TZ itself"),
        ("password: DB_PASSWORD", "password: OTHER", "spec.firstSignIn.password", "no secret `OTHER`"),
        (
            "user: admin",
            "visitorBecomesAdmin: true",
            "spec.firstSignIn.visitorBecomesAdmin",
            "sets a password",
        ),
        ("icon: photos", "icon: photos\n  notes: ['']", "spec.notes[0]", "must not be empty"),
        (
            "icon: photos",
            "icon: photos\n  oidc: { redirects: [cb] }",
            "spec.oidc.redirects[0]",
            "must be a path",
        ),
        (
            "icon: photos",
            "icon: photos\n  oidc: { redirects: [/cb] }",
            "spec.oidc",
            "needs HEARTH_OIDC_CLIENT_SECRET",
        ),
        ("path: ./photos", "path: ./photo", "spec.data[0].path", "no service mounts"),
        ("path: ./photos", "path: ./photo", "spec.data", "no class for ./photos"),
        ("hostPort: 22000", "hostPort: 22001", "spec.permissions.ports[0]", "22001:22000/udp"),
        ("hostPort: 22000", "hostPort: 22001", "spec.permissions.ports", "request port 22000/udp"),
        ("photos:2.1.0", "photos:latest", "services.web.image", "tag of a version"),
        ("    volumes:", "    devices: [/dev/sda]\n    volumes:", "services.web.devices[0]", "/dev/sda"),
    ];
    for (old, new, field, message) in rows {
        let problems = lint_files(&PACKAGE.replace(old, new), &COMPOSE.replace(old, new)).unwrap_err();
        let is_expected = |problem: &Problem| problem.field == field && problem.message.contains(message);
        assert!(problems.iter().any(is_expected), "{new}: expected {field}, found:\n{}", lines(&problems));
    }
}

#[test]
fn embedded_packages_have_no_problems() {
    let mut wrong = Vec::new();
    for embedded in embedded_packages() {
        match lint(&embedded.files()) {
            Ok(package) => assert_eq!(package.metadata.name, embedded.name),
            Err(problems) => wrong.push(format!("{}:\n{}", embedded.name, lines(&problems))),
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_package_folder_is_embedded() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("packages");
    let entries = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap());
    let mut folders: Vec<String> = entries
        .filter(|entry| entry.path().is_dir())
        .map(|entry| entry.file_name().to_string_lossy().into_owned())
        .collect();
    folders.sort();
    let embedded: Vec<&str> = embedded_packages().iter().map(|package| package.name).collect();
    assert_eq!(embedded, folders);
}

#[test]
fn embedded_packages_are_translated_completely() {
    let mut missing = Vec::new();
    for embedded in embedded_packages() {
        let spec = PackageFile::parse(embedded.package).unwrap().spec;
        for language in ["de", "es", "fr"] {
            let translated = spec.translations_into(language);
            let texts = spec.translatable_texts().into_iter().filter(|text| !translated.contains_key(text));
            missing.extend(texts.map(|text| format!("{} lacks `{language}` for: {text}", embedded.name)));
        }
    }
    assert!(missing.is_empty(), "{}", missing.join("\n"));
}

#[test]
fn translation_is_found_however_its_text_is_wrapped() {
    let package =
        format!("{PACKAGE}  translations: [ {{ en: \"Shows\\n  photos.\", de: Zeigt Bilder. }} ]\n");
    let spec = lint_files(&package, COMPOSE).unwrap().spec;
    let expected = BTreeMap::from([("Shows photos.".to_owned(), "Zeigt Bilder.".to_owned())]);
    assert_eq!(spec.translations_into("de"), expected);
    assert!(spec.translations_into("fr").is_empty());
}

#[test]
fn rejects_translations_that_would_not_be_shown() {
    let rows = [
        ("{ de: Dunkel }", "[0]", "needs the English text"),
        ("{ en: Darker, de: Dunkler }", "[0].en", "copy its present wording"),
        ("{ en: Dark, de: Dunkel }, { en: Dark, fr: Sombre }", "[1]", "repeats the English text"),
        ("{ en: Dark, german: Dunkel }", "[0].german", "two-letter code"),
        ("{ en: Dark, de: '' }", "[0].de", "must not be empty"),
        ("{ en: Dark, de: Dunkel wie eine Nacht ohne Mond }", "[0].de", "at most 28"),
    ];
    for (entries, field, message) in rows {
        let problems = lint_files(&format!("{PACKAGE}  translations: [ {entries} ]\n"), COMPOSE).unwrap_err();
        assert_eq!(problems.len(), 1, "{}", lines(&problems));
        assert_eq!(problems[0].field, format!("spec.translations{field}"));
        assert!(problems[0].message.contains(message), "{}", lines(&problems));
    }
}
