//! Makes the token with which one computer becomes a Machine. The store keeps only the hash of its secret.

use std::fmt::Display;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use hearth_api::joining::JoinToken;
use hearth_engine::{Key, Object, WriteError, WriteOptions};
use hearth_kinds::remote_device::{Connection, PAIRING_SECONDS};
use hearth_kinds::{HOUSEHOLD, RemoteDevice, RemoteDeviceSpec};
use hearth_link::{Identity, Token, TunnelAccess, sha256};
use hearth_meta::node::MAIN;
use hearth_meta::{SignedDuration, Text, Time, text};
use serde_json::json;
use x25519_dalek::{X25519_BASEPOINT_BYTES, x25519};

use self::InviteError::Refused;
use super::Links;
use super::keys::Keys;
use super::removal::delete;

/// Enough to install the package meanwhile.
pub(super) const LIFETIME: SignedDuration = SignedDuration::from_mins(30);
const DEVICE_PREFIX: &str = "machine-";
const MAX_ADDRESSES: usize = 3;
const DEVICE_TIMEOUT: Duration = Duration::from_secs(20);

/// The device of a machine outside the home.
pub(super) fn device_of(machine: &Object) -> Key {
    Key::of::<RemoteDevice>(HOUSEHOLD, format!("{DEVICE_PREFIX}{}", machine.uid()))
}

/// Whether the object is the VPN device through which a machine connects.
pub(crate) fn is_machine_device(object: &Object) -> bool {
    object.is::<RemoteDevice>()
        && object.metadata.namespace.as_deref() == Some(HOUSEHOLD)
        && object.name().starts_with(DEVICE_PREFIX)
}

#[derive(Debug)]
pub(crate) enum InviteError {
    Refused(Text),
    Write(WriteError),
}

impl From<WriteError> for InviteError {
    fn from(error: WriteError) -> Self {
        Self::Write(error)
    }
}

fn conflict(cause: impl Display) -> InviteError {
    Refused(Text::detail(cause))
}

fn random<const N: usize>() -> Result<[u8; N], InviteError> {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).map_err(conflict).map(|()| bytes)
}

impl Links {
    /// Creates the Machine if it is absent. `addresses` are the server's at home, or `None` for a machine outside.
    pub(crate) async fn invite(
        &self,
        name: &str,
        addresses: Option<Vec<IpAddr>>,
        options: &WriteOptions,
    ) -> Result<JoinToken, InviteError> {
        let is_remote = addresses.is_none();
        let lifetime = if is_remote { SignedDuration::from_secs(PAIRING_SECONDS) } else { LIFETIME };
        let expires_at = self.store.clock().now().saturating_add(lifetime).map_err(conflict)?;
        if addresses.as_ref().is_some_and(Vec::is_empty) && !self.config.fake {
            return Err(Refused(text!(
                JoinAddressMissing,
                "the server has no IP address at which another machine could reach it; see `hearth doctor`"
            )));
        }
        if is_remote {
            // A refusal must leave no Machine behind.
            let key = Key::of::<RemoteDevice>(HOUSEHOLD, format!("machine-{}", uuid::Uuid::new_v4()));
            self.create_device(key, name, &WriteOptions { dry_run: true, ..options.clone() }).await?;
        }
        let machine = self.ensure_machine(name, options).await?;
        let tunnel = if is_remote { Some(self.replace_device(&machine, options).await?) } else { None };
        let hosts = addresses.into_iter().flatten().chain(tunnel.as_ref().map(|it| it.server_address.into()));
        let addresses =
            hosts.take(MAX_ADDRESSES).map(|host| SocketAddr::new(host, self.config.edge_http_port)).collect();

        let _admitting = self.admitting.lock().await;
        let (server_key, joined) = match Keys::load(&self.store, &machine) {
            Some(keys) => (keys.server_key, keys.machine),
            None => (Identity::generate().map_err(conflict)?, None),
        };
        let (server, secret) = (Identity::parse(&server_key).map_err(conflict)?.fingerprint(), random()?);
        let token = Token { name: name.to_owned(), addresses, server, secret, tunnel }.to_string();
        let keys = Keys {
            server_key,
            machine: joined,
            token_sha256: sha256(&secret),
            token_expires_at: expires_at,
            is_token_used: false,
        };
        keys.save(&self.store, &machine, options).await?;
        Ok(JoinToken {
            command: format!("sudo hearth agent join {token}"),
            token,
            expires_at: Time(expires_at),
        })
    }

    async fn ensure_machine(&self, name: &str, options: &WriteOptions) -> Result<Arc<Object>, InviteError> {
        match self.find_machine(name) {
            _ if name == MAIN => Err(Refused(text!(
                MachineNameReserved,
                "the name main is reserved for the server's own machine; choose another name"
            ))),
            Some(machine) if machine.is_terminating() => Err(Refused(text!(
                MachineRemovalPending,
                "the machine {name} is being removed; try again in a moment"
            ))),
            Some(_) if self.find_open_line(name).is_some() => Err(Refused(text!(
                MachineAlreadyConnected,
                "the machine {name} has joined and is connected; choose another name"
            ))),
            Some(machine) => Ok(machine),
            None => {
                let machine = json!({ "apiVersion": "hearth.dev/v1", "kind": "Machine", "metadata": { "name": name }, "spec": {} });
                Ok(self.store.create(Object::from_value(machine).map_err(conflict)?, options).await?)
            }
        }
    }

    /// Returns its private key, which is not stored.
    async fn create_device(
        &self,
        key: Key,
        name: &str,
        options: &WriteOptions,
    ) -> Result<String, InviteError> {
        let private = random()?;
        let public_key = BASE64_STANDARD.encode(x25519(private, X25519_BASEPOINT_BYTES));
        let spec =
            RemoteDeviceSpec { display_name: name.to_owned(), public_key, ..RemoteDeviceSpec::default() };
        let mut device = RemoteDevice::new(&key.name, spec);
        device.metadata.namespace = Some(key.namespace);
        match self.store.create(Object::from_typed(&device), options).await {
            Err(WriteError::Invalid(problems)) => {
                Err(Refused(Text::join(problems.into_iter().map(|it| it.message), "; ")))
            }
            other => Ok(other.map(|_| BASE64_STANDARD.encode(private))?),
        }
    }

    async fn replace_device(
        &self,
        machine: &Object,
        options: &WriteOptions,
    ) -> Result<TunnelAccess, InviteError> {
        let device = device_of(machine);
        delete(&self.store, device.clone()).await?;
        self.wait_for_tunnel(|| self.store.get(&device).is_none().then_some(())).await?;
        let key = self.create_device(device.clone(), machine.name(), options).await?;
        let settings = || self.store.get(&device)?.typed::<RemoteDevice>().ok()?.status?.connection;
        let Connection { address, server_address, server_key, endpoint, .. } =
            self.wait_for_tunnel(settings).await?;
        let (address, server_address) =
            (address.parse().map_err(conflict)?, server_address.parse().map_err(conflict)?);
        Ok(TunnelAccess { key, address, server_key, server_address, endpoint })
    }

    async fn wait_for_tunnel<T>(&self, find: impl Fn() -> Option<T>) -> Result<T, InviteError> {
        let mut commits = self.store.watch_commits();
        let found = async { while find().is_none() && commits.changed().await.is_ok() {} };
        self.store.clock().timeout(DEVICE_TIMEOUT, found).await;
        find().ok_or_else(|| {
            Refused(text!(
                MachineVpnPending,
                "the machine could not be added to the VPN; `hearth remote` shows why"
            ))
        })
    }
}
