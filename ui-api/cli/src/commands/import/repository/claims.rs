//! Gives each name, hostname and host port to one app. The server rejects a whole commit that claims one twice, which
//! happens with stacks that are alternatives or that ran on different machines.

use std::collections::{BTreeMap, BTreeSet};

use hearth_kinds::permissions::Protocol;

use super::app::Draft;
use super::report::Findings;
use super::{Conversion, Obstacle};

/// Leaves room for a number and for the name of a web UI.
const MAX_NAME_LENGTH: usize = 50;

/// The app that has each port.
type Ports = BTreeMap<(u16, Protocol), String>;

/// Converts a text to a DNS label.
pub(super) fn to_label(text: &str, fallback: &str) -> String {
    let lower = text.to_lowercase();
    let words =
        Vec::from_iter(lower.split(|it: char| !it.is_ascii_alphanumeric()).filter(|it| !it.is_empty()));
    let label = if words.is_empty() { fallback.to_owned() } else { words.join("-") };
    format!("{label:.MAX_NAME_LENGTH$}").trim_end_matches('-').to_owned()
}

/// Returns the name, with a number if it is taken.
pub(super) fn unique(name: &str, separator: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let numbered = (2_u64..).map(|number| format!("{name}{separator}{number}"));
    [name.to_owned()]
        .into_iter()
        .chain(numbered)
        .find(|name| !is_taken(name))
        .expect("there are enough numbers")
}

pub(super) fn resolve(conversions: &mut [Conversion]) {
    assign_names(conversions);
    let (mut ports, mut hosts) = (Ports::new(), BTreeMap::new());
    // An app on the host network cannot use another port, and a web port is the easiest to replace.
    for conversion in conversions.iter_mut() {
        let Ok(app) = &conversion.app else { continue };
        let Some(port) = app.spec.main_port.and_then(|it| u16::try_from(it).ok()) else { continue };
        if app.spec.permissions.host_network
            && let Some(holder) = claim(&mut ports, (port, Protocol::Tcp), &app.name)
        {
            let reason =
                format!("{holder} also uses port {port} of the host network; change one of the ports");
            conversion.app = Err(Obstacle::Undecided(reason));
        }
    }
    for (app, findings) in apps(conversions) {
        let Draft { name, spec, .. } = app;
        spec.permissions.ports.retain(|grant| {
            let Some(holder) = claim(&mut ports, (grant.host_port, grant.protocol), name) else {
                return true;
            };
            findings.decide(format!("host port {} is left out, because {holder} uses it", grant.host()));
            false
        });
        for names in spec.pages.iter_mut().map(|page| &mut page.host_names).chain([&mut spec.host_names]) {
            names.retain(|host| {
                let Some(holder) = claim(&mut hosts, host.clone(), name) else { return true };
                findings.decide(format!("the hostname {host} is left out, because {holder} uses it"));
                false
            });
        }
    }
    for (app, findings) in apps(conversions) {
        let Some(port) = app.spec.web_port.and_then(|it| u16::try_from(it).ok()) else { continue };
        if let Some(holder) = claim(&mut ports, (port, Protocol::Tcp), &app.name) {
            findings.note(format!(
                "Hearth assigns another port to the web UI, because {holder} uses port {port}."
            ));
            app.spec.web_port = None;
        }
    }
}

fn apps(conversions: &mut [Conversion]) -> impl Iterator<Item = (&mut Draft, &mut Findings)> {
    conversions.iter_mut().filter_map(|it| Some((it.app.as_mut().ok()?, &mut it.stack.findings)))
}

/// Returns the other app that has the key already.
fn claim<K: Ord>(holders: &mut BTreeMap<K, String>, key: K, app: &str) -> Option<String> {
    Some(holders.entry(key).or_insert_with(|| app.to_owned()).clone()).filter(|holder| holder != app)
}

/// Stacks with the same name get the name of their directory as a prefix.
fn assign_names(conversions: &mut [Conversion]) {
    let preferred = Vec::from_iter(apps(conversions).map(|(app, _)| app.name.clone()));
    let mut taken = BTreeSet::new();
    for Conversion { stack, app } in conversions.iter_mut() {
        let Ok(app) = app else { continue };
        if preferred.iter().filter(|name| **name == app.name).count() > 1 {
            let mut directories = stack.file.rsplit('/').skip(1).map(|name| to_label(name, "app"));
            if let Some(directory) = directories.find(|directory| *directory != app.name) {
                app.name = to_label(&format!("{directory}-{}", app.name), "app");
            }
        }
        app.name = unique(&app.name, "-", |name| taken.contains(name));
        taken.insert(app.name.clone());
    }
    // A web UI is served at `APP-PAGE.local`, which may be the name of another app.
    for (Draft { name, spec, .. }, _) in apps(conversions) {
        for page in &mut spec.pages {
            page.name = unique(&page.name, "-", |page| taken.contains(&format!("{name}-{page}")));
            taken.insert(format!("{name}-{}", page.name));
        }
    }
}
