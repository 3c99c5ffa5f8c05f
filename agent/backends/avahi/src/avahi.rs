//! The calls of Avahi's D-Bus API.

use std::io::ErrorKind;
use std::time::Duration;

use futures::stream::{BoxStream, StreamExt};
use serde::Serialize;
use serde::de::DeserializeOwned;
use zbus::message::Message;
use zbus::{Connection, DBusError, DynamicType, MatchRule, MessageStream, OwnedObjectPath, Type};

use crate::lan::LanAddress;

const SERVICE: &str = "org.freedesktop.Avahi";
const SERVER: &str = "org.freedesktop.Avahi.Server";
const ENTRY_GROUP: &str = "org.freedesktop.Avahi.EntryGroup";
const SERVICE_BROWSER: &str = "org.freedesktop.Avahi.ServiceBrowser";

const CALL_TIMEOUT: Duration = Duration::from_secs(10);

const ANY_INTERFACE: i32 = -1;
const ANY_PROTOCOL: i32 = -1;
const IPV4: i32 = 0;
/// Several names lead to the same address, and only one of them could be its reverse.
const NO_REVERSE: u32 = 16;
/// Marks a result that this machine has published itself.
const RESULT_LOCAL: u32 = 8;

/// The state of an entry group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum GroupState {
    Registering,
    Established,
    Collision,
    Failed,
}

impl From<i32> for GroupState {
    fn from(state: i32) -> Self {
        match state {
            0 | 1 => Self::Registering,
            2 => Self::Established,
            3 => Self::Collision,
            _ => Self::Failed,
        }
    }
}

/// A signal that concerns the names of this client.
pub(crate) enum Signal {
    GroupChanged(String, GroupState),
    /// Avahi was started or stopped.
    ServiceChanged,
}

/// A service that a device offers.
pub(crate) struct Announcement {
    pub(crate) name: String,
    /// Whether that device is this machine.
    pub(crate) is_own: bool,
    interface: i32,
    protocol: i32,
    service_type: String,
    domain: String,
}

/// Interface, protocol, name, type, domain, host, protocol of the address, address, port, TXT records and flags.
type ResolvedService = (i32, i32, String, String, String, String, i32, String, u16, Vec<Vec<u8>>, u32);

/// A connection to Avahi.
pub(crate) struct Client {
    connection: Connection,
}

impl Client {
    /// Connects to the bus at this address, or to the system bus.
    pub(crate) async fn connect(bus: Option<&str>) -> zbus::Result<Self> {
        let builder = bus.map_or_else(zbus::connection::Builder::system, zbus::connection::Builder::address);
        let connection = builder.method_timeout(CALL_TIMEOUT).build().await?;
        Ok(Self { connection })
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.connection.is_closed()
    }

    /// The name on the bus of the running Avahi. Starts Avahi if the bus can do that.
    pub(crate) async fn unique_bus_name(&self) -> zbus::Result<String> {
        let reply = self.call_raw("/", SERVER, "GetState", &()).await?;
        Ok(reply.header().sender().map(ToString::to_string).unwrap_or_default())
    }

    pub(crate) async fn signals(&self) -> zbus::Result<BoxStream<'static, Signal>> {
        let signal = || MatchRule::builder().msg_type(zbus::message::Type::Signal);
        let groups = signal().interface(ENTRY_GROUP).member("StateChanged").build()?;
        let service = signal().interface("org.freedesktop.DBus").member("NameOwnerChanged");
        let service = service.arg(0, SERVICE).build()?;
        let groups = MessageStream::for_match_rule(groups, &self.connection, None).await?;
        let service = MessageStream::for_match_rule(service, &self.connection, None).await?;
        let groups = groups.filter_map(async |message| group_change(&message.ok()?));
        let service = service.map(|_| Signal::ServiceChanged);
        Ok(futures::stream::select(groups.boxed(), service.boxed()).boxed())
    }

    /// Publishes an A and an AAAA record for each interface; returns the path of the new entry group.
    pub(crate) async fn add_group(&self, host: &str, addresses: &[LanAddress]) -> zbus::Result<String> {
        let path: OwnedObjectPath = self.call("/", SERVER, "EntryGroupNew", &()).await?;
        let path = path.to_string();
        let added = async {
            for LanAddress { ip, interface, ipv6 } in addresses {
                for ip in [ip.to_string()].into_iter().chain(ipv6.map(|ip| ip.to_string())) {
                    let record = (*interface, ANY_PROTOCOL, NO_REVERSE, host, ip);
                    self.call_raw(&path, ENTRY_GROUP, "AddAddress", &record).await?;
                }
            }
            self.call_raw(&path, ENTRY_GROUP, "Commit", &()).await
        };
        if let Err(error) = added.await {
            self.remove_group(&path).await;
            return Err(error);
        }
        Ok(path)
    }

    /// Ignores errors: a group that Avahi does not know is removed already.
    pub(crate) async fn remove_group(&self, path: &str) {
        if let Err(error) = self.call_raw(path, ENTRY_GROUP, "Free", &()).await {
            tracing::debug!(error = %error, "could not remove an entry group");
        }
    }

    /// The address that other devices give for a name.
    pub(crate) async fn resolve(&self, host: &str) -> zbus::Result<String> {
        let query = (ANY_INTERFACE, ANY_PROTOCOL, host, IPV4, 0_u32);
        let reply: (i32, i32, String, i32, String, u32) =
            self.call("/", SERVER, "ResolveHostName", &query).await?;
        Ok(reply.4)
    }

    /// The services of a type that are announced over IPv4. The search ends with the connection.
    pub(crate) async fn browse(&self, service_type: &str) -> zbus::Result<BoxStream<'static, Announcement>> {
        // Avahi may send the first ones before it has named the browser.
        let rule = MatchRule::builder().msg_type(zbus::message::Type::Signal);
        let rule = rule.interface(SERVICE_BROWSER).member("ItemNew").build()?;
        let signals = MessageStream::for_match_rule(rule, &self.connection, None).await?;
        let query = (ANY_INTERFACE, IPV4, service_type, "local", 0_u32);
        self.call_raw("/", SERVER, "ServiceBrowserNew", &query).await?;
        Ok(signals.filter_map(async |message| announcement(&message.ok()?)).boxed())
    }

    /// The host name, the IPv4 address and the port of a service.
    pub(crate) async fn resolve_service(
        &self,
        service: &Announcement,
    ) -> zbus::Result<(String, String, u16)> {
        let Announcement { interface, protocol, name, service_type, domain, .. } = service;
        let query =
            (*interface, *protocol, name.as_str(), service_type.as_str(), domain.as_str(), IPV4, 0_u32);
        let reply: ResolvedService = self.call("/", SERVER, "ResolveService", &query).await?;
        Ok((reply.5, reply.7, reply.8))
    }

    async fn call<R: DeserializeOwned + Type>(
        &self,
        path: &str,
        interface: &str,
        method: &str,
        arguments: &(impl Serialize + DynamicType),
    ) -> zbus::Result<R> {
        self.call_raw(path, interface, method, arguments).await?.body().deserialize()
    }

    async fn call_raw(
        &self,
        path: &str,
        interface: &str,
        method: &str,
        arguments: &(impl Serialize + DynamicType),
    ) -> zbus::Result<Message> {
        self.connection.call_method(Some(SERVICE), path, Some(interface), method, arguments).await
    }
}

fn group_change(message: &Message) -> Option<Signal> {
    let path = message.header().path()?.to_string();
    let (state, _error): (i32, String) = message.body().deserialize().ok()?;
    Some(Signal::GroupChanged(path, state.into()))
}

fn announcement(message: &Message) -> Option<Announcement> {
    let (interface, protocol, name, service_type, domain, flags): (i32, i32, String, String, String, u32) =
        message.body().deserialize().ok()?;
    Some(Announcement { name, is_own: flags & RESULT_LOCAL != 0, interface, protocol, service_type, domain })
}

/// Whether the error means that Avahi or the bus does not run. Any other one leaves that open.
pub(crate) fn is_not_running(error: &zbus::Error) -> bool {
    match error {
        zbus::Error::Connection(error, _) => {
            [ErrorKind::NotFound, ErrorKind::ConnectionRefused].contains(&error.kind())
        }
        zbus::Error::FDO(error) => {
            let name = error.name().to_string();
            let name = name.trim_start_matches("org.freedesktop.DBus.Error.");
            ["ServiceUnknown", "NameHasNoOwner"].contains(&name) || name.starts_with("Spawn.")
        }
        _ => false,
    }
}
