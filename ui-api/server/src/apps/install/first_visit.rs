//! Keeps a visitor from becoming the admin of a new app, until its installer confirms that the app is set up.
//!
//! The reverse proxy admits only the installer. The firewall guards the app's own ports, and admits only the devices
//! that the installer uses.

use std::collections::BTreeMap;
use std::net::IpAddr;

use hearth_api::install::PlanRequest;
use hearth_charts::package::PackageSpec;
use hearth_engine::{Object, Store, WriteError, WriteOptions};
use hearth_kinds::access::{Access, Setup};
use hearth_kinds::{App, AppSpec};
use hearth_meta::labels::SETUP_DEVICES;
use hearth_meta::{Text, text};

use super::observe::Observed;
use super::source::Source;

#[cfg(test)]
mod tests;

/// Enough for a laptop and a phone, each with IPv4 and IPv6.
const MAX_DEVICES: usize = 4;

/// Adds the setup to the access of a new app. Kept data counts as set up only if somebody has confirmed it.
pub(super) fn protect(
    access: Option<Access>,
    source: &Source,
    request: &PlanRequest,
    observed: &Observed,
) -> Option<Access> {
    let earlier = observed.earlier_spec().and_then(|spec| spec.access.as_ref()?.setup.as_ref());
    let is_fresh = request.import.is_none() && (observed.earlier_spec().is_none() || earlier.is_some());
    let is_at_risk = is_fresh && request.access.is_none() && may_be_claimed(source);
    if !is_at_risk && !admits_first_visitor(&source.package.file.spec) {
        return access;
    }
    let mut access = access.unwrap_or_default();
    let confirmed = access.setup.as_ref().into_iter().chain(earlier).find(|setup| setup.done).cloned();
    access.setup = confirmed.or_else(|| Some(Setup { by: observed.installer.clone(), done: false }));
    Some(access)
}

fn admits_first_visitor(package: &PackageSpec) -> bool {
    package.first_sign_in.as_ref().is_some_and(|first| first.visitor_becomes_admin)
}

/// Only a package's author knows that the app has no web UI, or that a generated password creates its account.
fn may_be_claimed(source: &Source) -> bool {
    let package = &source.package.file.spec;
    let creates_account = package.first_sign_in.as_ref().is_some_and(|first| first.password.is_some());
    source.is_converted || package.main_port.is_some() && !creates_account
}

/// Adds the annotation that makes the firewall guard the ports of a new app.
pub(super) fn hold_ports(
    annotations: &mut Option<BTreeMap<String, String>>,
    spec: &AppSpec,
    observed: &Observed,
) {
    if observed.installed.is_none() && spec.access.as_ref().and_then(Access::pending_setup).is_some() {
        let device = observed.device.and_then(as_device).filter(|_| spec.permissions.has_tcp_ports());
        let devices = device.map(|address| address.to_string()).unwrap_or_default();
        annotations.get_or_insert_default().insert(SETUP_DEVICES.to_owned(), devices);
    }
}

/// `None` for the server itself, which can always reach its apps.
fn as_device(address: IpAddr) -> Option<IpAddr> {
    Some(address.to_canonical()).filter(|address| !address.is_loopback() && !address.is_unspecified())
}

/// The new value of [`SETUP_DEVICES`], unless the app admits this address already or holds no port.
fn add_device(app: &Object, address: IpAddr) -> Option<String> {
    let (app, address) = (app.read::<App>().ok()?, as_device(address)?);
    let mut devices = app.setup_devices().filter(|_| app.spec.permissions.has_tcp_ports())?;
    if devices.contains(&address) {
        return None;
    }
    devices.push(address);
    let newest = &devices[devices.len().saturating_sub(MAX_DEVICES)..];
    Some(Vec::from_iter(newest.iter().map(IpAddr::to_string)).join(","))
}

/// Admits a device on which the installer has opened the app, such as after an installation over SSH or with a new IP
/// address.
///
/// # Errors
/// If the App cannot be saved.
pub(crate) async fn admit_device(store: &Store, app: &Object, address: IpAddr) -> Result<(), WriteError> {
    if add_device(app, address).is_none() {
        return Ok(());
    }
    let uid = app.uid().to_owned();
    let change = move |old: &Object| {
        let mut new = old.clone();
        if let Some(devices) = add_device(old, address).filter(|_| old.uid() == uid) {
            new.metadata.annotations.get_or_insert_default().insert(SETUP_DEVICES.to_owned(), devices);
        }
        Ok(new)
    };
    store.update(&app.key(), &WriteOptions::controller("setup"), change).await.map(drop)
}

pub(super) fn notes(package: &PackageSpec, spec: &AppSpec, observed: &Observed) -> Vec<Text> {
    let setup = spec.access.as_ref().and_then(Access::pending_setup).filter(|_| observed.installed.is_none());
    let setup = setup.map(|setup| {
        let reason = match observed.removed {
            Some(_) => {
                text!(
                    KeptDataMayLackAdmin,
                    "Hearth cannot tell whether the existing data includes an admin account"
                )
            }
            None if admits_first_visitor(package) => {
                text!(FirstVisitorIsAdmin, "The first visitor becomes the app's admin")
            }
            None => text!(FirstVisitorMayBeAdmin, "The first visitor may be able to take over the app"),
        };
        match setup.by {
            Some(_) => text!(
                OnlyYouUntilSetUp,
                "{reason}, so only you can open the app until you confirm that setup is complete."
            ),
            None => text!(
                OnlyAdminsUntilSetUp,
                "{reason}, so only admins can open the app until you confirm that setup is complete."
            ),
        }
    });
    let ports = (setup.is_some() && spec.permissions.has_tcp_ports()).then(|| {
        text!(PortsHeldUntilSetUp, "Until then, the app's own ports only accept connections from the devices that you use to install or open it.")
    });
    let password = has_accounts_from_before_password(package, observed).then(|| {
        text!(AccountsKeepPasswords, "Existing accounts keep their passwords. The generated password only applies when the first account is created.")
    });
    setup.into_iter().chain(ports).chain(password).collect()
}

/// Whether the data comes from a version of the package that did not set the first password.
fn has_accounts_from_before_password(package: &PackageSpec, observed: &Observed) -> bool {
    let password = package.first_sign_in.as_ref().and_then(|first| first.password.as_ref());
    let earlier = observed.earlier_spec().zip(password);
    earlier.is_some_and(|(spec, password)| !spec.values.iter().any(|value| value.name == *password))
}
