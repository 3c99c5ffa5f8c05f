//! Files in the style of public catalogues. The first line has the expected result: `# main: SERVICE PORT` (`-` if
//! unknown) or `# refused`.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use hearth_charts::import::{
    ImportRequest, ImportResult, LocalFiles, UnsupportedReason, import, read_from_disk,
};
use hearth_charts::package::PackageFile;

use crate::corpus;
use crate::importing::admitted;

#[test]
fn imports_files_in_the_style_of_catalogues() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/published");
    let mut files: Vec<_> = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    files.sort();
    assert!(files.len() > 40, "only {} files", files.len());
    let mut wrong = Vec::new();
    for file in &files {
        let name = file.file_stem().unwrap().to_string_lossy().into_owned();
        let text = fs::read_to_string(file).unwrap();
        let expected = text.lines().next().and_then(|line| line.strip_prefix("# ")).unwrap();
        let result = outcome(&text, &name);
        if result != expected {
            wrong.push(format!("{name}: expected `{expected}`, got `{result}`"));
        }
    }
    assert!(wrong.is_empty(), "{} of {}:\n{}", wrong.len(), files.len(), wrong.join("\n"));
}

fn outcome(text: &str, name: &str) -> String {
    let files = BTreeMap::from([("compose.yml".to_owned(), text.into())]);
    let outcome =
        import(&ImportRequest { file: "compose.yml", files: &files, name: Some(name), folder: None });
    let Some(package) = outcome.package else { return "refused".to_owned() };
    assert_eq!(admitted(&package).warnings, [], "{name}");
    let spec = package.file.spec;
    format!("main: {} {}", spec.main_service, spec.main_port.map_or("-".to_owned(), |port| port.to_string()))
}

/// Counts the files that end as an app with nothing known against it: admitted, without a warning, and with at most
/// three questions that need an answer. Only source code to build and tools that manage the host are not apps.
#[test]
fn most_published_files_become_apps_without_warnings() {
    let (folders, is_corpus) = corpus::app_folders();
    let has_templates = folders.iter().any(|folder| folder.join("template.toml").exists());
    let mut table: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let mut counts: BTreeMap<String, (usize, usize)> = BTreeMap::new();
    for path in folders {
        let Ok(LocalFiles { file, files, folder }) = read_from_disk(&path) else { continue };
        let outcome =
            import(&ImportRequest { file: &file, files: &files, name: None, folder: folder.as_deref() });
        let catalogue = path.parent().unwrap().file_name().unwrap().to_string_lossy().into_owned();
        let name = format!("{catalogue}/{}", folder.unwrap());
        if let Some(keep) = std::env::var_os("HEARTH_IMPORT_KEEP") {
            save(&Path::new(&keep).join(&name), &outcome);
        }
        let summary = summary(&outcome);
        for key in [catalogue, "all".to_owned()] {
            let (good, apps) = counts.entry(key).or_default();
            *good += usize::from(summary.starts_with("good"));
            *apps += usize::from(!summary.starts_with("no app"));
        }
        table.entry(summary).or_default().push(name);
    }
    for (summary, names) in &table {
        println!("{:4}  {summary}: {}", names.len(), names[..names.len().min(4)].join(" "));
    }
    for (catalogue, (good, apps)) in &counts {
        println!("{catalogue}: {good} of {apps} apps ({:.1} %)", 100.0 * *good as f64 / *apps as f64);
    }
    let (good, apps) = counts["all"];
    // Dokploy's values and files are in its templates, so a corpus without them cannot reach the goal.
    let goal = if has_templates { 85 } else { 77 };
    assert!(!is_corpus || good * 100 >= apps * goal, "{good} of {apps}");
}

fn summary(outcome: &ImportResult) -> String {
    let report = &outcome.report;
    let without_names = |reason: &str| reason.split('`').step_by(2).collect::<Vec<_>>().join("...");
    let Some(package) = &outcome.package else {
        return match report.unsupported {
            Some(UnsupportedReason::NeedsBuild) => "no app: source code to build".to_owned(),
            Some(UnsupportedReason::ManagesHost) => "no app: manages the host".to_owned(),
            _ => format!("rejected: {}", without_names(&report.rejected[0].reason)),
        };
    };
    let written = String::from_utf8(package.files().remove("package.yaml").unwrap()).unwrap();
    assert_eq!(PackageFile::parse(&written).as_ref(), Ok(&package.file));
    let spec = &package.file.spec;
    match (report.warnings.first(), spec.questions.iter().filter(|question| question.required).count()) {
        (Some(warning), _) => format!("warning: {}", without_names(&warning.reason)),
        (_, 4..) => "warning: more than three questions need an answer".to_owned(),
        (_, 1..) => "good, after up to three answers".to_owned(),
        _ if spec.main_port.is_none() => "good, with the image's port or without pages".to_owned(),
        _ => "good".to_owned(),
    }
}

fn save(folder: &Path, outcome: &ImportResult) {
    fs::create_dir_all(folder).unwrap();
    fs::write(folder.join("report.json"), serde_json::to_string_pretty(&outcome.report).unwrap()).unwrap();
    fs::write(folder.join("notes.txt"), outcome.report.notes().join("\n")).unwrap();
    for (name, content) in outcome.package.iter().flat_map(|package| package.files()) {
        fs::write(folder.join(name), content).unwrap();
    }
}
