//! Records and lists Kubernetes-style events. Repeated events are merged into one event with a count.
//!
//! Other programs record events too, so their length and their number are limited.

use std::collections::VecDeque;
use std::sync::PoisonError;
use std::sync::atomic::Ordering;

use hearth_meta::text::field;
use hearth_meta::{ObjectRef, Text, Timestamp};
use serde::{Deserialize, Serialize};
use sqlx::Row;
use sqlx::sqlite::SqliteRow;
use tokio::sync::oneshot;

use super::Store;
use super::error::WriteError;
use super::writer::Request;

/// How many days an event is kept after it last happened.
pub(super) const KEPT_DAYS: i64 = 30;

/// How many events are kept in each namespace, so that a program that may record events in one namespace cannot evict
/// those of another namespace. A household with 50 apps has some thousands within 30 days; 10,000 of the greatest
/// length take 50 MiB.
pub(super) const MAX_EVENTS: i64 = 10_000;

/// How many commits with events the [`EventLog`] covers. An older cursor reads all events again.
const LOG_LENGTH: usize = 1024;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum EventKind {
    Normal,
    Warning,
}

impl EventKind {
    /// As written in the API.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Normal => "Normal",
            Self::Warning => "Warning",
        }
    }
}

/// An event to record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewEvent {
    /// The object that the event is about.
    pub about: ObjectRef,
    /// The UID of that object.
    pub uid: String,
    pub kind: EventKind,
    /// One CamelCase word.
    pub reason: String,
    /// What happened, in the past tense. Without times and changing ids, since equal events are merged.
    #[serde(flatten, with = "field::message")]
    pub message: Text,
    /// The component that reports it, such as `controller/container`.
    pub reporter: String,
}

impl NewEvent {
    /// The maximum message length in bytes, as in Kubernetes.
    pub const MAX_MESSAGE_LENGTH: usize = 1024;
    /// The maximum length of the reason and the reporter in bytes, as in Kubernetes.
    pub const MAX_REASON_LENGTH: usize = 128;

    /// Truncates the fields to their limits, since Hearth's own events are never rejected. A truncated message loses
    /// its translation code.
    #[must_use]
    fn truncated(mut self) -> Self {
        let coded_length = serde_json::to_string(&self.message.as_coded()).map_or(0, |json| json.len());
        if self.message.len() > Self::MAX_MESSAGE_LENGTH || coded_length > 2 * Self::MAX_MESSAGE_LENGTH {
            let mut english = String::from(self.message);
            truncate(&mut english, Self::MAX_MESSAGE_LENGTH);
            self.message = Text::from_stored(english, None);
        }
        truncate(&mut self.reason, Self::MAX_REASON_LENGTH);
        truncate(&mut self.reporter, Self::MAX_REASON_LENGTH);
        self
    }

    /// An event about the store itself, which is not an object. The store's permanent ID (`lineage`) serves as the UID.
    pub(super) fn of_store(lineage: &str, kind: EventKind, reason: &str, message: Text) -> Self {
        Self {
            about: ObjectRef { kind: "Store".into(), namespace: None, name: "store".into() },
            uid: lineage.to_owned(),
            kind,
            reason: reason.to_owned(),
            message,
            reporter: "store".into(),
        }
    }
}

/// Shortens a text to `max` bytes, at a character boundary, and marks it as shortened.
fn truncate(text: &mut String, max: usize) {
    const MARK: &str = " ...";
    if text.len() > max {
        text.truncate(text.floor_char_boundary(max - MARK.len()));
        text.push_str(MARK);
    }
}

/// A position in the event log: how many commits with events a reader has seen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EventCursor(u64);

/// The newest commits with events, so that a watch of events reads only new ones.
///
/// The time of a reader's last event is not enough, since the clock may be set back. So the log keeps the earliest
/// time in each commit.
#[derive(Debug, Default)]
pub(super) struct EventLog {
    commits: u64,
    /// One time for each of the newest commits, oldest first.
    earliest: VecDeque<Timestamp>,
}

impl EventLog {
    /// Adds the events of a commit.
    pub(super) fn add(&mut self, events: &[(NewEvent, Timestamp)]) {
        let Some(earliest) = events.iter().map(|(_, at)| *at).min() else { return };
        self.commits += 1;
        self.earliest.push_back(earliest);
        if self.earliest.len() > LOG_LENGTH {
            self.earliest.pop_front();
        }
    }

    /// The position after all committed events.
    fn end(&self) -> EventCursor {
        EventCursor(self.commits)
    }

    /// What to read to get every event that was committed after `cursor`.
    fn unread(&self, cursor: EventCursor) -> Unread {
        let new = usize::try_from(self.commits.saturating_sub(cursor.0)).unwrap_or(usize::MAX);
        match self.earliest.len().checked_sub(new) {
            None => Unread::All,
            Some(first) => self.earliest.range(first..).min().map_or(Unread::Nothing, |at| Unread::From(*at)),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Unread {
    Nothing,
    /// Events that last happened at this time or later.
    From(Timestamp),
    All,
}

/// Selects events; an absent field matches all.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EventQuery {
    pub namespace: Option<String>,
    pub kind: Option<String>,
    pub name: Option<String>,
    pub uid: Option<String>,
}

/// A stored event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventRecord {
    pub id: i64,
    pub event: NewEvent,
    /// How often it happened.
    pub count: i64,
    pub first_at: Timestamp,
    pub last_at: Timestamp,
    /// The UID that its namespace had; empty if there was no such namespace. `None` in rows of earlier releases.
    namespace_uid: Option<String>,
}

impl EventRecord {
    pub(super) fn read(row: &SqliteRow) -> Result<Self, sqlx::Error> {
        let time = |name: &str| -> Result<Timestamp, sqlx::Error> {
            row.try_get::<&str, _>(name)?.parse().map_err(|error| sqlx::Error::Decode(Box::new(error)))
        };
        let namespace: String = row.try_get("namespace")?;
        let coded = row.try_get("coded").ok().and_then(|json| serde_json::from_str(json).ok());
        Ok(Self {
            id: row.try_get("id")?,
            event: NewEvent {
                about: ObjectRef {
                    kind: row.try_get("kind")?,
                    namespace: (!namespace.is_empty()).then_some(namespace),
                    name: row.try_get("name")?,
                },
                uid: row.try_get("uid")?,
                kind: if row.try_get::<&str, _>("type")? == "Warning" {
                    EventKind::Warning
                } else {
                    EventKind::Normal
                },
                reason: row.try_get("reason")?,
                message: Text::from_stored(row.try_get("message")?, coded),
                reporter: row.try_get("reporter")?,
            },
            count: row.try_get("count")?,
            first_at: time("first_at")?,
            last_at: time("last_at")?,
            namespace_uid: row.try_get::<Option<String>, _>("namespace_uid").ok().flatten(),
        })
    }
}

impl Store {
    /// Records an event. It is written with the next commit, or shortly after; the caller does not wait for that.
    pub async fn record_event(&self, event: NewEvent) {
        self.inner.queued_events.fetch_add(1, Ordering::Relaxed);
        // A closed store records no more events.
        let _ = self.send(Request::Event(Box::new((event.truncated(), self.inner.clock.now())))).await;
    }

    /// Lists events, oldest first.
    ///
    /// # Errors
    /// A storage error.
    pub async fn events(&self, query: &EventQuery) -> Result<Vec<EventRecord>, WriteError> {
        self.flush_events().await;
        self.read_events(query, None).await
    }

    /// Lists events that were committed after `cursor`, oldest first, or all without one, and returns the next
    /// cursor. Events of the same instant may be returned again.
    ///
    /// # Errors
    /// A storage error.
    pub async fn events_since(
        &self,
        query: &EventQuery,
        cursor: Option<EventCursor>,
    ) -> Result<(Vec<EventRecord>, EventCursor), WriteError> {
        self.flush_events().await;
        self.committed_events(query, cursor).await
    }

    /// Like [`Self::events_since`], without the events that are still queued, so it causes no write.
    ///
    /// # Errors
    /// A storage error.
    pub async fn committed_events(
        &self,
        query: &EventQuery,
        cursor: Option<EventCursor>,
    ) -> Result<(Vec<EventRecord>, EventCursor), WriteError> {
        // Take the cursor before reading the rows, so that events committed in between are returned again instead of
        // being lost.
        let (unread, end) = {
            let log = self.inner.event_log.lock().unwrap_or_else(PoisonError::into_inner);
            (cursor.map_or(Unread::All, |cursor| log.unread(cursor)), log.end())
        };
        let since = match unread {
            Unread::Nothing => return Ok((Vec::new(), end)),
            Unread::From(at) => Some(at),
            Unread::All => None,
        };
        Ok((self.read_events(query, since).await?, end))
    }

    /// Commits the events that were recorded so far. If that fails, the caller reads the older ones.
    async fn flush_events(&self) {
        if self.inner.queued_events.load(Ordering::Relaxed) > 0 {
            let (reply, replied) = oneshot::channel();
            if self.send(Request::FlushEvents(reply)).await.is_ok() {
                let _ = replied.await;
            }
        }
    }

    async fn read_events(
        &self,
        query: &EventQuery,
        since: Option<Timestamp>,
    ) -> Result<Vec<EventRecord>, WriteError> {
        let mut records = {
            let _reading = self.inner.hooks.start_read().await;
            self.inner.reader.events(query, since).await?
        };
        let namespaces = records.iter().filter_map(|record| record.event.about.namespace.clone()).collect();
        let pasts = self.visible_pasts(namespaces).await?;
        records.retain(|record| {
            let Some(namespace) = &record.event.about.namespace else { return true };
            // A namespace is empty when it is deleted, so an existing object belongs to the current one.
            let is_of_existing_object = || {
                let object = self.by_uid(&record.event.uid);
                object.is_some_and(|object| object.metadata.namespace.as_ref() == Some(namespace))
            };
            pasts[namespace].includes_namespace(record.namespace_uid.as_slice())
                || record.namespace_uid.is_none() && is_of_existing_object()
        });
        Ok(records)
    }
}

#[cfg(test)]
mod tests {
    use hearth_meta::Timestamp;

    use super::{EventCursor, EventKind, EventLog, LOG_LENGTH, NewEvent, Unread, truncate};

    fn at(second: i64) -> (NewEvent, Timestamp) {
        let event =
            NewEvent::of_store("lineage", EventKind::Normal, "CopyMade", hearth_meta::Text::detail("Copied"));
        (event, Timestamp::from_second(second).unwrap())
    }

    #[test]
    fn truncates_at_character_boundary() {
        for (text, max, expected) in
            [("short", 8, "short"), ("123456789", 8, "1234 ..."), ("abcé5678", 8, "abc ...")]
        {
            let mut text = text.to_owned();
            truncate(&mut text, max);
            assert_eq!(text, expected);
        }
    }

    #[test]
    fn cursor_reads_from_earliest_new_event() {
        let mut log = EventLog::default();
        assert_eq!(log.unread(log.end()), Unread::Nothing);
        log.add(&[at(50), at(60)]);
        let cursor = log.end();
        log.add(&[]);
        assert_eq!(log.unread(cursor), Unread::Nothing);
        // The clock is set back.
        log.add(&[at(70), at(10)]);
        log.add(&[at(5)]);
        assert_eq!(log.unread(cursor), Unread::From(at(5).1));
        assert_eq!(log.unread(EventCursor::default()), Unread::From(at(5).1));
        (0..LOG_LENGTH).for_each(|_| log.add(&[at(80)]));
        assert_eq!(log.unread(cursor), Unread::All);
        assert_eq!(log.unread(log.end()), Unread::Nothing);
    }
}
