//! The API of a simulated server, and its background tasks that are not controllers. None of them uses the network.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use hearth_engine::Store;
use tokio::sync::watch;

use super::observers::Observers;
use super::wiring::Controllers;
use crate::addresses::Addresses;
use crate::certificates::{CertificateAuthority, ServerCertificate, local_names};
use crate::config::Config;
use crate::http::start_in_process;
use crate::machine::MachineAccess;
pub use crate::notifications::Outbox;

/// The address of the fake machine.
const ADDRESS: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 168, 1, 10));

/// Starts the health checks, the notifications, the machine's updates and the renewal of the API's certificate. They run
/// until the runtime is dropped. With `serves_api`, it also returns the API, in which a request without a token is root's.
///
/// # Errors
/// If the certificate or the credentials cannot be read or written.
pub async fn start_observers(
    store: &Store,
    controllers: &Controllers,
    config: &Config,
    outbox: Outbox,
    serves_api: bool,
) -> anyhow::Result<Option<axum::Router>> {
    crate::blocking::keep_inline();
    let authority = Arc::new(CertificateAuthority::open(&config.data_dir.join("pki"))?);
    let (clock, names) = (store.clock().clone(), Box::new(local_names));
    let certificate = ServerCertificate::open(authority.clone(), "server.pem", names, clock.now())?;
    tokio::spawn(async move { certificate.keep_renewed(&*clock).await });

    let addresses = Addresses::Reported(watch::channel(vec![ADDRESS]).1);
    let machine = MachineAccess { addresses, ..controllers.machine(config).await };
    let mut observers = Observers::new(store, machine.clone(), config);
    observers.notifier.outbox = Some(outbox);
    observers.start_without_usage(store, controllers);
    let options = serves_api.then(|| super::server_options(store, controllers, machine, &observers, config));
    observers.detach();
    options.map(|options| start_in_process(options, &authority)).transpose()
}
