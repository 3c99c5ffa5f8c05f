//! Reads the converted services for faults that the author's file has too, and names each with what to do about it.
//!
//! Published files are templates: they expect other servers, keys and files that people have to supply. Most findings are
//! notes, because the importer cannot know whether the app uses a setting.

use super::{Conversion, entries_of};
use crate::node::{Map, Node};

mod addresses;
mod databases;
mod files;
mod leftovers;
mod options;
mod passwords;
mod paths;
mod ports;
mod remains;
mod repairs;
mod settings;

pub(super) fn run(conversion: &mut Conversion<'_>, root: &Node, services: &mut Map) {
    // The app has run with these settings, and one that moves in gets its variables and mounts later.
    if conversion.keeps_literals {
        return;
    }
    passwords::fill_in(conversion, services);
    repairs::apply(conversion, services);
    addresses::review(conversion, services);
    settings::review(conversion, services);
    files::review(conversion, services);
    let services = options::collect(conversion, services);
    ports::review(conversion, root, &services);
    paths::review(conversion, &services);
    databases::review(conversion, &services);
    leftovers::review(conversion, &services);
    remains::review(conversion, &services);
}

/// The names and values in the `environment` of a service.
fn variables(service: &Node) -> impl Iterator<Item = (&str, &str)> {
    entries_of(service, "environment").filter_map(|(name, value)| Some((name.as_str(), value.as_text()?)))
}

fn field_of(service: &str, variable: &str) -> String {
    format!("services.{service}.environment.{variable}")
}
