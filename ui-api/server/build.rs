//! Embeds the built dashboard. It never runs npm: without `dist/` the server has a page that explains how to build it.
#![allow(clippy::print_stdout, reason = "Cargo reads the instructions of a build script from its output")]

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

/// The suffix of compressed copies.
const GZIP: &str = ".gz";

fn main() -> io::Result<()> {
    // It is read at run time, since the compiled script may be reused after the sources have moved.
    let package =
        env::var_os("CARGO_MANIFEST_DIR").ok_or_else(|| io::Error::other("Cargo sets CARGO_MANIFEST_DIR"))?;
    let dist = Path::new(&package).join("../dashboard/dist");
    // Cargo would run this for every build if the folder did not exist. Sources may be read-only.
    let _ = fs::create_dir_all(&dist);
    println!("cargo::rerun-if-changed={}", dist.display());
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
    let out = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("Cargo sets OUT_DIR"))?;
    fs::write(Path::new(&out).join("dashboard.rs"), table)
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
