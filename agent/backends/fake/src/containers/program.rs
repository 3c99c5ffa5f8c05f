//! What the command of a fake container does.

use std::net::SocketAddr;

use crate::containers::record::Settings;
use crate::state::State;
use crate::volumes::{Node, parse_host_path};

/// The behaviour of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Program {
    /// Keeps running if the container is a service; otherwise exits with 0.
    Default,
    /// Keeps running; exits with 0 on the stop signal.
    Serve,
    /// Keeps running, and listens only on this address and port.
    Listen(SocketAddr),
    /// Keeps running and ignores the stop signal.
    IgnoreStopSignal,
    /// Exits at once.
    Exit(i64),
    /// Writes three lines and keeps running.
    WriteLines,
    /// Writes a line and exits at once, like `sh -c "echo LINE; exit CODE"`.
    Echo {
        /// With variables expanded.
        line: String,
        code: i64,
    },
    /// The program does not exist.
    Missing(String),
}

pub(crate) fn parse_program(settings: &Settings) -> Program {
    let words: Vec<&str> = settings.entrypoint.iter().chain(&settings.command).map(String::as_str).collect();
    match words.as_slice() {
        ["true"] => Program::Exit(0),
        ["false"] => Program::Exit(1),
        ["exit", code] => code.parse().map_or(Program::Default, Program::Exit),
        ["serve"] | ["sleep", _] => Program::Serve,
        ["listen", address] => address.parse().map_or(Program::Default, Program::Listen),
        ["stubborn"] => Program::IgnoreStopSignal,
        ["write"] => Program::WriteLines,
        ["sh", "-c", script] => parse_script(script, settings).unwrap_or(Program::Default),
        [word, ..] if *word == "no-such-program" => Program::Missing((*word).to_owned()),
        _ => Program::Default,
    }
}

/// The socket of a `listen` command. Every other program listens on all ports.
pub(crate) fn only_socket(settings: &Settings) -> Option<SocketAddr> {
    if let Program::Listen(socket) = parse_program(settings) { Some(socket) } else { None }
}

/// For the command `sh FILE`, the first line of that file that is a supported script. The file is in a data directory.
pub(crate) fn read_script_file(state: &State, settings: &Settings) -> Option<Program> {
    let [shell, file] = settings.command.as_slice() else { return None };
    let script = settings.mounts.iter().filter(|_| shell == "sh").find_map(|(host_path, target, _)| {
        let Node::Directory { files, .. } = state.disk.find(&parse_host_path(host_path)?)? else {
            return None;
        };
        files.get(file.strip_prefix(target)?.strip_prefix('/')?)
    })?;
    script.lines().find_map(|line| parse_script(line, settings))
}

/// Whether a health check passes by itself, and what it prints.
pub(crate) fn run_health_test(test: &[String], settings: &Settings) -> (bool, String) {
    let words: Vec<&str> = test.iter().map(String::as_str).collect();
    let script = match words.as_slice() {
        ["CMD", "sh", "-c", script] | ["CMD-SHELL", script] => parse_script(script, settings),
        _ => None,
    };
    match script {
        Some(Program::Echo { line, code }) => (code == 0, line),
        _ => (!words.iter().any(|word| ["fails", "false"].contains(word)), String::new()),
    }
}

/// Parses `echo LINE; exit CODE`, the only supported script.
fn parse_script(script: &str, settings: &Settings) -> Option<Program> {
    let (line, code) = script.strip_prefix("echo ")?.split_once("; exit ")?;
    let expanded = settings
        .env
        .iter()
        .fold(line.to_owned(), |line, (name, value)| line.replace(&format!("${name}"), value));
    Some(Program::Echo { line: expanded, code: code.trim().parse().ok()? })
}
