//! Handles the requests that create (POST) and replace (PUT) objects.
//!
//! The store validates what is written. This module makes path and body agree, checks preconditions inside
//! the write transaction, and reports the problems found here together with those of the store.

use std::sync::{Arc, Mutex, PoisonError};

use axum::Json;
use axum::http::header::WARNING;
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use hearth_engine::{Object, WriteError, WriteOptions};
use hearth_meta::{KindInfo, Problem, Scope, Text, Timestamp, text};
use serde_json::{Value, json};

use crate::error::ApiError;
use crate::managed_fields::FieldManager;
use crate::managed_fields::field_set::FieldPath;
use crate::managed_fields::merge_schema::MergeSchema;
use crate::parameters::FieldValidation;
use crate::projection::Projection;
use crate::request::ResourceRequest;
use crate::{managed_fields, metadata, unknown_fields};

/// Returns the exact message that Kubernetes sends for a write conflict, because clients recognize the conflict by it.
pub(crate) fn modified() -> Text {
    text!(
        ObjectModified,
        "the object has been modified; please apply your changes to the latest version and try again"
    )
}

/// The maximum number of warnings per response. Clients accept about a hundred headers, and users read far fewer.
const MAX_WARNINGS: usize = 20;
/// The maximum length of a warning, in characters.
const MAX_WARNING_CHARS: usize = 500;

/// The maximum number of fields and list items in one object. All other writes wait while the owner of each field is
/// recorded.
const MAX_FIELDS: usize = 5_000;

/// The maximum number of JSON values in one object. It exceeds [`MAX_FIELDS`], since an atomic list counts as one
/// field.
const MAX_VALUES: usize = 50_000;

pub(crate) async fn create(request: &ResourceRequest<'_>, mut value: Value) -> Result<Response, ApiError> {
    metadata::set_or_check_kind(&mut value, request.kind)?;
    set_or_check_namespace(request, &mut value)?;
    if value["metadata"]["resourceVersion"].as_str().is_some_and(|version| !version.is_empty()) {
        return Err(ApiError::malformed(
            "metadata.resourceVersion must not be set on an object to be created; leave it out",
        ));
    }
    if value["metadata"].is_object() {
        // Recorded by the server only.
        value["metadata"]["managedFields"] = Value::Null;
    }
    let warnings = drop_unknown_fields(request, &mut value);
    record_manager(request)(&json!({}), &mut value)
        .map_err(|error| ApiError::from_write_error(error, request.kind, &name_of(&value)))?;
    let created = create_object(request, value).await?;
    request.warn_about(&created);
    let response = (StatusCode::CREATED, Json(Projection::of(request).object(&created))).into_response();
    Ok(with_warnings(response, &warnings))
}

/// Creates an object, or reports every problem at once.
pub(crate) async fn create_object(
    request: &ResourceRequest<'_>,
    value: Value,
) -> Result<Arc<Object>, ApiError> {
    let problems = metadata::check(&value);
    let name = name_of(&value);
    let store = request.store();
    let created = match Object::from_value(value) {
        Ok(object) if problems.is_empty() => store.create(object, &request.write_options()).await,
        // A dry run adds the problems that the store finds.
        Ok(object) => {
            let dry_run =
                store.create(object, &WriteOptions { dry_run: true, ..request.write_options() }).await;
            Err(add_problems(problems, dry_run.err()))
        }
        Err(message) if problems.is_empty() => return Err(ApiError::malformed(message)),
        Err(_) => Err(WriteError::Invalid(problems)),
    };
    created.map_err(|error| ApiError::from_write_error(error, request.kind, &name))
}

/// Replaces an object except for its status.
pub(crate) async fn update(request: &ResourceRequest<'_>, mut value: Value) -> Result<Response, ApiError> {
    metadata::set_or_check_kind(&mut value, request.kind)?;
    set_or_check_namespace(request, &mut value)?;
    set_or_check_name(request, &mut value)?;
    let version = &value["metadata"]["resourceVersion"];
    // As in Kubernetes: updates of custom resources need the version, so that no concurrent update is lost.
    if version.as_str().unwrap_or_default().is_empty() && !request.kind.group.is_empty() {
        let problem = Problem::new(
            "metadata.resourceVersion",
            "must be specified for an update: use the version that was read",
        );
        return Err(ApiError::invalid(request.kind, request.name(), &[problem]));
    }
    let warnings = drop_unknown_fields(request, &mut value);
    let (record, keep_omitted) = (record_manager(request), request.kind.keep_omitted);
    let changed = update_object(request, move |old| {
        check_preconditions(&value, old)?;
        let (old, mut new) = (old.to_value(), value.clone());
        keep_omitted(&mut new, &old);
        record(&old, &mut new)?;
        Ok(new)
    })
    .await?;
    request.warn_about(&changed);
    Ok(with_warnings(Json(Projection::of(request).object(&changed)).into_response(), &warnings))
}

/// Updates an object by a pure function of its current state, or reports every problem at once.
pub(crate) async fn update_object(
    request: &ResourceRequest<'_>,
    build: impl Fn(&Object) -> Result<Value, WriteError> + Send + Sync + 'static,
) -> Result<Arc<Object>, ApiError> {
    let build = Arc::new(build);
    let (key, options, first) = (request.key(), request.write_options(), build.clone());
    let changed = request.store().update(&key, &options, move |old| {
        let value = check_identity(first(old)?, old)?;
        match metadata::check(&value) {
            problems if problems.is_empty() => to_object(value),
            problems => Err(WriteError::Invalid(problems)),
        }
    });
    let error = match changed.await {
        Ok(changed) => return Ok(changed),
        // The store stopped at the metadata. A dry run finds the remaining problems.
        Err(WriteError::Invalid(problems)) => {
            let options = WriteOptions { dry_run: true, ..options };
            let dry_run = request
                .store()
                .update(&key, &options, move |old| to_object(check_identity(build(old)?, old)?));
            add_problems(problems, dry_run.await.err())
        }
        Err(error) => error,
    };
    Err(ApiError::from_write_error(error, request.kind, request.name()))
}

/// Rejects a resourceVersion or uid that is not the current one.
pub(crate) fn check_preconditions(value: &Value, old: &Object) -> Result<(), WriteError> {
    let uid = value["metadata"]["uid"].as_str().filter(|uid| !uid.is_empty());
    if uid.is_some_and(|uid| uid != old.uid()) {
        let message =
            text!(ObjectRecreated, "{key} was deleted and created again in the meantime", key = old.key());
        return Err(WriteError::Conflict(message));
    }
    let version = value["metadata"]["resourceVersion"].as_str().filter(|version| !version.is_empty());
    match version {
        Some(version) if old.metadata.resource_version.as_deref() != Some(version) => {
            Err(WriteError::Conflict(modified()))
        }
        _ => Ok(()),
    }
}

/// Removes unknown fields unless they are to be rejected, and returns the warnings that the client requested.
pub(crate) fn drop_unknown_fields(request: &ResourceRequest<'_>, value: &mut Value) -> Vec<String> {
    if request.field_validation() == FieldValidation::Strict {
        return Vec::new();
    }
    let warnings = unknown_fields::remove_unknown_fields(value, request.kind);
    if request.field_validation() == FieldValidation::Warn { warnings } else { Vec::new() }
}

/// Adds `Warning` headers, which kubectl prints.
pub(crate) fn with_warnings(mut response: Response, warnings: &[String]) -> Response {
    for warning in warnings.iter().take(MAX_WARNINGS) {
        if let Ok(value) = HeaderValue::from_bytes(warning_header(warning).as_bytes()) {
            response.headers_mut().append(WARNING, value);
        }
    }
    response
}

/// The value of a `Warning` header. A quoted string cannot contain control characters.
pub fn warning_header(warning: &str) -> String {
    let text: String =
        warning.chars().map(|c| if c.is_control() { ' ' } else { c }).take(MAX_WARNING_CHARS).collect();
    format!("299 - \"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
}

/// Returns the text of a header that [`warning_header`] has written.
pub fn parse_warning_header(value: &[u8]) -> Option<String> {
    let text = std::str::from_utf8(value).ok()?.strip_prefix("299 - \"")?.strip_suffix('"')?;
    Some(text.replace("\\\"", "\"").replace("\\\\", "\\"))
}

/// Kind, name and namespace of an object cannot change.
fn check_identity(value: Value, old: &Object) -> Result<Value, WriteError> {
    let identity = [
        ("apiVersion", Some(old.api_version.as_str())),
        ("kind", Some(old.kind.as_str())),
        ("metadata.name", Some(old.name())),
        ("metadata.namespace", old.metadata.namespace.as_deref()),
    ];
    let mut problems = Vec::new();
    for (field, current) in identity {
        let in_body =
            field.split('.').try_fold(&value, |value, part| value.get(part)).and_then(Value::as_str);
        if let Some(in_body) = in_body.filter(|in_body| !in_body.is_empty() && Some(*in_body) != current) {
            problems.push(Problem::new(
                field,
                format!("is {:?} and cannot become {in_body:?}", current.unwrap_or_default()),
            ));
        }
    }
    if !problems.is_empty() {
        return Err(WriteError::Invalid(problems));
    }
    Ok(value)
}

/// Returns a function that records in `managedFields` who changed which field of an object.
pub(crate) fn record_manager(
    request: &ResourceRequest<'_>,
) -> impl Fn(&Value, &mut Value) -> Result<(), WriteError> + Send + Sync + 'static {
    let (manager, schema, has_status) = (request.manager(), request.schema(), request.kind.has_status);
    let reserved = request.server.reserved_managers;
    move |old, new| {
        managed_fields::reserved::preserve(old, new, reserved).map_err(WriteError::Invalid)?;
        let merge_schema = MergeSchema::new(schema.as_deref(), has_status);
        match check_fields(&merge_schema, new) {
            problems if problems.is_empty() => {}
            problems => return Err(WriteError::Invalid(problems)),
        }
        managed_fields::record_update(old, new, &merge_schema, &manager);
        Ok(())
    }
}

/// For writes through Hearth's own endpoints. Returns a function that takes the old and the new object, checks the new one as
/// a PUT does, and records `manager` as the owner of the changed fields. Exports skip most objects without a field manager.
pub fn record_own_write(
    kind: &KindInfo,
    manager: &str,
    now: Timestamp,
) -> impl Fn(Option<&Object>, Object) -> Result<Object, WriteError> + Send + Sync + use<> {
    let manager = FieldManager { name: manager.to_owned(), api_version: kind.api_version(), now };
    let (schema, has_status) = (kind.schema.clone(), kind.has_status);
    move |old, new| {
        let (mut new, merge_schema) = (new.to_value(), MergeSchema::new(schema.as_deref(), has_status));
        let problems = [metadata::check(&new), check_fields(&merge_schema, &new)].concat();
        if !problems.is_empty() {
            return Err(WriteError::Invalid(problems));
        }
        managed_fields::record_update(
            &old.map_or_else(|| json!({}), Object::to_value),
            &mut new,
            &merge_schema,
            &manager,
        );
        to_object(new)
    }
}

/// Returns what prevents recording field owners: too many fields, or duplicate items in metadata.
pub(crate) fn check_fields(merge_schema: &MergeSchema<'_>, object: &Value) -> Vec<Problem> {
    if !has_at_most(object, &mut { MAX_VALUES }) {
        let message = format!("has more than {MAX_VALUES} values; at most {MAX_FIELDS} fields are allowed");
        return vec![Problem::new("", message)];
    }
    let count = merge_schema.fields_of(object).len();
    if count > MAX_FIELDS {
        let message = format!("has {count} fields and list items; at most {MAX_FIELDS} are allowed");
        return vec![Problem::new("", message)];
    }
    merge_schema
        .duplicate_items(object)
        .iter()
        .filter(|path| path.is_metadata())
        .map(duplicate_item)
        .collect()
}

/// Counts down the values, and stops at the limit.
fn has_at_most(value: &Value, left: &mut usize) -> bool {
    if *left == 0 {
        return false;
    }
    *left -= 1;
    match value {
        Value::Object(fields) => fields.values().all(|inner| has_at_most(inner, left)),
        Value::Array(items) => items.iter().all(|inner| has_at_most(inner, left)),
        _ => true,
    }
}

pub(crate) fn duplicate_item(path: &FieldPath) -> Problem {
    Problem::new(path.to_string().trim_start_matches('.'), "is a duplicate; remove it")
}

fn to_object(value: Value) -> Result<Object, WriteError> {
    Object::from_value(value).map_err(|message| WriteError::Invalid(vec![Problem::new("", message)]))
}

fn add_problems(mut problems: Vec<Problem>, error: Option<WriteError>) -> WriteError {
    if let Some(WriteError::Invalid(found)) = error {
        let known = problems.clone();
        problems.extend(found.into_iter().filter(|problem| !known.contains(problem)));
    }
    WriteError::Invalid(problems)
}

fn name_of(value: &Value) -> String {
    let metadata = &value["metadata"];
    metadata["name"].as_str().or(metadata["generateName"].as_str()).unwrap_or_default().to_owned()
}

/// Takes the namespace from the path. A body that has another one is rejected.
pub(crate) fn set_or_check_namespace(
    request: &ResourceRequest<'_>,
    value: &mut Value,
) -> Result<(), ApiError> {
    let in_path = request.path.namespace.as_deref();
    let in_body = value["metadata"]["namespace"].as_str().filter(|in_body| !in_body.is_empty());
    match (in_path, in_body) {
        (Some(in_path), Some(in_body)) if in_path != in_body => {
            let message = format!(
                "metadata.namespace is {in_body:?}, and the request went to namespace {in_path:?}; change one of them"
            );
            Err(ApiError::malformed(message))
        }
        (Some(in_path), _) => {
            if value["metadata"].is_object() {
                value["metadata"]["namespace"] = in_path.into();
            }
            Ok(())
        }
        // A POST to the collection of all namespaces.
        (None, _) if request.kind.scope == Scope::Namespaced => Err(ApiError::malformed(
            "the path has no namespace; send the request to /namespaces/NAMESPACE/...",
        )),
        (None, _) => Ok(()),
    }
}

pub(crate) fn set_or_check_name(request: &ResourceRequest<'_>, value: &mut Value) -> Result<(), ApiError> {
    let in_body = value["metadata"]["name"].as_str().unwrap_or_default();
    if !in_body.is_empty() && in_body != request.name() {
        let message = format!(
            "metadata.name is {in_body:?}, and the request went to {:?}; change one of them",
            request.name()
        );
        return Err(ApiError::malformed(message));
    }
    if value["metadata"].is_object() {
        value["metadata"]["name"] = request.name().into();
    }
    Ok(())
}

/// Warnings that are collected inside a write transaction.
pub(crate) type Warnings = Arc<Mutex<Vec<String>>>;

pub(crate) fn take_warnings(warnings: &Warnings) -> Vec<String> {
    std::mem::take(&mut warnings.lock().unwrap_or_else(PoisonError::into_inner))
}
