//! Opens the server's store, with its kinds and its default namespaces.

use std::sync::Arc;

use anyhow::Context;
use hearth_engine::{Clock, Object, OpenOptions, Store, WriteError, WriteOptions};
use hearth_kinds::Settings;
use serde_json::json;

use crate::config::Config;
use crate::system::home_network;
use crate::{admission, app_settings};

/// Opens the store and creates its default namespaces.
///
/// # Errors
/// If the store cannot be opened or written.
pub async fn open_store(config: &Config, clock: Arc<dyn Clock>) -> anyhow::Result<Store> {
    let store = open(config, clock).await?;
    create_namespaces(&store).await?;
    Ok(store)
}

pub(crate) async fn open(config: &Config, clock: Arc<dyn Clock>) -> anyhow::Result<Store> {
    let settings = Settings {
        network_pool: config.network_pool,
        host_name: app_settings::host_name(),
        route_ports: config.route_ports.clone(),
        profile: Some(config.profile),
    };
    let kinds = admission::kinds(&settings);
    let options = OpenOptions { data_dir: config.data_dir.clone(), kinds, clock };
    Store::open(options).await.with_context(|| format!("opening {}", config.data_dir.display()))
}

/// Creates the default namespaces, if they do not exist.
///
/// # Errors
/// If the store cannot be written.
pub async fn create_namespaces(store: &Store) -> anyhow::Result<()> {
    for name in [hearth_kinds::HOUSEHOLD, hearth_kinds::SYSTEM] {
        let marks = if name == hearth_kinds::SYSTEM {
            json!({ home_network::KNOWS_REACH: "true" })
        } else {
            json!({})
        };
        let metadata = json!({ "name": name, "annotations": marks });
        let namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": metadata });
        let namespace = Object::from_value(namespace).map_err(anyhow::Error::msg)?;
        let write = WriteOptions { actor: "hearth".into(), source: "start".into(), dry_run: false };
        match store.create(namespace, &write).await {
            Ok(_) | Err(WriteError::AlreadyExists(_)) => {}
            Err(error) => return Err(error).with_context(|| format!("creating the namespace {name}")),
        }
    }
    Ok(())
}
