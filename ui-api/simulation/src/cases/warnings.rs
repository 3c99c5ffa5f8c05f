//! The warnings that the server gives about declared objects: when it accepts them, and in their statuses.

use std::collections::BTreeSet;
use std::fmt;

use hearth_engine::{Key, Store};
use hearth_kinds::App;
use hearth_server::lint::server_warnings;

use super::change::display_name;
use super::health_checks;
use super::objects::Objects;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Warning {
    pub(super) key: Key,
    pub(super) message: String,
}

impl Warning {
    /// The same warning without its `FILE:LINE:COLUMN: `, which changes with every line that is added above it.
    pub(super) fn without_position(mut self) -> Self {
        if let Some((place, rest)) = self.message.split_once(": ")
            && place.rsplit(':').take(2).all(|number| number.parse::<usize>().is_ok())
        {
            self.message = rest.to_owned();
        }
        self
    }
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", display_name(&self.key), self.message)
    }
}

/// The warnings that follow from the files alone, including those that the server might give about an image.
pub fn on_acceptance(objects: &Objects) -> BTreeSet<Warning> {
    let mut warnings = BTreeSet::new();
    for item in objects.items() {
        for text in server_warnings(&item.manifest.value) {
            let message = text.split_once(": ").map_or(text.as_str(), |(_, message)| message).to_owned();
            warnings.insert(Warning { key: item.object.key.clone(), message });
        }
        for (service, _) in health_checks::find_assumed(&item.manifest.value) {
            let message = format!(
                "services.{service}: has no health check, so the test assumes that its image has one"
            );
            warnings.insert(Warning { key: item.object.key.clone(), message });
        }
    }
    warnings
}

/// The warnings of the running apps, which include those of their containers.
pub(super) fn in_statuses(store: &Store, objects: &Objects) -> BTreeSet<Warning> {
    let mut warnings = BTreeSet::new();
    for object in objects.items().filter_map(|item| store.get(&item.object.key)) {
        let texts = object.status_of::<App>().into_iter().flat_map(|status| &status.warnings);
        warnings.extend(texts.map(|text| Warning { key: object.key(), message: text.to_string() }));
    }
    warnings
}
