//! Decides whether the kernel discards a signal for a container's PID 1.
//!
//! It does so unless the process catches the signal, is traced, or its main thread blocks the signal. A program has to
//! block a signal to read it from a signalfd or with `sigtimedwait`. But while a thread waits in `sigtimedwait`, as tini
//! does, its status shows the signal as unblocked. Only its current system call reveals that case.

use std::time::Duration;
use std::{io, thread};

use rustix::process::Signal;

use super::process::Process;

/// A sample is only conclusive while the main thread sleeps, so a busy process is sampled again.
const MAX_SAMPLES: usize = 25;
const SAMPLE_INTERVAL: Duration = Duration::from_millis(10);

/// The numbers of `rt_sigtimedwait`: the native one, and the two for 32-bit programs.
const SIGTIMEDWAIT: Option<[u32; 3]> = if cfg!(target_arch = "x86_64") {
    Some([128, 177, 421])
} else if cfg!(target_arch = "aarch64") {
    Some([137, 177, 421])
} else {
    None
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reception {
    Possible,
    Impossible,
    Unknown,
}

/// The relevant fields of `/proc/PID/status`.
#[derive(Debug, PartialEq, Eq)]
struct Status {
    /// Whether it is PID 1 of a namespace below the host's.
    is_init: bool,
    is_traced: bool,
    is_sleeping: bool,
    caught: u64,
    blocked: u64,
    /// The number of context switches, which changes if the thread has run between two readings.
    switches: u64,
}

/// Returns true only if it is certain that the signal cannot reach the process.
pub(super) fn cannot_receive(init: &Process, signal: Signal) -> io::Result<bool> {
    let handle = init.open()?;
    for _ in 0..MAX_SAMPLES {
        let (before, call, after) = (handle.read("status")?, handle.read("syscall")?, handle.read("status")?);
        match classify(&before, &call, &after, signal) {
            Reception::Unknown => thread::sleep(SAMPLE_INTERVAL),
            reception => return Ok(reception == Reception::Impossible),
        }
    }
    Ok(false)
}

/// Evaluates the system call of a process, and its status before and after the call was read.
fn classify(before: &str, call: &str, after: &str, signal: Signal) -> Reception {
    let (Some(status), Some(waits)) = (parse_status(before), SIGTIMEDWAIT) else { return Reception::Unknown };
    let bit = 1_u64 << (signal.as_raw() - 1);
    if !status.is_init || status.is_traced || status.caught & bit != 0 {
        return Reception::Possible;
    }
    let has_slept = status.is_sleeping && parse_status(after).as_ref() == Some(&status);
    let number = call.split_whitespace().next().and_then(|number| number.parse::<u32>().ok());
    match number.filter(|_| has_slept) {
        None => Reception::Unknown,
        Some(number) if status.blocked & bit != 0 || waits.contains(&number) => Reception::Possible,
        Some(_) => Reception::Impossible,
    }
}

fn parse_status(text: &str) -> Option<Status> {
    let field = |name: &str| text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(":\t"));
    let mask = |name: &str| u64::from_str_radix(field(name)?, 16).ok();
    let count = |name: &str| field(name)?.parse::<u64>().ok();
    Some(Status {
        is_init: field("NSpid")?.ends_with("\t1"),
        is_traced: count("TracerPid")? != 0,
        is_sleeping: field("State")?.starts_with('S'),
        caught: mask("SigCgt")?,
        blocked: mask("SigBlk")?,
        switches: count("voluntary_ctxt_switches")? + count("nonvoluntary_ctxt_switches")?,
    })
}

#[cfg(test)]
mod tests {
    use rustix::process::Signal;

    use super::{Process, Reception, SIGTIMEDWAIT, classify, parse_status};

    /// A shell that catches SIGINT and SIGCHLD.
    const SHELL: &str = "Name:\tsh\nState:\tS (sleeping)\nTracerPid:\t0\nNSpid:\t5931\t1\n\
        SigBlk:\t0000000000000000\nSigIgn:\t0000000000000004\nSigCgt:\t0000000000010002\n\
        voluntary_ctxt_switches:\t7\nnonvoluntary_ctxt_switches:\t0\n";
    const WAIT: &str = "61 0xffffffff 0x7fff0c8bc610 0x0 0x0 0x0 0x0 0x7fff0c8bc5f8 0x7eff4930e503\n";

    #[test]
    fn status_decides_whether_signal_can_arrive() {
        assert_eq!(classify(SHELL, WAIT, SHELL, Signal::TERM), Reception::Impossible);
        assert_eq!(classify(SHELL, WAIT, SHELL, Signal::INT), Reception::Possible);
        for (case, from, to, expected) in [
            ("handler", "10002", "14002", Reception::Possible),
            ("signalfd", "SigBlk:\t0000000000000000", "SigBlk:\t0000000000004000", Reception::Possible),
            ("debugger", "TracerPid:\t0", "TracerPid:\t77", Reception::Possible),
            ("not PID 1", "5931\t1", "5931\t11", Reception::Possible),
            ("the host's PID 1", "5931\t1", "1", Reception::Possible),
            ("ignored", "0004", "4004", Reception::Impossible),
            ("busy", "S (sleeping)", "R (running)", Reception::Unknown),
            ("missing field", "SigCgt", "Other", Reception::Unknown),
        ] {
            let status = SHELL.replace(from, to);
            assert_eq!(classify(&status, WAIT, &status, Signal::TERM), expected, "{case}");
        }
    }

    #[test]
    fn sigtimedwait_receives_signal_despite_status() {
        for number in SIGTIMEDWAIT.unwrap() {
            let call = WAIT.replacen("61", &number.to_string(), 1);
            assert_eq!(classify(SHELL, &call, SHELL, Signal::TERM), Reception::Possible, "{number}");
        }
    }

    #[test]
    fn sample_of_process_that_ran_is_inconclusive() {
        for call in ["running\n", "-1 0x7fff0c8bc5f8 0x7eff4930e503\n", ""] {
            assert_eq!(classify(SHELL, call, SHELL, Signal::TERM), Reception::Unknown, "{call}");
        }
        let after = SHELL.replace("switches:\t7", "switches:\t8");
        assert_eq!(classify(SHELL, WAIT, &after, Signal::TERM), Reception::Unknown);
    }

    #[test]
    fn parses_status_of_this_kernel() {
        let status = Process::current().open().unwrap().read("status").unwrap();
        assert!(parse_status(&status).is_some(), "{status}");
    }
}
