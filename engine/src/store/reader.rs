//! Reads events and history from the database, over a connection of its own so that long reads do not delay writes.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use hearth_meta::Timestamp;
use serde_json::Value;
use sqlx::{Connection, Row, SqliteConnection};
use tokio::sync::Mutex;

use super::error::WriteError;
use super::events::{EventQuery, EventRecord};
use super::history::{FormerObject, HistoryEntry, HistoryQuery, HistoryRow, ReadEntry, fill_in_specs};
use crate::object::Key;

/// The store's read-only database connection.
pub(super) struct Reader {
    /// `None` after the store was closed.
    connection: Mutex<Option<SqliteConnection>>,
}

impl Reader {
    pub(super) fn new(connection: SqliteConnection) -> Self {
        Self { connection: Mutex::new(Some(connection)) }
    }

    pub(super) fn closed() -> Self {
        Self { connection: Mutex::new(None) }
    }

    /// Closes the connection. If it is closed before the writer's, SQLite merges the write-ahead log into the
    /// database and removes it, so that a closed store is one file.
    pub(super) async fn close(&self) {
        if let Some(connection) = self.connection.lock().await.take()
            && let Err(error) = connection.close().await
        {
            tracing::warn!(%error, "closing the store's read connection; no data is lost");
        }
    }

    /// Events that last happened in the second of `since` or later.
    pub(super) async fn events(
        &self,
        query: &EventQuery,
        since: Option<Timestamp>,
    ) -> Result<Vec<EventRecord>, WriteError> {
        let sql = "SELECT * FROM events WHERE (?1 IS NULL OR namespace = ?1) AND (?2 IS NULL OR kind = ?2)
                   AND (?3 IS NULL OR name = ?3) AND (?4 IS NULL OR uid = ?4) AND last_at >= ?5
                   AND rtrim(last_at, 'Z') >= ?5
                   ORDER BY last_at, id";
        // Times are stored as text with a varying number of decimals, so they only sort without their `Z`. The first
        // comparison is true for a few earlier ones, but can use the index.
        let without_zone = |at: Timestamp| at.to_string().trim_end_matches('Z').to_owned();
        let mut connection = self.connection.lock().await;
        let connection = connection.as_mut().ok_or(WriteError::Closed)?;
        let rows = sqlx::query(sql)
            .bind(&query.namespace)
            .bind(&query.kind)
            .bind(&query.name)
            .bind(&query.uid)
            .bind(since.map(without_zone).unwrap_or_default())
            .fetch_all(connection)
            .await?;
        Ok(rows.iter().map(EventRecord::read).collect::<Result<_, _>>()?)
    }

    pub(super) async fn former_objects(
        &self,
        uids: &[String],
    ) -> Result<BTreeMap<String, FormerObject>, WriteError> {
        let sql = "SELECT * FROM (SELECT rv, uid, kind, namespace, name, verb, actor, source FROM history UNION ALL
                                  SELECT rv, uid, kind, namespace, name, verb, actor, source FROM routine_history)
                   WHERE uid IN (SELECT value FROM json_each(?)) ORDER BY rv";
        let mut connection = self.connection.lock().await;
        let connection = connection.as_mut().ok_or(WriteError::Closed)?;
        let rows =
            sqlx::query(sql).bind(Value::from(uids.to_vec()).to_string()).fetch_all(connection).await?;
        let mut former_objects: BTreeMap<String, FormerObject> = BTreeMap::new();
        for row in rows {
            let text = |name: &str| row.try_get::<String, _>(name);
            let object = Key::new(text("kind")?, text("namespace")?, text("name")?);
            let past =
                former_objects.entry(text("uid")?).or_insert(FormerObject { object, deleted_by: None });
            if text("verb")? == "delete" {
                past.deleted_by = Some((text("actor")?, text("source")?));
            }
        }
        Ok(former_objects)
    }

    pub(super) async fn namespace_uids_of(
        &self,
        kind: &str,
        namespace: &str,
    ) -> Result<BTreeMap<String, String>, WriteError> {
        let sql = "SELECT kind, uid FROM history WHERE verb IN ('create', 'restore')
                   AND (kind = ?1 AND namespace = ?2 OR kind = 'Namespace' AND name = ?2) ORDER BY id";
        let mut connection = self.connection.lock().await;
        let connection = connection.as_mut().ok_or(WriteError::Closed)?;
        let rows = sqlx::query(sql).bind(kind).bind(namespace).fetch_all(connection).await?;
        let (mut uids, mut namespace_uid) = (BTreeMap::new(), None);
        for row in rows {
            let uid: String = row.try_get("uid")?;
            if row.try_get::<&str, _>("kind")? == "Namespace" {
                namespace_uid = Some(uid);
            } else if let Some(namespace_uid) = &namespace_uid {
                uids.insert(uid, namespace_uid.clone());
            }
        }
        Ok(uids)
    }

    pub(super) async fn history_page(
        &self,
        query: HistoryQuery,
        read_entry: ReadEntry<'_>,
    ) -> Result<Vec<HistoryEntry>, WriteError> {
        let sql =
            "SELECT * FROM history WHERE rv < ? AND (? OR source != 'controller') ORDER BY id DESC LIMIT ?";
        let mut connection = self.connection.lock().await;
        let connection = connection.as_mut().ok_or(WriteError::Closed)?;
        let before = query.before.unwrap_or(i64::MAX);
        let permanent = sqlx::query(sql).bind(before).bind(query.with_controllers).bind(query.limit);
        let mut rows = permanent.fetch_all(&mut *connection).await?;
        if query.with_controllers {
            let routine = sqlx::query("SELECT * FROM routine_history WHERE rv < ? ORDER BY rv DESC LIMIT ?");
            rows.extend(routine.bind(before).bind(query.limit).fetch_all(connection).await?);
        }
        let mut entries =
            rows.iter().map(|row| HistoryEntry::read(row, read_entry)).collect::<Result<Vec<_>, _>>()?;
        entries.sort_by_key(|entry| Reverse(entry.position));
        entries.truncate(usize::try_from(query.limit).unwrap_or(usize::MAX));
        Ok(entries)
    }

    pub(super) async fn history(
        &self,
        key: &Key,
        read_entry: ReadEntry<'_>,
    ) -> Result<Vec<HistoryRow>, WriteError> {
        // `before < id` ends the recursion even in a damaged file.
        let permanent = "WITH RECURSIVE found (id) AS (
                       SELECT id FROM history_last WHERE kind = ? AND namespace = ? AND name = ?
                       UNION ALL
                       SELECT before FROM found JOIN history_before USING (id) WHERE before < id)
                   SELECT history.* FROM found LEFT JOIN history USING (id) ORDER BY found.id";
        let routine = "SELECT * FROM routine_history WHERE kind = ? AND namespace = ? AND name = ?";
        let mut connection = self.connection.lock().await;
        let connection = connection.as_mut().ok_or(WriteError::Closed)?;
        let mut rows = Vec::new();
        for sql in [permanent, routine] {
            let query = sqlx::query(sql).bind(&key.kind).bind(&key.namespace).bind(&key.name);
            rows.extend(query.fetch_all(&mut *connection).await?);
        }
        let mut rows = rows.iter().map(|row| read_entry(key, row)).collect::<Result<Vec<_>, _>>()?;
        rows.sort_by_key(|row| row.resource_version);
        fill_in_specs(&mut rows);
        Ok(rows)
    }
}
