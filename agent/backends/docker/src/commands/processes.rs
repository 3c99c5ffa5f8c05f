//! Ends a command and what it has started, which Docker cannot do.
//!
//! The runtime starts each command in a session of its own, and programs such as `su` start further ones below it. A process
//! that leaves both its session and its parent, as a daemon does, stays until its container stops.

use std::collections::BTreeSet;
use std::time::Duration;
use std::{fs, thread};

use rustix::process::{Pid, PidfdFlags, Signal, pidfd_open, pidfd_send_signal};

/// How long processes have to end by themselves after the hang-up.
const GRACE_PERIOD: Duration = Duration::from_secs(2);

/// The processes of one command. Dropping this ends them.
pub(super) struct Processes {
    tree: Option<Tree>,
    /// It stays open until they are killed, since they would take its end for that of a complete file.
    input: Option<Box<dyn Send>>,
}

#[derive(Clone)]
struct Tree {
    /// The ID of the first process on the host, and so of its session.
    first: i32,
    sessions: BTreeSet<i32>,
    /// The whole ID of the container, which is part of the name of its cgroup.
    container: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Process {
    id: i32,
    parent: i32,
    session: i32,
}

impl Processes {
    /// `first` is 0 for a command that could not start.
    pub(super) fn new(first: i64, container: String, input: impl Send + 'static) -> Self {
        let first = i32::try_from(first).ok().filter(|id| *id > 0);
        let tree = first.map(|first| Tree { first, sessions: [first].into(), container });
        Self { tree, input: Some(Box::new(input)) }
    }

    /// Returns a function that says whether the first process still exists.
    pub(super) fn watch_first(&self) -> impl Fn() -> bool + use<> {
        let tree = self.tree.clone();
        move || tree.as_ref().is_some_and(|tree| tree.contains(tree.first))
    }

    /// What a command has left behind when it exited goes on.
    pub(super) fn leave(&mut self) {
        self.tree = None;
    }
}

impl Drop for Processes {
    fn drop(&mut self) {
        let (Some(mut tree), input) = (self.tree.take(), self.input.take()) else { return };
        if !tree.signal(Signal::HUP) {
            return;
        }
        // Not a task, since the runtime may be ending. Without a thread, only the hang-up is sent.
        let _ = thread::Builder::new().spawn(move || {
            thread::sleep(GRACE_PERIOD);
            // A process may start another one while they are listed.
            for _ in 0..3 {
                tree.signal(Signal::KILL);
            }
            drop(input);
        });
    }
}

impl Tree {
    /// `None` outside the container, since the ID of a session that has ended may be that of any process of the host.
    fn read(&self, id: i32) -> Option<Process> {
        let read = |file: &str| {
            Some(String::from_utf8_lossy(&fs::read(format!("/proc/{id}/{file}")).ok()?).into_owned())
        };
        read("cgroup").filter(|groups| groups.contains(&self.container))?;
        parse_stat(id, &read("stat")?)
    }

    fn contains(&self, id: i32) -> bool {
        self.read(id).is_some_and(|process| self.sessions.contains(&process.session))
    }

    /// Returns whether any process got the signal.
    fn signal(&mut self, signal: Signal) -> bool {
        let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
        let all =
            Vec::from_iter(entries.filter_map(|entry| self.read(entry.file_name().to_str()?.parse().ok()?)));
        add_sessions_below(&mut self.sessions, &all);
        let send = |process: &&Process| {
            // The handle keeps meaning the process that is checked after it was opened.
            let handle = Pid::from_raw(process.id).and_then(|pid| pidfd_open(pid, PidfdFlags::empty()).ok());
            handle
                .is_some_and(|handle| self.contains(process.id) && pidfd_send_signal(handle, signal).is_ok())
        };
        all.iter().filter(|process| self.sessions.contains(&process.session)).filter(send).count() > 0
    }
}

fn add_sessions_below(sessions: &mut BTreeSet<i32>, all: &[Process]) {
    loop {
        let own = BTreeSet::from_iter(all.iter().filter(|it| sessions.contains(&it.session)).map(|it| it.id));
        let count = sessions.len();
        sessions.extend(all.iter().filter(|it| own.contains(&it.parent)).map(|it| it.session));
        if sessions.len() == count {
            return;
        }
    }
}

/// A process chooses its name, which stands in parentheses before state, parent, group and session.
fn parse_stat(id: i32, stat: &str) -> Option<Process> {
    let mut numbers = stat.rsplit_once(") ")?.1.split(' ').skip(1).step_by(2).map(str::parse);
    Some(Process { id, parent: numbers.next()?.ok()?, session: numbers.next()?.ok()? })
}

#[cfg(test)]
mod tests {
    use super::{Process, Tree, parse_stat};

    #[test]
    fn name_of_process_cannot_forge_its_session() {
        let process = parse_stat(41, "41 (a) S 1 1 1 0) S 7 41 40 0 -1");
        assert_eq!(process, Some(Process { id: 41, parent: 7, session: 40 }));
    }

    #[test]
    fn ignores_process_outside_container() {
        let own = i32::try_from(std::process::id()).unwrap();
        let tree = |container: &str| Tree { first: own, sessions: [own].into(), container: container.into() };
        assert!(tree(":").read(own).is_some());
        assert_eq!(tree(&"f".repeat(64)).read(own), None);
    }
}
