//! [`Commands`] of the fake machine. It knows `true`, `false`, `exit`, `echo`, `cat`, `sleep` and `stty size`, and a shell that
//! reads lines of those.

use std::collections::VecDeque;

use async_trait::async_trait;
use futures::{StreamExt, future, stream};
use hearth_backends::commands::{Command, Input, Inputs, Output, Outputs};
use hearth_backends::{BackendError, Commands, Op};

use crate::containers::{check_name, no_container};
use crate::machine::Machine;

const PROMPT: &str = "$ ";
const NOT_FOUND: u8 = 127;

#[async_trait]
impl Commands for Machine {
    async fn run(&self, id: &str, command: &Command, inputs: Inputs) -> Result<Outputs, BackendError> {
        check_name(id)?;
        self.call(Op::RunCommand, id, |state| match state.container(id) {
            Some(container) if container.run.is_running() => Ok(()),
            Some(_) => Err(BackendError::Conflict(format!("Container {id} is not running"))),
            None => Err(no_container(id)),
        })
        .await?;
        let inputs = if command.has_input { inputs } else { stream::iter([Input::End]).boxed() };
        let mut process = Process::new(inputs, command.has_terminal);
        match Vec::from_iter(command.words.iter().map(String::as_str)).as_slice() {
            ["sleep", ..] => return Ok(stream::pending().boxed()),
            ["cat"] => process.is_shell = false,
            words if words == ["sh"] || words == Command::SHELL => process.prompt(),
            ["sh", "-c", script] => process.run_script(script),
            words => process.run_script(&words.join(" ")),
        }
        Ok(stream::unfold(Some(process), Process::next).boxed())
    }
}

struct Process {
    inputs: Inputs,
    outputs: VecDeque<Output>,
    has_terminal: bool,
    /// Otherwise it copies its input.
    is_shell: bool,
    line: Vec<u8>,
    size: (u16, u16),
    last_code: u8,
}

impl Process {
    fn new(inputs: Inputs, has_terminal: bool) -> Self {
        let (outputs, line) = (VecDeque::new(), Vec::new());
        Self { inputs, outputs, has_terminal, is_shell: true, line, size: (0, 0), last_code: 0 }
    }

    async fn next(process: Option<Self>) -> Option<(Result<Output, BackendError>, Option<Self>)> {
        let mut process = process?;
        loop {
            if let Some(output) = process.outputs.pop_front() {
                let goes_on = !matches!(output, Output::Exit(_));
                return Some((Ok(output), goes_on.then_some(process)));
            }
            match process.inputs.next().await {
                Some(Input::Data(bytes)) if process.is_shell => {
                    bytes.into_iter().for_each(|it| process.read(it))
                }
                Some(Input::Data(bytes)) => process.outputs.push_back(Output::Stdout(bytes)),
                Some(Input::Resize { columns, rows }) => process.size = (rows, columns),
                Some(Input::End) if process.has_terminal => {}
                Some(Input::End) => process.outputs.push_back(Output::Exit(process.last_code)),
                None => future::pending().await,
            }
        }
    }

    fn read(&mut self, byte: u8) {
        if !b"\r\n".contains(&byte) {
            self.outputs.extend(self.has_terminal.then(|| Output::Stdout(vec![byte])));
            return self.line.push(byte);
        }
        self.outputs.extend(self.has_terminal.then(|| Output::Stdout(b"\r\n".into())));
        let line = std::mem::take(&mut self.line);
        self.run_line(&String::from_utf8_lossy(&line));
        self.prompt();
    }

    fn prompt(&mut self) {
        self.outputs.extend(self.has_terminal.then(|| Output::Stdout(PROMPT.into())));
    }

    fn run_script(&mut self, script: &str) {
        self.run_line(script);
        self.outputs.push_back(Output::Exit(self.last_code));
    }

    fn run_line(&mut self, line: &str) {
        for words in line.split(';').map(|part| Vec::from_iter(part.split_whitespace())) {
            self.last_code = 0;
            match words.as_slice() {
                [] | ["true"] => {}
                ["false"] => self.last_code = 1,
                ["exit"] => self.outputs.push_back(Output::Exit(0)),
                ["exit", code] => self.outputs.push_back(Output::Exit(code.parse().unwrap_or(2))),
                ["echo", text @ .., ">&2"] => self.print(Output::Stderr, &text.join(" ")),
                ["echo", text @ ..] => self.print(Output::Stdout, &text.join(" ")),
                ["stty", "size"] => self.print(Output::Stdout, &format!("{} {}", self.size.0, self.size.1)),
                [program, ..] => {
                    self.print(Output::Stderr, &format!("{program}: not found on this simulated machine"));
                    self.last_code = NOT_FOUND;
                }
            }
        }
    }

    fn print(&mut self, stream: fn(Vec<u8>) -> Output, line: &str) {
        self.outputs.push_back(match self.has_terminal {
            true => Output::Stdout(format!("{line}\r\n").into()),
            false => stream(format!("{line}\n").into()),
        });
    }
}
