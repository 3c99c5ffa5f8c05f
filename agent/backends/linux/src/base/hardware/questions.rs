//! Asks what may never answer, such as a stuck mergerfs or a name server, without waiting for it.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError, mpsc};
use std::thread::JoinHandle;
use std::time::Duration;

const PATIENCE: Duration = Duration::from_secs(3);

#[derive(Default)]
struct Subject {
    /// The thread of a question that was not answered in time. No further one is started while it runs.
    overdue: Option<JoinHandle<()>>,
    last_answer: Option<String>,
}

fn subjects() -> MutexGuard<'static, BTreeMap<String, Subject>> {
    static SUBJECTS: Mutex<BTreeMap<String, Subject>> = Mutex::new(BTreeMap::new());
    SUBJECTS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Returns the last answer about this subject if the new one is late, so that a busy moment changes nothing.
pub(super) fn ask(
    subject: String,
    question: impl FnOnce() -> Option<String> + Send + 'static,
) -> Option<String> {
    let is_stuck =
        subjects().get(&subject).and_then(|it| it.overdue.as_ref()).is_some_and(|it| !it.is_finished());
    if !is_stuck {
        let ((sender, answered), own) = (mpsc::channel(), subject.clone());
        let run = move || {
            let answer = question();
            subjects().entry(own).or_default().last_answer = answer;
            let _ = sender.send(());
        };
        let thread = std::thread::Builder::new().name("question".into()).spawn(run).ok()?;
        if answered.recv_timeout(PATIENCE).is_err() {
            subjects().entry(subject.clone()).or_default().overdue = Some(thread);
        }
    }
    subjects().get(&subject)?.last_answer.clone()
}
