//! Tells a program that is slow from one that hangs, by what the kernel shows of it and of its descendants.

use std::fs::{read_dir, read_to_string};
use std::path::Path;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Activity {
    /// It uses a core or waits for one, or a disk has moved data for it.
    Working,
    /// It waits for something else, such as a lock, another program, a server or a disk that does not answer.
    Waiting,
    /// A signal has stopped it.
    Stopped,
}

/// A process with its descendants.
pub(crate) struct ProcessTree {
    root: u32,
    disk_bytes: u64,
}

impl ProcessTree {
    pub(crate) fn new(root: u32) -> Self {
        Self { root, disk_bytes: 0 }
    }

    /// Its use of the processor is no measure, since an idle restic has timers and a starved one gets next to nothing.
    pub(crate) fn sample(&mut self) -> Activity {
        let members = self.list_members();
        let disk_bytes = members.iter().map(|id| read_disk_bytes(*id)).sum();
        let has_used_disk = std::mem::replace(&mut self.disk_bytes, disk_bytes) != disk_bytes;
        let threads = members.iter().filter_map(|id| read_dir(format!("/proc/{id}/task")).ok());
        let states = threads.flatten().filter_map(|thread| Some(read_stat(&thread.ok()?.path())?.0));
        match String::from_iter(states) {
            states if states.contains('R') || has_used_disk => Activity::Working,
            states if states.contains('T') => Activity::Stopped,
            _ => Activity::Waiting,
        }
    }

    /// Not every kernel lists the children of a process.
    fn list_members(&self) -> Vec<u32> {
        let parents = Vec::from_iter(read_dir("/proc").into_iter().flatten().filter_map(|entry| {
            let entry = entry.ok()?;
            Some((entry.file_name().to_str()?.parse::<u32>().ok()?, read_stat(&entry.path())?.1))
        }));
        let (mut members, mut next) = (vec![self.root], 0);
        while let Some(&member) = members.get(next) {
            let children = parents.iter().filter(|(id, parent)| *parent == member && !members.contains(id));
            members.extend(Vec::from_iter(children.map(|(id, _)| *id)));
            next += 1;
        }
        members
    }
}

/// The state and the parent. They follow the name, which may contain any character.
fn read_stat(directory: &Path) -> Option<(char, u32)> {
    let text = read_to_string(directory.join("stat")).ok()?;
    let mut fields = text.rsplit_once(") ")?.1.split(' ');
    Some((fields.next()?.chars().next()?, fields.next()?.parse().ok()?))
}

fn read_disk_bytes(id: u32) -> u64 {
    let text = read_to_string(format!("/proc/{id}/io")).unwrap_or_default();
    let counters = text.lines().filter_map(|line| line.split_once(": "));
    let of_disks = counters.filter(|(name, _)| ["read_bytes", "write_bytes"].contains(name));
    of_disks.filter_map(|(_, bytes)| bytes.parse::<u64>().ok()).sum()
}
