//! Merges the logs of replicas. Each is read from its own machine, since Docker's log of a service waits for dead ones.

use std::sync::Arc;

use futures::future::join_all;
use futures::{StreamExt, TryStreamExt, stream};
use hearth_backends::containers::LogLine;
use hearth_backends::{BackendError, Containers};
use hearth_kinds::container::Replica;

use super::{LogQuery, LogStream, MAX_FILTERED_TAIL, just_after, limit};

/// A replica, and the engine of its machine.
pub(crate) type ReplicaLog = (Replica, Arc<dyn Containers>);

impl LogQuery {
    /// The selected lines of all replicas in the order of their times, each after the name of its replica.
    pub(crate) async fn read_replicas(&self, replicas: &[ReplicaLog]) -> LogStream {
        let (mut past, mut later) = (Vec::new(), Vec::new());
        let logs = join_all(Vec::from_iter(replicas.iter().map(|replica| self.read_replica(replica)))).await;
        for ((replica, _), log) in replicas.iter().zip(logs) {
            let name = format!("{}/{:.6}", replica.node, replica.container_id);
            let named = move |line: LogLine| LogLine { text: format!("[{name}] {}", line.text), ..line };
            let (lines, followed) = log.unwrap_or_else(|error| {
                let text = format!("Hearth cannot read this log: {}", error.message());
                (vec![LogLine { at: None, is_error: true, text }], None)
            });
            past.extend(lines.into_iter().map(&named));
            later.extend(followed.map(|lines| lines.map_ok(named).boxed()));
        }
        past.sort_by_key(|line| (line.at.is_none(), line.at));
        let past = past.split_off(past.len().saturating_sub(limit(self.tail)));
        stream::iter(past).map(Ok).chain(stream::select_all(later)).take(limit(self.head)).boxed()
    }

    /// Its past lines, which are kept in memory for sorting, and the later ones if the log is followed.
    async fn read_replica(
        &self,
        (replica, engine): &ReplicaLog,
    ) -> Result<(Vec<LogLine>, Option<LogStream>), BackendError> {
        let tail = Some(self.tail.unwrap_or(u32::MAX).min(MAX_FILTERED_TAIL));
        let past = Self { follow: false, head: tail, tail, ..self.clone() };
        let past: Vec<LogLine> = past.read(&**engine, &replica.container_id).await?.try_collect().await?;
        if !self.follow {
            return Ok((past, None));
        }
        let last = past.last().and_then(|line| line.at).map(just_after);
        let later =
            Self { since: last.or(self.since), tail: self.tail.filter(|_| last.is_none()), ..self.clone() };
        Ok((past, Some(later.read(&**engine, &replica.container_id).await?)))
    }
}
