//! Embeds the dashboard in the server.
//!
//! With the feature `dashboard`, npm builds it in Cargo's output directory. Without that feature npm never runs: the server
//! embeds `ui-api/dashboard/dist` if it has been built, and otherwise serves a page that explains how to get the dashboard.
#![allow(clippy::print_stdout, reason = "Cargo reads the instructions of a build script from its output")]

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, io};

/// The suffix of compressed copies.
const GZIP: &str = ".gz";
const DASHBOARD: &str = "ui-api/dashboard";
/// The directories that the dashboard's build reads, relative to the repository.
const SOURCES: [&str; 3] = [DASHBOARD, "docs", "schemas"];
/// Entries of those directories that a build or test in the working tree has left.
const OUTPUTS: [&str; 3] = ["node_modules", "dist", "test-results"];

fn main() -> io::Result<()> {
    // It is read at run time, since the compiled script may be reused after the sources have moved.
    let package =
        env::var_os("CARGO_MANIFEST_DIR").ok_or_else(|| io::Error::other("Cargo sets CARGO_MANIFEST_DIR"))?;
    let out = PathBuf::from(env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("Cargo sets OUT_DIR"))?);
    let dist = if cfg!(feature = "dashboard") {
        build_dashboard(&Path::new(&package).join("../.."), &out.join("sources"))?
    } else {
        let dist = Path::new(&package).join("../dashboard/dist");
        // Cargo would run this for every build if the folder did not exist. Sources may be read-only.
        let _ = fs::create_dir_all(&dist);
        println!("cargo::rerun-if-changed={}", dist.display());
        dist
    };
    let mut files = Vec::new();
    if dist.join("index.html").is_file() {
        list_files(&dist.canonicalize()?, &mut files)?;
    }
    files.sort();
    let mut table = String::from("&[\n");
    for file in files.iter().filter(|file| !is_compressed(file)) {
        let compressed = PathBuf::from(format!("{}{GZIP}", file.display()));
        let gzip = match compressed.is_file() {
            true => format!("Some(include_bytes!({compressed:?}))"),
            false => "None".to_owned(),
        };
        let path = file.strip_prefix(dist.canonicalize()?).map_err(io::Error::other)?;
        let line = format!("Asset {{ path: {path:?}, content: include_bytes!({file:?}), gzip: {gzip} }},");
        writeln!(table, "    {line}").map_err(io::Error::other)?;
    }
    table.push(']');
    fs::write(out.join("dashboard.rs"), table)
}

/// Builds the dashboard in a fresh copy of its sources, since a build script may only write to its output directory.
/// Returns the directory with the built files.
fn build_dashboard(repository: &Path, copy: &Path) -> io::Result<PathBuf> {
    if copy.exists() {
        fs::remove_dir_all(copy)?;
    }
    for source in SOURCES {
        fs::create_dir_all(copy.join(source))?;
        for entry in fs::read_dir(repository.join(source))? {
            let entry = entry?;
            if !OUTPUTS.iter().any(|output| entry.file_name() == *output) {
                println!("cargo::rerun-if-changed={}", entry.path().display());
                copy_tree(&entry.path(), &copy.join(source).join(entry.file_name()))?;
            }
        }
    }
    let dashboard = copy.join(DASHBOARD);
    // The build tools are development dependencies, which npm omits if NODE_ENV is `production`.
    run_npm(&dashboard, &["ci", "--include=dev", "--no-audit", "--no-fund"])?;
    run_npm(&dashboard, &["run", "build"])?;
    fs::remove_dir_all(dashboard.join("node_modules"))?;
    Ok(dashboard.join("dist"))
}

fn copy_tree(from: &Path, to: &Path) -> io::Result<()> {
    if !from.is_dir() {
        return fs::copy(from, to).map(drop);
    }
    fs::create_dir(to)?;
    fs::read_dir(from)?.try_for_each(|entry| {
        let entry = entry?;
        copy_tree(&entry.path(), &to.join(entry.file_name()))
    })
}

fn run_npm(directory: &Path, arguments: &[&str]) -> io::Result<()> {
    #[expect(clippy::disallowed_methods, reason = "only the build runs it, never the server")]
    let mut npm = Command::new("npm");
    // Cargo reads standard output as instructions.
    let cause = match npm.args(arguments).current_dir(directory).stdout(io::stderr()).status() {
        Ok(status) if status.success() => return Ok(()),
        Ok(status) => status.to_string(),
        Err(error) => error.to_string(),
    };
    Err(io::Error::other(format!(
        "`npm {}` failed ({cause}). The dashboard needs Node.js 26 or newer and access to the npm registry. \
         To install Hearth without the dashboard, leave out `--features dashboard`.",
        arguments.join(" ")
    )))
}

fn is_compressed(file: &Path) -> bool {
    file.to_string_lossy().ends_with(GZIP)
}

fn list_files(folder: &Path, files: &mut Vec<PathBuf>) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() { list_files(&path, files)? } else { files.push(path) }
    }
    Ok(())
}
