//! Validates and stages the writes of a batch before they are committed. Each write is checked against the committed
//! state plus the earlier writes of its batch.
//!
//! Every write passes here. Defaults, schema, validation, claims, identity and generations are handled inside the
//! write, so that concurrent writes cannot conflict.

use std::cell::OnceCell;
use std::collections::HashMap;
use std::sync::Arc;

use hearth_meta::node::set_node;
use hearth_meta::{KindInfo, ObjectMeta, Problem, Text, Time, Timestamp, text};
use serde_json::Value;

use super::database::NewHistoryRow;
use super::error::WriteError;
use super::history;
use super::slow_validation::{PendingValidation, ValidationResult};
use super::state::State;
use super::watch::Change;
use super::{CallerAccess, Inner, WriteOptions};
use crate::object::{Key, Object};

mod admission;
mod declared_fields;
pub(super) mod delete;
mod members;
mod mirror;
mod overrides;
mod placement;
mod rename;
mod restore;
mod write;

pub use delete::{Deletion, Preconditions, PropagationPolicy};
pub(super) use write::{StatusEdit, Write};

use admission::{
    add_finalizers, check_command_annotations, has_same_spec, is_small_change, is_unchanged, keep_identity,
};

/// How many generated names to try until one is free.
const NAME_ATTEMPTS: usize = 8;

/// A generated name is the prefix with five more characters, and at most 63 characters long.
const MAX_PREFIX_LENGTH: usize = 58;

/// A change that is ready to be committed.
pub(super) struct StagedChange {
    pub(super) change: Arc<Change>,
    pub(super) history: Option<NewHistoryRow>,
}

/// The prepared writes of a batch, as a layer over the committed state.
pub(super) struct Stage<'a> {
    inner: &'a Inner,
    state: &'a State,
    now: Timestamp,
    resource_version: u64,
    /// The objects that this batch changes. `None` marks a deleted object.
    objects: HashMap<Key, Option<Arc<Object>>>,
    /// The unique names, such as subnets, that this batch takes or frees: the holder's UID by scope and name, or `None`
    /// for a freed name.
    claims: HashMap<(&'static str, String), Option<String>>,
    /// The access of the current write's caller; `None` for Hearth itself.
    pub(super) caller: Option<Arc<dyn CallerAccess>>,
    /// The result of slow validation that was sent with the current write.
    pub(super) validated: Option<Arc<ValidationResult>>,
    /// What must be validated before the current write can be prepared.
    pub(super) needs_validation: Option<PendingValidation>,
    /// The low disk space error, if any. The disk is checked lazily, at most once per batch.
    low_disk_space: OnceCell<Option<Text>>,
    pub(super) changes: Vec<StagedChange>,
}

impl<'a> Stage<'a> {
    pub(super) fn new(inner: &'a Inner, state: &'a State) -> Self {
        Self {
            inner,
            state,
            now: inner.clock.now(),
            resource_version: state.resource_version.max(state.recovery.lost_version),
            objects: HashMap::new(),
            claims: HashMap::new(),
            caller: None,
            validated: None,
            needs_validation: None,
            low_disk_space: OnceCell::new(),
            changes: Vec::new(),
        }
    }

    /// Whether an object with this UID exists, including the changes of this batch.
    pub(super) fn has_uid(&self, uid: &str) -> bool {
        match self.state.by_uid.get(uid) {
            Some(key) => self.look_up(key).is_some_and(|object| object.uid() == uid),
            None => self.objects.values().flatten().any(|object| object.uid() == uid),
        }
    }

    /// Prepares one write. Its result is valid once the batch is committed.
    pub(super) fn prepare(
        &mut self,
        write: Write,
        options: &WriteOptions,
    ) -> Result<Arc<Object>, WriteError> {
        match write {
            Write::Create(object) => self.create(*object, options),
            Write::Restore(object) => self.restore(*object, options),
            Write::Mirror(copy) => self.mirror(*copy, options),
            Write::Update { key, change } => {
                let old = self.find(&key)?;
                let new = change(&old)?;
                self.update(&old, new, options)
            }
            Write::ReplaceUid { key, from, to, change } => {
                self.replace_uid(&key, (&from, &to), &change, options)
            }
            Write::Rename { key, uid, to, change } => self.rename((&key, &uid), to, &change, options),
            Write::UpdateStatus { key, change } => self.update_status(&key, change, options),
            Write::AssignNode { key, uid, node } => self.assign_node((&key, &uid), &node, options),
            Write::Delete { deletion, policy } => self.delete(&deletion, policy, options),
            Write::RemoveFinalizer { key, uid, finalizer } => {
                self.remove_finalizer(&key, &uid, &finalizer, options)
            }
        }
    }

    fn create(&mut self, mut object: Object, options: &WriteOptions) -> Result<Arc<Object>, WriteError> {
        let kind = self.kind(&object.kind)?;
        if let Some(caller) = &self.caller {
            caller.check_creation(kind).map_err(WriteError::Forbidden)?;
        }
        if object.metadata.name.is_none() && object.metadata.generate_name.is_some() {
            self.generate_name(&mut object);
        }
        let mut problems = self.check_name_and_namespace(&object, kind);
        problems.extend(self.check_owners(&object, None));
        problems.extend(self.check_owner_label(&object, None));
        problems.extend(check_command_annotations(&object, None));
        let key = object.key();
        if self.look_up(&key).is_some() {
            return Err(WriteError::AlreadyExists(key));
        }
        self.check_not_deleted(&mut object, kind, options)?;
        add_finalizers(&mut object.metadata, kind);
        object.metadata = ObjectMeta {
            uid: Some(self.uid_for(&key)),
            creation_timestamp: Some(Time(self.now)),
            generation: Some(1),
            resource_version: None,
            deletion_timestamp: None,
            deletion_grace_period_seconds: None,
            finalizers: object.metadata.finalizers.take().filter(|f| !f.is_empty()),
            ..object.metadata
        };
        object.api_version = kind.api_version();
        if kind.has_status {
            object.body.remove("status");
        }
        self.place(&mut object, kind);
        let object = self.admit(object, None, kind, problems)?;
        self.check_disk_space(options)?;
        self.check_gate((&object, None), kind, options)?;
        self.save(None, object, Some("create"), options)
    }

    /// Generates a name from `generateName`. Several names are tried, since the client did not choose the name and
    /// cannot resolve a conflict. A prefix that is too long is shortened, as in Kubernetes.
    fn generate_name(&self, object: &mut Object) {
        let prefix: String = object
            .metadata
            .generate_name
            .iter()
            .flat_map(|prefix| prefix.chars())
            .take(MAX_PREFIX_LENGTH)
            .collect();
        for _ in 0..NAME_ATTEMPTS {
            let random = self.inner.hooks.new_uid().simple().to_string();
            object.metadata.name = Some(format!("{prefix}{}", &random[..5]));
            if self.look_up(&object.key()).is_none() {
                return;
            }
        }
    }

    fn update(
        &mut self,
        old: &Arc<Object>,
        mut new: Object,
        options: &WriteOptions,
    ) -> Result<Arc<Object>, WriteError> {
        let kind = self.kind(&old.kind)?;
        if new.metadata.uid.as_ref().is_some_and(|uid| uid != old.uid()) {
            return Err(WriteError::Conflict(text!(
                ObjectRecreated,
                "{key} was deleted and created again in the meantime",
                key = old.key()
            )));
        }
        keep_identity(&mut new, old, kind);
        set_node(&mut new.metadata, old.node());
        let mut problems = self.check_owners(&new, Some(old));
        problems.extend(self.check_owner_label(&new, Some(old)));
        problems.extend(check_command_annotations(&new, Some(old)));
        if old.is_terminating() {
            let before = old.metadata.finalizers.clone().unwrap_or_default();
            if let Some(finalizers) = &mut new.metadata.finalizers {
                finalizers.retain(|finalizer| before.contains(finalizer));
            }
            self.check_may_skip_cleanup(old, &new)?;
        } else {
            add_finalizers(&mut new.metadata, kind);
        }
        new.metadata.finalizers = new.metadata.finalizers.take().filter(|f| !f.is_empty());
        let new = self.enforce_overrides((&**old, new), kind, options)?;
        let admitted = self.admit(new, Some(old), kind, problems);
        let mut new = admitted.map_err(|error| overrides::mention_overrides(error, old, options))?;
        self.record_overrides((&**old, &mut new), kind, options)?;
        if is_unchanged(&new, old) {
            return Ok(old.clone());
        }
        self.check_gate((&new, Some(old)), kind, options)?;
        let spec_changed = !has_same_spec(&new, old, kind);
        if spec_changed {
            match self.check_disk_space(options) {
                Err(error) if !is_small_change(old, &new) => return Err(error),
                _ => {}
            }
            new.metadata.generation = Some(old.metadata.generation.unwrap_or(0) + 1);
        }
        if new.is_terminating() && new.metadata.finalizers.is_none() {
            return self.remove(old, new, options);
        }
        // The audit log records specs, annotations that controllers act on, and all other changes by users.
        let is_recorded = spec_changed
            || !history::command_differences(old, &new).is_empty()
            || options.is_user_request() && !history::metadata_differences(old, &new).is_empty();
        self.save(Some(old), new, is_recorded.then_some("update"), options)
    }

    fn update_status(
        &mut self,
        key: &Key,
        change: StatusEdit,
        options: &WriteOptions,
    ) -> Result<Arc<Object>, WriteError> {
        let old = self.find(key)?;
        let status = change(&old)?;
        if old.has_status(&status) {
            return Ok(old);
        }
        let mut new = Object::clone(&old);
        new.body.insert("status".into(), status);
        self.save(Some(&old), new, None, options)
    }

    /// Adds a created or updated object to the batch. With a `verb`, the change is recorded in the audit log.
    fn save(
        &mut self,
        old: Option<&Arc<Object>>,
        mut new: Object,
        verb: Option<&str>,
        options: &WriteOptions,
    ) -> Result<Arc<Object>, WriteError> {
        new.forget_readings();
        if options.dry_run {
            return Ok(Arc::new(new));
        }
        let resource_version = self.resource_version + 1;
        new.metadata.resource_version = Some(resource_version.to_string());
        let new = Arc::new(new);
        let change = Change {
            resource_version,
            key: new.key(),
            old: old.cloned(),
            is_old_known: true,
            new: Some(new.clone()),
            last: None,
        };
        self.add(change, &new, verb, options);
        Ok(new)
    }

    fn remove(
        &mut self,
        old: &Arc<Object>,
        mut last: Object,
        options: &WriteOptions,
    ) -> Result<Arc<Object>, WriteError> {
        last.forget_readings();
        if options.dry_run {
            return Ok(Arc::new(last));
        }
        let resource_version = self.resource_version + 1;
        last.metadata.resource_version = Some(resource_version.to_string());
        let last = Arc::new(last);
        // A terminating object's deletion was already logged when it was requested.
        let verb = (!old.is_terminating()).then_some("delete");
        let change = Change {
            resource_version,
            key: last.key(),
            old: Some(old.clone()),
            is_old_known: true,
            new: None,
            last: Some(last.clone()),
        };
        self.add(change, &last, verb, options);
        Ok(last)
    }

    /// Adds a change to the batch atomically. The kind's functions are called first, since they may panic.
    fn add(&mut self, change: Change, object: &Arc<Object>, verb: Option<&str>, options: &WriteOptions) {
        let kind = self.inner.kinds.get(object.kind.as_str());
        let claims = |object: Option<&Arc<Object>>| match (kind, object) {
            (Some(kind), Some(object)) => kind.claims_of(|| object.to_value()),
            _ => Vec::new(),
        };
        let (released, claimed) = (claims(change.old.as_ref()), claims(change.new.as_ref()));
        let version = change.resource_version;
        let history = verb.map(|verb| self.history_row(version, verb, change.old.as_ref(), object, options));
        for claim in released {
            if self.holder(&claim).is_some_and(|holder| holder == object.uid()) {
                self.claims.insert((claim.space, claim.name), None);
            }
        }
        for claim in claimed {
            self.claims.insert((claim.space, claim.name), Some(object.uid().to_owned()));
        }
        self.objects.insert(change.key.clone(), change.new.clone());
        self.resource_version = version;
        self.changes.push(StagedChange { change: Arc::new(change), history });
    }

    fn history_row(
        &self,
        resource_version: u64,
        verb: &str,
        old: Option<&Arc<Object>>,
        new: &Object,
        options: &WriteOptions,
    ) -> NewHistoryRow {
        let kind = self.inner.kinds.get(new.kind.as_str());
        let secret = kind.is_some_and(|kind| kind.is_secret);
        let is_routine = options.is_from_controller()
            && (kind.is_some_and(|kind| kind.has_routine_history) || history::is_test_copy(new));
        let mut differences = if secret {
            history::secret_differences(old.map(AsRef::as_ref), new, &self.inner.cipher)
        } else if is_routine && old.is_none() {
            // The differences of a new object would repeat its whole spec.
            Vec::new()
        } else {
            history::spec_differences(old.map(|old| old.spec()), Some(new.spec()))
        };
        differences.extend(old.map(|old| history::command_differences(old, new)).unwrap_or_default());
        if options.is_user_request() {
            differences.extend(old.map(|old| history::metadata_differences(old, new)).unwrap_or_default());
        }
        let is_controller_request = options.is_from_controller()
            && verb == "update"
            && old.is_some_and(|old| old.metadata.generation == new.metadata.generation);
        let has_spec =
            !(secret || is_routine || is_controller_request || history::is_use_of_app(&differences));
        NewHistoryRow {
            resource_version,
            at: self.now,
            object: new.key(),
            uid: new.uid().to_owned(),
            generation: new.metadata.generation.unwrap_or(0),
            verb: verb.to_owned(),
            actor: options.actor.clone(),
            source: options.source.clone(),
            differences,
            spec: if has_spec { new.spec().clone() } else { Value::Null },
            is_routine,
        }
    }

    /// Whether a namespace has objects, including the changes of this batch.
    fn has_objects(&self, namespace: &str) -> bool {
        let mut staged = self.objects.iter().filter(|(key, _)| key.namespace == namespace);
        let mut committed = self.state.objects.keys().filter(|key| key.namespace == namespace);
        staged.any(|(_, object)| object.is_some()) || committed.any(|key| !self.objects.contains_key(key))
    }

    fn kind(&self, kind: &str) -> Result<&'a KindInfo, WriteError> {
        self.inner.kinds.get(kind).ok_or_else(|| {
            WriteError::Invalid(vec![Problem::new("kind", format!("this server has no kind {kind:?}"))])
        })
    }

    fn find(&self, key: &Key) -> Result<Arc<Object>, WriteError> {
        self.look_up(key).ok_or_else(|| WriteError::NotFound(key.clone()))
    }

    fn look_up(&self, key: &Key) -> Option<Arc<Object>> {
        match self.objects.get(key) {
            Some(staged) => staged.clone(),
            None => self.state.objects.get(key).cloned(),
        }
    }
}
