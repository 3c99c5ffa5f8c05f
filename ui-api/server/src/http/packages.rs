//! The read-only kind `Package`: the entries of the catalogue, computed for each request.

use axum::Extension;
use axum::extract::State;
use axum::http::{HeaderMap, Uri};
use axum::response::Response;
use futures::{StreamExt, stream};
use hearth_engine::{Object, Query};
use hearth_kinds::CatalogSource;
use hearth_meta::labels;
use hearth_wire::{ApiError, Caller, ComputedObjects, serve_computed};

use super::kubernetes_views::nodes::access_request;
use super::state::{ServerAccess, ServerAuthorizer};
use crate::apps::catalog::CatalogEntry;
use crate::resource::package::kind;

/// `/apis/hearth.dev/v1/packages` and `/apis/hearth.dev/v1/packages/NAME`.
pub(super) async fn serve(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let (kind, path) = (kind(), uri.path().trim_start_matches("/apis/hearth.dev/v1/"));
    let access = authorizer.authorize(&caller, &access_request(&kind, path, &uri)?)?;
    // The status of a source changes after its copy did.
    let sources = access.store().watch(Query::of::<CatalogSource>(), None).ok();
    let updates = stream::unfold((access.clone(), sources), |(access, mut sources)| async move {
        sources.as_mut()?.next().await?;
        Some((list(&access).await, (access, sources)))
    });
    let computed = ComputedObjects {
        kind: &kind,
        cells: |_| Vec::new(),
        objects: list(&access).await,
        updates: Some(updates.boxed()),
        comparable: |package| package.spec().clone(),
    };
    serve_computed(&access, computed, path, (&uri, &headers), access.state().closing.clone())
}

async fn list(access: &ServerAccess) -> Vec<Object> {
    let object = |(name, entry): (String, CatalogEntry)| {
        let mut object = Object::from_typed(&entry.package.file);
        object.metadata.name = Some(name);
        object.metadata.resource_version = Some(access.store().resource_version().to_string());
        object.metadata.labels = entry.source.map(|source| [(labels::CATALOG_SOURCE.into(), source)].into());
        object
    };
    access.state().catalog.list(access.store()).await.into_iter().map(object).collect()
}
