//! A file that a user pastes keeps its name, its comments and the host port of its web UI.

use hearth_charts::import::{ImportRequest, ImportedPackage, import, import_own_file};
use hearth_charts::yaml::parse_documents;

use super::{files, imported};

/// Imports a pasted file, and checks that its services are the same as without the comments.
fn paste(compose: &str) -> ImportedPackage {
    let request =
        ImportRequest { file: "compose.yml", files: &files(compose, &[]), name: None, folder: None };
    let (own, plain) = (import_own_file(&request).package.unwrap(), import(&request).package.unwrap());
    let values = |package: &ImportedPackage| parse_documents("", &package.compose).unwrap().remove(0).value;
    assert_eq!(values(&own), values(&plain));
    own
}

#[test]
fn name_comes_from_file_then_service_then_image() {
    for (compose, expected) in [
        ("{name: Diary, services: {notes: {image: sample/web}}}", "diary"),
        ("services: {notes: {image: sample/web}}", "notes"),
        ("services: {My_Notes: {image: sample/web}, db: {image: redis}}", "my-notes"),
        ("services: {web: {image: sample/web}}", "sample"),
        ("services: {app-server-1: {image: vaultwarden/server}}", "vaultwarden"),
    ] {
        assert_eq!(paste(compose).file.metadata.name, expected, "{compose}");
    }
}

#[test]
fn reports_the_image_based_name_that_it_replaced() {
    let files = files("services: {notes: {image: sample/web}}", &[]);
    let request = ImportRequest { file: "compose.yml", files: &files, name: None, folder: None };
    assert_eq!(import_own_file(&request).report.image_based_name.as_deref(), Some("sample"));
}

#[test]
fn keeps_only_a_host_port_that_the_proxy_can_replace() {
    for (fields, expected) in [
        ("ports: ['8088:8080']", Some(8088)),
        ("ports: ['5353:53/udp', '3001:3000']", Some(3001)),
        ("ports: ['8080']", None),
        ("ports: ['80:80']", None),
        ("ports: ['127.0.0.1:8088:8080']", None),
        ("ports: ['8443:443']", None),
        ("ports: ['5433:5432']", None),
        ("ports: ['8080:8080'], network_mode: host", None),
    ] {
        let package = paste(&format!("services: {{notes: {{image: a, {fields}}}}}"));
        assert_eq!(package.file.spec.web_port, expected, "{fields}");
    }
}

#[test]
fn file_that_needs_no_conversion_is_unchanged() {
    let compose = r#"# My notes

services:
    notes:  # the editor
        # Pinned until the next release.
        image: 'sample/web:1'
        command: [serve, "--title=#1", it's] # see the README
        volumes:
        - ./files:/data # documents

        # environment:
        #   DEBUG: "1"
        expose: ["8080"]

# The end
"#;
    assert_eq!(paste(compose).compose, compose);
}

#[test]
fn converted_entries_keep_their_place_and_comments() {
    let compose = "# Header
version: '3'

x-shared: &shared
  read_only: true

services:
  notes:
    <<: *shared
    image: sample/web # stable
    # Web UI
    ports:
      - 8088:8080 # bookmarked
    environment:
      # Shown in the title
      - TITLE=Notes # or Diary
      - MODE=fast
    volumes:
      - files:/data # documents
volumes:
  files:
";
    let expected = r#"# Header

services:
  notes:
    image: sample/web # stable
    # Web UI
    expose:
      - "8080" # bookmarked
    environment:
      # Shown in the title
      TITLE: "Notes" # or Diary
      MODE: "fast"
    volumes:
      - "./files:/data" # documents
    read_only: true
"#;
    assert_eq!(paste(compose).compose.trim_end(), expected.trim_end());
}

#[test]
fn comments_do_not_leak_passwords() {
    let compose = "# Sign in with Xk29-mine
services:
  notes:
    image: sample/web
    environment:
      # Change the password: it protects the admin page
      ADMIN_PASSWORD: Xk29-mine # admin password: Xk29-hint
      # API_KEY=Xk29-key
      # DATABASE_URL: postgres://notes:Xk29-url@db/notes
      MODE: fast # ${ADMIN_PASSWORD:-Xk29-default}
    configs: [{source: settings, target: /etc/notes.conf}]
configs:
  settings:
    content: |
      # part of the file
      title = it's mine
";
    let converted = paste(compose).compose;
    assert!(!converted.contains("Xk29"), "{converted}");
    assert!(converted.contains("# Change the password: it protects"), "{converted}");
    assert_eq!(converted.matches("# part of the file").count(), 1, "{converted}");
}

#[test]
fn published_files_keep_their_values_and_header() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/published");
    let paths = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let texts = paths.filter_map(|path| std::fs::read_to_string(path).ok());
    let texts = Vec::from_iter(texts.filter(|text| imported(text, &[]).package.is_some()));
    assert!(!texts.is_empty());
    for text in texts {
        assert_eq!(paste(&text).compose.lines().next(), text.lines().next());
    }
}

#[test]
fn git_lfs_pointer_is_rejected() {
    let pointer = "version https://git-lfs.github.com/spec/v1\noid sha256:0a\nsize 12\n";
    for compose in [
        "services: {web: {image: sample/web, volumes: ['./site:/www:ro']}}",
        "{services: {web: {image: sample/web, configs: [a]}}, configs: {a: {file: site/a}}}",
    ] {
        let rejected = imported(compose, &[("site/a", pointer)]).report.rejected;
        assert!(rejected.iter().any(|it| it.reason.contains("`site/a` is a Git LFS pointer")), "{compose}");
    }
}

#[test]
fn read_only_directory_hides_the_files_of_the_image() {
    for (fields, expected) in [
        ("volumes: ['./site:/www:ro']", vec!["/www:mode=555"]),
        ("volumes: ['./site:/www:ro'], tmpfs: /run", vec!["/run", "/www:mode=555"]),
        ("volumes: ['./site/a.html:/www/a.html:ro']", vec![]),
    ] {
        let compose = format!("services: {{web: {{image: sample/web, {fields}}}}}");
        let package = imported(&compose, &[("site/a.html", "hello")]).package.unwrap();
        let web = parse_documents("", &package.compose).unwrap().remove(0).value["services"]["web"].take();
        assert_eq!(web["configs"][0]["target"], "/www/a.html");
        assert_eq!(web["tmpfs"].as_array().cloned().unwrap_or_default(), expected, "{fields}");
    }
}
